import { type Span, spanAt, viewOf } from '../../lib/span.ts';
import { ownPrefix } from '../../record/history/whole-range.ts';
import { recurringText } from './recurring-text.ts';

interface Count {
  keys: number;
  bytes: number;
}

export interface PrefixCount extends Readonly<Count> {
  /** Ends with a `/`; empty for keys without one. */
  readonly prefix: string;
}

/** Each key counts once, under the longest of these prefixes that it has. */
export interface PrefixCounts {
  /** Prefixes with the most keys. */
  readonly rows: readonly PrefixCount[];
  /** Sums of all other keys. */
  readonly others: Readonly<Count>;
}

/** A rarer prefix may contain a secret, as `/sessions/TOKEN/` does. */
const leastKeys = 50;
const mostRows = 40;
/** For each number of slashes, so that memory stays bounded. */
const mostCounted = 4096;

/** Counts keys by the prefixes of up to `depth` slashes that many of them share; with `only`, by exactly these prefixes. */
export function prefixCounter(
  depth: number,
  only?: readonly string[],
): { add(key: Span, sizeBytes: number): void; counts(): PrefixCounts } {
  const all = { keys: 0, bytes: 0 };
  const totals = new Map((only ?? []).map((prefix) => [prefix, { prefix, keys: 0, bytes: 0 }]));
  const countedAt = Array.from({ length: depth }, (): number =>
    only === undefined ? 0 : mostCounted,
  );
  const totalOf = (prefix: string, level: number): Count | undefined => {
    const counted = countedAt[level] ?? mostCounted;
    if (!totals.has(prefix) && counted < mostCounted) {
      countedAt[level] = counted + 1;
      totals.set(prefix, { prefix, keys: 0, bytes: 0 });
    }
    return totals.get(prefix);
  };
  /** By the longest prefix of a key, so that few keys have to be taken apart. */
  const known = new Map<string, readonly Count[]>();
  const countsOf = (key: Span): readonly Count[] => {
    const longest = recurringText(longestPrefix(key, depth));
    const found = known.get(longest);
    if (found) return found;
    const totalsOfKey = prefixesOf(decoder.decode(viewOf(key)), depth).map(totalOf);
    const counts = [all, ...totalsOfKey.filter((count) => count !== undefined)];
    if (known.size < depth * mostCounted) known.set(longest, counts);
    return counts;
  };
  return {
    add(key, sizeBytes) {
      for (const count of countsOf(key)) {
        count.keys += 1;
        count.bytes += sizeBytes;
      }
    },
    counts() {
      const counted = [...totals.values()];
      return countOnce(only === undefined ? worthNaming(counted, all) : counted, all);
    },
  };
}

/** With up to `depth` slashes. */
function longestPrefix(key: Span, depth: number): Span {
  const { bytes, start, end } = key;
  let prefixEnd = start;
  for (let at = start, slashes = 0; at < end && slashes < depth; at += 1) {
    if (bytes[at] !== slashByte) continue;
    slashes += 1;
    prefixEnd = at + 1;
  }
  return spanAt(key, start, prefixEnd);
}

const slashByte = '/'.charCodeAt(0);

/** The prefix under which a key is counted; undefined if it is among the others. */
export const prefixOf = (key: Uint8Array, { rows }: PrefixCounts): string | undefined =>
  prefixesOf(decoder.decode(key)).findLast((prefix) => rows.some((row) => row.prefix === prefix));

/** Shortest first. */
function prefixesOf(key: string, depth = Infinity): string[] {
  const prefixes: string[] = [];
  let slash = key.indexOf('/');
  while (slash >= 0 && prefixes.length < depth) {
    prefixes.push(key.slice(0, slash + 1));
    slash = key.indexOf('/', slash + 1);
  }
  return prefixes.length === 0 ? [''] : prefixes;
}

function worthNaming(totals: readonly PrefixCount[], all: Count): PrefixCount[] {
  const shared = totals.filter(({ prefix, keys }) => keys >= leastKeys || prefix === ownPrefix);
  const largest = countOnce(shared, all).rows.slice(0, mostRows);
  return shared.filter(({ prefix }) =>
    largest.some((row) => row.prefix === prefix && row.keys > 0),
  );
}

/** Subtracts the total of each prefix from the next shorter one. */
function countOnce(totals: readonly PrefixCount[], all: Count): PrefixCounts {
  const rows = new Map(totals.map((total) => [total.prefix, { ...total }]));
  const others = { ...all };
  for (const { prefix, keys, bytes } of totals) {
    const shorter = prefixesOf(prefix).slice(0, -1);
    const parent = shorter.flatMap((each) => rows.get(each) ?? []).at(-1) ?? others;
    parent.keys -= keys;
    parent.bytes -= bytes;
  }
  return { rows: [...rows.values()].toSorted(byKeys), others };
}

const byKeys = (a: PrefixCount, b: PrefixCount): number =>
  b.keys - a.keys || (a.prefix < b.prefix ? -1 : 1);

const decoder = new TextDecoder();
