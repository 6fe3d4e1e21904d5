import minorOf from 'semver/functions/minor.js';
import rcompare from 'semver/functions/rcompare.js';
import { type Engine, type EtcdImage, labels } from '../../docker/engine.ts';
import { describeImage } from '../../docker/images/etcd-image.ts';
import { countKeys } from '../../etcd/read-keys.ts';
import { minorVersions } from '../../etcd/releases/minor-versions.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import type { Rehearsal } from '../../record/rehearsal.ts';
import type { BareStage } from '../../run/bare-stage.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { refuseNewer } from '../snapshot/refuse-newer.ts';
import { found } from './found.ts';
import { restoreCluster } from './restore-cluster.ts';

/** The next minor version of etcd, with its newest image on the engine, if there is one. */
export interface NextMinor {
  readonly minor: string;
  readonly image?: EtcdImage;
}

/** Looks for an image on the engine, and downloads nothing. */
export async function findNextMinor(engine: Engine, version: string): Promise<NextMinor> {
  const minor = `3.${minorOf(version) + 1}`;
  const filters = { label: [labels.version] };
  const images = await engine.docker.listImages({ filters });
  const described = await Promise.all(images.map(({ Id }) => describeImage(engine, Id)));
  const [image] = described
    .filter((one) => one.version.startsWith(`${minor}.`))
    .toSorted((a, b) => Number(isBuild(a)) - Number(isBuild(b)) || rcompare(a.version, b.version));
  return { minor, ...(image && { image }) };
}

/** Binaries from a folder may be modified, whatever version they print. */
const isBuild = ({ source }: EtcdImage): boolean => source.startsWith('dir:');

export function whyNoImage(minor: string): string {
  const newest = minorVersions[minorOf(`${minor}.0`)]?.newest;
  return newest === undefined
    ? `No release of etcd ${minor} is known`
    : `No image of etcd ${minor}; to get one, run a drill with \`--etcd ${newest}\``;
}

/** Restores the snapshot on a single member of the next minor version, and counts its keys. */
export async function tryNextMinor(
  { minor, image }: NextMinor,
  snapshot: SnapshotSummary,
  { step, addMember, signal }: BareStage,
): Promise<NonNullable<Rehearsal['nextMinor']>> {
  const version = image?.version ?? `${minor}.0`;
  try {
    refuseNewer(snapshot, version);
  } catch (error) {
    // It fails only if this version is the next upgrade for the cluster of the backup.
    const isNext = snapshot.clusterVersion.startsWith(`3.${minorOf(version) - 1}.`);
    const reason = 'the data has marks of another version, as after a restore of a newer backup';
    return isNext
      ? { kind: 'failed', version, reason }
      : { kind: 'not-tried', reason: messageOf(error) };
  }
  if (image === undefined) return { kind: 'not-tried', reason: whyNoImage(minor) };
  return step(`restore with etcd ${version}`, async () => {
    const member = await addMember(image);
    try {
      await restoreCluster([member], snapshot, (_name, body) => body(), signal);
      const keys = await found(
        async () => (await countKeys(member.client, snapshot.revision)).keys,
      );
      return { kind: 'started', version, keys };
    } catch (error) {
      if (signal.aborted || !(error instanceof DrillError)) throw error;
      const kind = error.code === exitCode.violated ? 'failed' : 'unknown';
      return { kind, version, reason: error.message };
    } finally {
      if (!signal.aborted) await member.discard();
    }
  });
}
