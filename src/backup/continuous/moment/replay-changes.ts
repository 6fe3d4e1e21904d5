import { rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { count } from '../../../lib/format.ts';
import { recordOf } from '../../compare/key-record.ts';
import { headOf } from '../../rescue/read-database.ts';
import { logOfRequests } from '../../rescue/replay/log.ts';
import { applyLog, ReplayFailed, type Workplace } from '../../rescue/replay/replay.ts';
import { FingerprintSum } from '../../snapshot/fingerprints.ts';
import { openSnapshot, type SnapshotSummary } from '../../snapshot/open-snapshot.ts';
import type { Chain } from '../files/chains.ts';
import type { Position } from '../files/header.ts';
import { compact, disarm, grantLease, repeatEvents } from './requests.ts';
import { revisionsBetween, type Round, type Survey } from './survey.ts';

export interface Route {
  readonly chain: Chain;
  /** Of the verified full backup that the replay begins with. */
  readonly base: SnapshotSummary;
  readonly survey: Survey;
  /** What the cluster had at the end. */
  readonly goal: Pick<Position, 'revision' | 'keys'>;
}

/** For a lease that was gone before drill could ask, or that etcd never told about. */
export const assumedSeconds = 60;
/** etcd defragments no database with less free space. */
const defragmentedFromBytes = 1 << 20;

/**
 * Lets etcd apply saved changes to a copy of a full backup, in the folder of `place`. The result is compacted and
 * defragmented, and has no checksum yet. Throws `ReplayFailed` unless it has what the changes say.
 */
export async function replayChanges(route: Route, place: Workplace): Promise<SnapshotSummary> {
  const path = join(place.folder, 'result');
  const inner = { ...place, folder: join(place.folder, 'replay') };
  let base = headOf(route.base.path, route.base);
  for (const round of route.survey.rounds) {
    const before = preparations(route, round);
    const requests = function* (): Generator<Uint8Array, void> {
      yield* before;
      for (const { events } of revisionsBetween(route.chain, round.after, round.last))
        yield repeatEvents(events);
      yield compact(round.last);
    };
    const log = logOfRequests(base, before.length + round.last - round.after + 1, requests());
    await rename(await applyLog(log, { ...inner, upkeep: 'compact' }), path);
    base = headOf(path, path);
    // etcd skips a request that it refuses without a word, and then every later revision is too low.
    if (base.revision !== round.last)
      throw new ReplayFailed(
        `The replay reached revision ${count(base.revision)} instead of ${count(round.last)}.`,
      );
  }
  if ((await stat(path)).size > defragmentedFromBytes)
    await rename(
      await applyLog(logOfRequests(base, 0, []), { ...inner, upkeep: 'defragment' }),
      path,
    );
  return verified(path, route);
}

/** With an alarm, etcd would refuse writes. */
const preparations = ({ base, survey }: Route, { leases }: Round): Uint8Array[] => [
  ...base.alarms.map(disarm),
  ...Array.from(leases, (id) => grantLease(id, survey.timesToLive.get(id) || assumedSeconds)),
];

/** etcd works out versions and revisions itself, so they agree with the events only if backup and changes belong together. */
async function verified(path: string, { base, survey, goal }: Route): Promise<SnapshotSummary> {
  const written = new FingerprintSum();
  const summary = await openSnapshot(path, {
    skipHashCheck: true,
    visit({ revision, isNewest, isTombstone, kv }) {
      if (isNewest && !isTombstone && revision > base.revision) written.add(recordOf(kv));
    },
  });
  if (summary.revision !== goal.revision || summary.keys !== goal.keys)
    throw new ReplayFailed(
      `The replay has ${count(summary.keys)} keys at revision ${count(summary.revision)}, but the cluster had ${count(goal.keys)} at ${count(goal.revision)}.`,
    );
  if (!written.equals(survey.written))
    throw new ReplayFailed(
      'The replayed keys have other versions or revisions than in the cluster.',
    );
  return summary;
}
