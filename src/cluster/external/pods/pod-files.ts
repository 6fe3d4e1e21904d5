import { posix } from 'node:path';
import type { Container, Mount, Pod, Projection, Volume } from './objects.ts';
import { expanded, type Variables } from './pod-variables.ts';
import type { ReadKeys } from './read-keys.ts';

export interface Mounted {
  readonly mount: Mount;
  readonly volume: Volume | undefined;
  /** Of the path, below the mount. */
  readonly rest: string;
}

/** The innermost mount that has this path of a container. */
export function mountOf({ spec }: Pod, container: Container, path: string): Mounted | undefined {
  const absolute = posix.resolve('/', container.workingDir ?? '', path);
  const [innermost] = (container.volumeMounts ?? [])
    .map((mount) => ({ mount, rest: posix.relative(mount.mountPath, absolute) }))
    .filter(({ rest }) => rest.split('/')[0] !== '..')
    .toSorted((a, b) => a.rest.length - b.rest.length);
  const volume = spec.volumes?.find(({ name }) => name === innermost?.mount.name);
  return innermost && { ...innermost, volume };
}

export const pathInVolume = ({ mount, rest }: Mounted, variables: Variables): string =>
  posix.join(mount.subPath ?? expanded(mount.subPathExpr ?? '', variables), rest);

/** Reads a file of a container. Undefined unless it comes from a ConfigMap or a Secret that drill may read. */
export type ReadFile = (path: string) => Promise<Buffer | undefined>;

export const filesOf =
  (pod: Pod, container: Container, variables: Variables, readKeys: ReadKeys): ReadFile =>
  async (path) => {
    const mounted = mountOf(pod, container, path);
    if (mounted?.volume === undefined) return undefined;
    const { volume } = mounted;
    for (const source of volume.projected?.sources ?? [volume]) {
      const content = await fileIn(source, pathInVolume(mounted, variables), readKeys);
      if (content) return content;
    }
    return undefined;
  };

async function fileIn({ configMap, secret }: Projection, path: string, readKeys: ReadKeys) {
  const source = configMap ?? secret;
  const key = source?.items ? source.items.find((item) => item.path === path)?.key : path;
  if (source === undefined || key === undefined) return undefined;
  const resource = configMap
    ? `configmaps/${configMap.name}`
    : `secrets/${secret?.secretName ?? secret?.name}`;
  return (await readKeys(resource))?.[key];
}
