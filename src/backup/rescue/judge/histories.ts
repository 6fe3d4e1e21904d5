import { type Folder, isRestored, lastOf, type Log, type Stretch } from '../evidence.ts';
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

/** Sorts logs into histories, the longest first. A cluster that began anew, or was forced to, has a second one. */
export function historiesOf(folders: readonly Logged[]): History[] {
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
  const others = historiesOf(folders.filter((folder) => !own.includes(folder)));
  return [history, ...others].toSorted((a, b) => endOf(b.chain) - endOf(a.chain));
}

const stretchesOf = (folders: readonly Logged[]): Stretch[] =>
  folders.flatMap(({ log }) => log.stretches).toSorted((a, b) => newestFirst(lastOf(a), lastOf(b)));
