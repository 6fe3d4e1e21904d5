import { ifForUser } from '../../../lib/errors.ts';
import type { Rehearsal } from '../../../record/rehearsal.ts';
import { recordOf } from '../../compare/key-record.ts';
import type { SnapshotSource } from '../../packed/snapshot-source.ts';
import { ReplayFailed } from '../../rescue/replay/replay.ts';
import { withWorkFolder } from '../../rescue/work-folder.ts';
import { fingerprint, FingerprintSet } from '../../snapshot/fingerprints.ts';
import { eachKey, storedPages } from '../../snapshot/stored-keys.ts';
import { openBackup } from '../../take/open-backup.ts';
import { verifyBackup } from '../../take/verify-backup.ts';
import { basesFor } from '../files/chains.ts';
import { DamagedChanges } from '../files/read-changes.ts';
import type { Moment } from './find-moment.ts';
import { replayChanges } from './replay-changes.ts';
import type { Surroundings } from './save-moment.ts';
import { surveyChanges } from './survey.ts';

export type Proof = NonNullable<Rehearsal['changes']>;

/**
 * Replays the changes between the last two full backups before a moment, and compares the result with the later backup.
 * That came from etcd's own database, so it shares no mistake with the watch or the replay.
 */
export async function proveChanges(
  { chain, position }: Moment,
  { to, etcdFor, signal }: Omit<Surroundings, 'warn'>,
): Promise<Proof> {
  const [newest, previous] = basesFor(chain, position.revision);
  if (newest === undefined || previous === undefined)
    return { kind: 'not-compared', isAcrossGap: chain.gap !== 'first' };
  const [after, last] = [previous.manifest.revision, newest.manifest.revision];
  try {
    await using first = await openBackup(previous.path);
    await using second = await openBackup(newest.path);
    const [from, { summary: goal }] = [await verifyBackup(first), await verifyBackup(second)];
    const survey = surveyChanges(chain, { after, last });
    const differing = await withWorkFolder(to, async (folder) => {
      if (after === last) return countDiffering(from.summary, goal);
      const place = { etcd: await etcdFor(from), folder, signal };
      const route = { chain, base: from.summary, survey, goal };
      return countDiffering(await replayChanges(route, place), goal);
    });
    return { kind: 'compared', revisions: last - after, keys: goal.keys, differing };
  } catch (error) {
    signal?.throwIfAborted();
    const isOfFiles = error instanceof ReplayFailed || error instanceof DamagedChanges;
    return { kind: isOfFiles ? 'failed' : 'unknown', reason: ifForUser(error).message };
  }
}

/** The keys that only one file has, or that have another value, revision, version or lease in the other. */
export async function countDiffering(one: SnapshotSource, other: SnapshotSource): Promise<number> {
  const [names, records] = [new FingerprintSet(), new FingerprintSet()];
  let differing = 0;
  await eachKey(storedPages(one), (kv) => {
    names.add(fingerprint(kv.key));
    records.add(recordOf(kv));
    differing += 1;
  });
  await eachKey(storedPages(other), (kv) => {
    if (records.has(recordOf(kv))) differing -= 1;
    else if (!names.has(fingerprint(kv.key))) differing += 1;
  });
  return differing;
}
