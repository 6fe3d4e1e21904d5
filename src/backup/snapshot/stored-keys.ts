import { setImmediate as breathe } from 'node:timers/promises';
import type { StoredKeyValue } from './key-value.ts';
import { liveKeys } from './revisions.ts';
import { openSnapshotFile } from './snapshot-file.ts';

const keysPerTurn = 10_000;

/** The live keys of a verified snapshot. Reading a file never waits, so it pauses for the timers that renew leases. */
export async function* storedKeys({
  path,
}: {
  readonly path: string;
}): AsyncGenerator<StoredKeyValue, void> {
  using file = openSnapshotFile(path);
  let read = 0;
  for (const kv of liveKeys(file)) {
    yield kv;
    read += 1;
    if (read % keysPerTurn === 0) await breathe();
  }
}
