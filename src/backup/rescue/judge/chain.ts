import { lastOf, type Log, type Position, type Stretch, termAt } from '../evidence.ts';

/** The entries `from` to `to` of a stretch. */
export interface Link {
  readonly stretch: Stretch;
  readonly from: number;
  readonly to: number;
}

/** One log without a gap, put together from the logs of several members; oldest first. */
export type Chain = readonly Link[];

/** Raft's order: the later term wins, then the longer log. */
export const newestFirst = (a: Position, b: Position): number =>
  b.term - a.term || b.index - a.index;

/** Extends a stretch backwards, as far as others have its beginning. */
export function chainTo(stretch: Stretch, to: number, all: readonly Stretch[]): Chain {
  const link = { stretch, from: stretch.first, to };
  const [earlier] = all
    .filter((other) => leadsTo(other, stretch))
    .toSorted((a, b) => a.first - b.first);
  return earlier ? [...chainTo(earlier, stretch.first - 1, all), link] : [link];
}

function leadsTo(earlier: Stretch, later: Stretch): boolean {
  const { first, hashes } = later;
  if (earlier.first >= first) return false;
  const termBefore = termAt(later, first - 1);
  if (termBefore !== undefined) return termAt(earlier, first - 1) === termBefore;
  return hashAt(earlier, first) === hashes[0];
}

export const hashAt = ({ first, hashes }: Stretch, index: number): number | undefined =>
  hashes[index - first];

/** Also knows the entry before the first, if a snapshot names it. */
export function termIn(chain: Chain, index: number): number | undefined {
  const link = chain.find(({ to }) => index <= to);
  return link && termAt(link.stretch, index);
}

export const endOf = (chain: Chain): number => chain.at(-1)?.to ?? 0;

/** The part of a chain after one index, up to another. */
export const between = (chain: Chain, after: number, last: number): Chain =>
  chain
    .map(({ stretch, from, to }) => ({
      stretch,
      from: Math.max(from, after + 1),
      to: Math.min(to, last),
    }))
    .filter(({ from, to }) => from <= to);

/** The changes of members, or the notices, that are part of a chain. */
export const listedIn = <T extends { readonly index: number }>(
  chain: Chain,
  list: (stretch: Stretch) => readonly T[],
): T[] =>
  chain.flatMap(({ stretch, from, to }) =>
    list(stretch).filter(({ index }) => index >= from && index <= to),
  );

/**
 * `contradicts`: Raft cannot have written both. `shares`: they have a request in common, which two clusters with the
 * same ids never do, because its id contains the time.
 */
export function relate(stretch: Stretch, chain: Chain): 'contradicts' | 'shares' | 'apart' {
  if (stretch.committed > endOf(chain)) return 'contradicts';
  let shares = false;
  for (const link of chain) {
    const last = Math.min(link.to, lastOf(stretch).index);
    for (let index = Math.max(link.from, stretch.first); index <= last; index += 1) {
      const hash = hashAt(stretch, index);
      if (hash === hashAt(link.stretch, index)) shares ||= isRequest(stretch, index);
      else if (mayBeReplaced(stretch, index, link.stretch)) break;
      else return 'contradicts';
    }
  }
  return shares ? 'shares' : 'apart';
}

/** A leader of another term may replace what is not committed. `--force-new-cluster` replaces anything. */
const mayBeReplaced = (stretch: Stretch, index: number, by: Stretch): boolean =>
  index > stretch.committed &&
  termAt(stretch, index) !== termAt(by, index) &&
  !by.changes.some((change) => change.isForced && change.index === index);

/** Whether a log is part of the chain, or shares a request with it. */
export const isLinked = ({ stretches }: Log, chain: Chain): boolean =>
  stretches.some(
    (stretch) =>
      chain.some((link) => link.stretch === stretch) || relate(stretch, chain) === 'shares',
  );

/** Neither the first members, which are of term 1, nor the empty entry of a new leader. */
function isRequest(stretch: Stretch, index: number): boolean {
  const term = termAt(stretch, index) ?? 0;
  return term > 1 && hashAt(stretch, index) !== term;
}
