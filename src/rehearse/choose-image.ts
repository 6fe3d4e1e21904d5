import type { EtcdImage } from '../docker/engine.ts';
import type { ImageContext } from '../docker/images/etcd-image.ts';
import { debianEtcdVersions } from '../docker/images/etcd-versions.ts';
import { resolveEtcdImage } from '../docker/images/resolve-etcd-image.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { Found } from '../record/rehearsal.ts';
import { found } from './found.ts';
import { imageOfMinor } from '../docker/images/image-of-minor.ts';

/**
 * The image of a backup's release, or else of the same minor version, with a notice. Throws a `DrillError` with exit
 * code 2 if there is neither. A backup that does not tell its release gets the default.
 */
export async function chooseImage(context: ImageContext, release = ''): Promise<EtcdImage> {
  const [, minor] = /^3\.(\d+)/.exec(release) ?? [];
  if (minor === undefined) return resolveEtcdImage(context);
  const own = await found(() => resolveEtcdImage({ ...context, request: release }));
  if (own.kind === 'found') return own.value;
  const other = await anyRelease(context, Number(minor));
  if (other.kind === 'found')
    return { ...other.value, notice: `Using etcd ${other.value.version}: ${own.reason}` };
  throw new DrillError(
    `The backup is of etcd 3.${minor}, and no release of that version is available. Name an image with \`--etcd registry:IMAGE\`, or rehearse on another version with \`--etcd VERSION\`.\n${own.reason}`,
    exitCode.inconclusive,
  );
}

async function anyRelease(context: ImageContext, minor: number): Promise<Found<EtcdImage>> {
  const image = await imageOfMinor(context, minor);
  const packaged = Object.values(debianEtcdVersions).find((each) => each.startsWith(`3.${minor}.`));
  if (image.kind === 'found' || packaged === undefined) return image;
  return found(() => resolveEtcdImage({ ...context, request: packaged }));
}
