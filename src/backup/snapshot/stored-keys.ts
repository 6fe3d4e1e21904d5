import { setImmediate as breathe } from 'node:timers/promises';
import type { StoredKeyValue } from '../../etcd/key-value.ts';
import type { SnapshotSource } from '../packed/snapshot-source.ts';
import { liveKeys } from './revisions.ts';
import { openSnapshotFile } from './snapshot-file.ts';

/** Small enough to keep a connection busy that is read at the same time. */
const page = { keys: 500, bytes: 1 << 20 };

/** The live keys of a verified snapshot, some at a time. Reading a file never waits, so it pauses for timers and sockets. */
export async function* storedPages(
  source: SnapshotSource,
  signal?: AbortSignal,
): AsyncGenerator<readonly StoredKeyValue[], void> {
  using file = openSnapshotFile(source);
  let kvs: StoredKeyValue[] = [];
  let bytes = 0;
  for (const kv of liveKeys(file)) {
    kvs.push(kv);
    bytes += kv.value.length;
    if (kvs.length < page.keys && bytes < page.bytes) continue;
    yield kvs;
    kvs = [];
    bytes = 0;
    await breathe();
    signal?.throwIfAborted();
  }
  yield kvs;
}

/** Gives every key of these pages to `visit`. */
export async function eachKey(
  pages: AsyncIterable<readonly StoredKeyValue[]>,
  visit: (kv: StoredKeyValue) => void,
): Promise<void> {
  for await (const kvs of pages) for (const kv of kvs) visit(kv);
}
