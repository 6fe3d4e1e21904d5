import { setImmediate as breathe } from 'node:timers/promises';
import type { Database } from '../evidence.ts';
import { termIn } from '../judge/chain.ts';
import { reachOf, type Route } from '../judge/judge.ts';
import { type Entry, requestOf } from '../wal/entry.ts';
import { forEachEntry } from './entries.ts';

/** What etcd applies: a database, and the entries that follow its last one. */
export interface Log {
  readonly base: Omit<Database, 'puts'>;
  /** Of the last entry in the database. */
  readonly term: number;
  readonly lastIndex: number;
  forEach(
    visit: (entry: Omit<Entry, 'data'> & { readonly data: Uint8Array }) => void,
  ): Promise<void>;
}

export interface Replay extends Pick<Route, 'base' | 'entries'> {
  /** Leaves out compactions, so that the result has every revision after `base`. */
  readonly keepsHistory?: boolean;
}

/** The entries that members have logged. */
export function logOfMembers(replay: Replay): Log {
  const { base, entries, keepsHistory = false } = replay;
  const isSkipped = (entry: Entry): boolean => keepsHistory && requestOf(entry).compacts === true;
  return {
    base,
    term: base.term || (termIn(entries, base.index) ?? 1),
    lastIndex: reachOf(replay),
    forEach: (visit) =>
      forEachEntry(entries, (entry) =>
        visit(isSkipped(entry) ? { ...entry, data: Buffer.alloc(0) } : entry),
      ),
  };
}

/** An entry for each of `count` requests that drill has made. */
export function logOfRequests(
  base: Log['base'],
  count: number,
  requests: Iterable<Uint8Array>,
): Log {
  const term = base.term || 1;
  return {
    base,
    term,
    lastIndex: base.index + count,
    async forEach(visit) {
      let { index } = base;
      for (const data of requests) {
        visit({ index: (index += 1), term, changesMembers: false, data });
        if (index % 10_000 === 0) await breathe(); // Lets other work run, such as the copy of the database.
      }
    },
  };
}
