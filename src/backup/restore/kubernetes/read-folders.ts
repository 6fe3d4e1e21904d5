import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { settingOf } from '../../../etcd/settings.ts';
import { checksumOf, manifests, stopped } from './kubeadm.ts';
import type { Server } from './steps.ts';

/** What a host says about its server. */
export interface Settings extends Partial<
  Pick<Server, 'name' | 'folder' | 'config' | 'checksum' | 'peerUrls'>
> {
  /** Why there is no folder. */
  readonly doubt?: string;
  readonly wal?: string;
  /** It joins another server of k3s or RKE2 if it has no data. */
  readonly joins?: boolean;
}

/** Returns the output of a script on the host. */
type Run = (script: string) => Promise<string>;

const listOf = <Item extends z.ZodType>(item: Item) => z.array(item).catch([]);
const optional = z.string().optional();
const podSchema = z.object({
  spec: z.object({
    containers: listOf(
      z.object({
        name: optional,
        command: listOf(z.coerce.string()),
        args: listOf(z.coerce.string()),
        env: listOf(z.object({ name: z.string(), value: optional })),
        volumeMounts: listOf(
          z.object({
            name: z.string(),
            mountPath: z.string(),
            subPath: optional,
            subPathExpr: optional,
          }),
        ),
      }),
    ),
    volumes: listOf(
      z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() }),
    ),
  }),
});

const isWithin = (path: string, folder: string): boolean =>
  !posix.relative(folder, path).startsWith('..');

/** The flags of etcd name paths in its container; the volumes say where these are on the host. */
export async function readKubeadm(run: Run): Promise<Settings> {
  // The first step of a restore moves the manifest over a stopped one.
  const said = await run(
    `for file in ${manifests}/etcd.yaml ${stopped}/etcd.yaml; do [ ! -e $file ] || { ${checksumOf('$file')}; cat $file; break; }; done`,
  );
  const [checksum = '', ...lines] = said.split('\n');
  const spec = podSchema.safeParse(parseDocument(lines.join('\n')).toJS()).data?.spec;
  const etcd = spec?.containers.find(({ name }) => name === 'etcd') ?? spec?.containers[0];
  if (!spec || !etcd) return { doubt: `${manifests}/etcd.yaml is missing, or is not a pod` };
  const invocation = {
    command: [...etcd.command, ...etcd.args],
    environment: etcd.env.map(({ name, value = '' }) => `${name}=${value}`),
    isLiteral: true,
  } as const;
  const valueOf = (flag: string) => settingOf(invocation, flag);
  const [name, data = '', wal] = ['name', 'data-dir', 'wal-dir'].map(valueOf);
  const urls = valueOf('initial-advertise-peer-urls');
  const known = knownSettings(name, wal, urls);
  if (valueOf('config-file') || !/^\/[^$]*$/.test(data))
    return { ...known, doubt: 'etcd.yaml has --config-file, or no absolute --data-dir' };
  const mount = etcd.volumeMounts
    .filter(({ mountPath }) => isWithin(data, mountPath))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length)[0];
  const hostPath = spec.volumes.find((volume) => volume.name === mount?.name)?.hostPath;
  const isSplit = etcd.volumeMounts.some(({ mountPath }) => isWithin(mountPath, `${data}/member`));
  if (!mount || !hostPath || mount.subPathExpr || isSplit)
    return { ...known, doubt: `${data} in its pod is not in a single, fixed hostPath` };
  const below = posix.relative(mount.mountPath, data);
  return { ...known, folder: posix.resolve(hostPath.path, mount.subPath ?? '', below), checksum };
}

/** Kubernetes replaces `$(NAME)` only when the pod starts. */
const knownSettings = (name?: string, wal?: string, urls?: string) => ({
  ...(name && { name }),
  ...(wal && { wal }),
  ...(urls && !urls.includes('$') && { peerUrls: urls.split(',') }),
});
