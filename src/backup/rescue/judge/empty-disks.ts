import { type Folder, lastOf, type Stretch } from '../evidence.ts';
import { type Chain, listedIn, termIn } from './chain.ts';
import { beginsEmpty } from './databases.ts';
import type { Doubt } from './doubt.ts';
import type { History } from './histories.ts';

/** Raft's guarantees end when a member goes on without its log. `anew` are the folders that are known to have done so. */
export function doubtsAboutEmptyDisks(
  history: History,
  voters: readonly string[],
  anew: readonly Folder[],
): Doubt[] {
  const votes = anew.flatMap(({ name, log }): Doubt[] => {
    const term = log?.blindVote ?? Infinity;
    const others = history.folders
      .filter((other) => other.log.stretches.some((each) => lostEntries(each, history.chain, term)))
      .map((other) => other.name);
    return others.length > 0 ? [{ code: 'blind-vote', name, others }] : [];
  });
  return lacksFounder(history, voters) ? [{ code: 'began-anew' }, ...votes] : votes;
}

/** Whether a leader of this term or a later one replaced entries of a stretch, or would have. */
function lostEntries(stretch: Stretch, chain: Chain, since: number): boolean {
  if ((stretch.replacedIn ?? 0) >= since) return true;
  const last = lastOf(stretch);
  const best = chain.at(-1);
  const instead =
    termIn(chain, last.index) ?? (best && last.index > best.to ? lastOf(best.stretch).term : 0);
  return instead !== last.term && instead >= since;
}

/** A majority that starts on empty disks forms a new cluster, in which the others never appear. */
function lacksFounder({ chain, folders }: History, voters: readonly string[]): boolean {
  const logs = folders.map(({ log }) => log);
  if (!beginsEmpty(chain, logs)) return false;
  const started = listedIn(chain, ({ notices }) => notices).flatMap((each) => each.started ?? []);
  const founders = listedIn(chain, ({ changes }) => changes).filter(
    ({ index, id }) => termIn(chain, index) === 1 && voters.includes(id),
  );
  return started.length > 0 && founders.some(({ id }) => !started.includes(id));
}
