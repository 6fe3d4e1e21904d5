import { type Progress, withNewestData } from '../../../diagnosis/data/newest.ts';
import { type Folder, isIntact, isRestored, lastOf, type Log, type Stretch } from '../evidence.ts';
import { type Chain, chainTo, endOf, isLinked, newestFirst, relate } from './chain.ts';

export type Logged = Folder & { readonly log: Log };

/** Logs that agree, and the best log that they make together. */
export interface History {
  readonly folders: readonly Logged[];
  readonly clusterId: string;
  /** Newest first. */
  readonly stretches: readonly Stretch[];
  readonly chain: Chain;
}

/**
 * Sorts logs into histories. A cluster that began anew, or was forced to, has a second one. As in `diagnose`, that of a
 * `stranded` member comes first, and otherwise the one with the newest data.
 */
export function historiesOf(folders: readonly Logged[], stranded: readonly string[]): History[] {
  const histories = split(folders).toSorted((a, b) => endOf(b.chain) - endOf(a.chain));
  const first =
    histories.find((history) => history.folders.some(({ name }) => stranded.includes(name))) ??
    newestOf(histories);
  return first ? [first, ...histories.filter((history) => history !== first)] : histories;
}

/** Undefined if a history has no database that tells its revision. */
function newestOf(histories: readonly History[]): History | undefined {
  const told = histories.map((history) => ({ history, status: progressOf(history) }));
  return told.every(({ status }) => status) ? withNewestData(told)[0]?.history : undefined;
}

/** A database lags behind its log, in which each later entry may add a revision. */
function progressOf({ folders, chain }: History): Progress | undefined {
  const databases = folders.map(({ database }) => database).filter(isIntact);
  const newest = withNewestData(databases.map((status) => ({ status })))[0]?.status;
  return newest && { revision: newest.revision + Math.max(0, endOf(chain) - newest.index) };
}

function split(folders: readonly Logged[]): History[] {
  const [best] = stretchesOf(folders);
  const owner = best && folders.find(({ log }) => log.stretches.includes(best));
  if (!best || !owner) return [];
  const { clusterId } = owner.log;
  const chainOf = (some: readonly Logged[]): Chain =>
    chainTo(best, lastOf(best).index, stretchesOf(some));
  const agreeing = (some: readonly Logged[], chain: Chain): Logged[] =>
    some.filter(
      (folder) =>
        folder === owner ||
        folder.log.stretches.every((stretch) => relate(stretch, chain) !== 'contradicts'),
    );
  const ofCluster = folders.filter(({ log }) => [clusterId, ''].includes(log.clusterId));
  // Only logs that agree with the best one may extend it, and then they must agree with each other.
  const candidates = agreeing(ofCluster, chainOf([owner]));
  const longest = chainOf(candidates);
  // A restored cluster shares its data with the old one, so only its entries tell them apart.
  const own = agreeing(candidates, longest).filter(
    ({ log }) => !isRestored(log) || isLinked(log, longest),
  );
  const history = { folders: own, clusterId, stretches: stretchesOf(own), chain: chainOf(own) };
  return [history, ...split(folders.filter((folder) => !own.includes(folder)))];
}

const stretchesOf = (folders: readonly Logged[]): Stretch[] =>
  folders.flatMap(({ log }) => log.stretches).toSorted((a, b) => newestFirst(lastOf(a), lastOf(b)));
