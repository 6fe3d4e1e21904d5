import type { Database, Log, MemberChange } from '../evidence.ts';
import { between, type Chain, endOf, listedIn, termIn } from './chain.ts';

/**
 * The ids of the voters, from the last committed set to the end of the log; none if nothing lists them. What
 * `--force-new-cluster` removed, no majority has committed.
 */
export function voterSets(
  chain: Chain,
  commit: number,
  logs: readonly Log[],
  databases: readonly Database[],
): string[][] {
  const start = startOf(chain, logs, databases);
  if (start === undefined) return [];
  const known = databases.flatMap(({ members }) => members);
  const voters = new Map(
    start.voters.map((id) => [id, known.find((member) => member.id === id)?.peerUrls ?? []]),
  );
  let sets = [[...voters.keys()]];
  const later = between(chain, start.index, endOf(chain));
  for (const change of listedIn(later, ({ changes }) => changes)) {
    apply(voters, change);
    if (change.index <= commit && !change.isForced) sets = [];
    sets.push([...voters.keys()]);
  }
  return sets.filter((set) => set.length > 0);
}

/** The newest snapshot in the log. Some releases leave promoted learners in their database, so that comes second. */
function startOf(chain: Chain, logs: readonly Log[], databases: readonly Database[]) {
  const snapshots = logs
    .flatMap((log) => log.snapshots)
    .filter(({ index, term }) => termIn(chain, index) === term)
    .flatMap(({ index, voters }) => (voters ? { index, voters } : []));
  const listed = databases
    .filter(({ members }) => !members.some(({ isLearner }) => isLearner))
    .map(({ index, members }) => ({ index, voters: members.map(({ id }) => id) }));
  return snapshots.toSorted((a, b) => b.index - a.index)[0] ?? listed[0];
}

/** etcd refuses a second member at the same address, but only when it applies the entry. */
function apply(voters: Map<string, readonly string[]>, { kind, id, peerUrls }: MemberChange): void {
  const isTaken = [...voters].some(
    ([other, urls]) => other !== id && urls.some((url) => peerUrls.includes(url)),
  );
  if (kind === 'remove') voters.delete(id);
  if (isTaken) return;
  if (kind === 'add' || kind === 'promote' || (kind === 'update' && voters.has(id)))
    voters.set(id, peerUrls);
}
