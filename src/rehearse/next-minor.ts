import minorOf from 'semver/functions/minor.js';
import type { EtcdImage } from '../docker/engine.ts';
import type { ImageContext } from '../docker/images/etcd-image.ts';
import { countKeys } from '../etcd/read-keys.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import type { Found, Rehearsal } from '../record/rehearsal.ts';
import type { BareStage } from '../run/bare-stage.ts';
import type { SnapshotSummary } from '../backup/snapshot/open-snapshot.ts';
import { refuseNewer } from '../backup/snapshot/refuse-newer.ts';
import { found } from './found.ts';
import { imageOfMinor } from '../docker/images/image-of-minor.ts';
import { restoreCluster } from './restore-cluster.ts';

/** The next minor version of etcd, and its image. */
export interface NextMinor {
  readonly minor: number;
  readonly image: Found<EtcdImage>;
}

export async function findNextMinor(context: ImageContext, version: string): Promise<NextMinor> {
  const minor = minorOf(version) + 1;
  return { minor, image: await imageOfMinor(context, minor) };
}

/** Restores the snapshot on a single member of the next minor version, and counts its keys. */
export async function tryNextMinor(
  { minor, image }: NextMinor,
  snapshot: SnapshotSummary,
  { step, addMember, signal }: BareStage,
): Promise<NonNullable<Rehearsal['nextMinor']>> {
  const version = image.kind === 'found' ? image.value.version : `3.${minor}.0`;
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
  if (image.kind === 'unknown') return { kind: 'not-tried', reason: image.reason };
  return step(`restore with etcd ${version}`, async () => {
    const member = await addMember(image.value);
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
