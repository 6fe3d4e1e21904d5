import { DrillError } from '../../../lib/errors.ts';
import { type Chain, hashAt } from '../judge/chain.ts';
import { type Entry, entryOf, hashOf } from '../wal/entry.ts';
import { readFiles } from '../wal/log-files.ts';
import { recordTypes } from '../wal/records.ts';

/** Reads the entries of a chain from its files again, in order. Their data is valid only during `visit`. */
export async function forEachEntry(chain: Chain, visit: (entry: Entry) => void): Promise<void> {
  for (const { stretch, from, to } of chain) {
    let next = from;
    for await (const { records } of readFiles(filesFrom(stretch.files, from))) {
      for (const record of records) {
        const entry = record.type === recordTypes.entry ? entryOf(record.data) : undefined;
        if (next > to || entry?.index !== next || hashOf(entry) !== hashAt(stretch, next)) continue;
        visit(entry);
        next += 1;
      }
    }
    if (next <= to)
      throw new DrillError(
        `Entry ${next} is gone from the log beside ${stretch.files[0]}. If etcd runs there, stop it, or copy its folder first.`,
      );
  }
}

/** The name of a file ends with the index that followed the entries before it. */
function filesFrom(files: readonly string[], index: number): readonly string[] {
  const next = files.findIndex((path) => Number.parseInt(path.slice(-20, -4), 16) > index);
  return files.slice(next === -1 ? -1 : Math.max(0, next - 1));
}
