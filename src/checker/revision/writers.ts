import { kept, kvWords, opKind, opStatus, type Columns, forEachNode } from '../columns/columns.ts';

/** Who wrote a value: an operation's row, or one of these. */
export const writer = { nobody: -1, several: -2, initial: -3 } as const;

/** For each value the operation whose request writes it, if there is only one. */
export function findWriters(columns: Columns): Int32Array {
  const { words, count, status, kind, offset } = columns;
  const writers = new Int32Array(columns.values.length).fill(writer.nobody);
  for (let at = 0; at < columns.initial.length; at += kvWords)
    writers[columns.initial[at + 1]!] = writer.initial;
  const note = (op: number, node: number): void => {
    const value = words[node + 3]!;
    if (value !== kept) writers[value] = merged(writers[value]!, op, status);
  };
  for (let op = 0; op < count; op += 1) {
    if (kind[op] === opKind.put) note(op, offset[op]!);
    else if (kind[op] === opKind.txn) forEachPut(columns, op, (node) => note(op, node));
  }
  return writers;
}

/** For each key the operations of unknown outcome that may have written its value again. */
export function findKeepers(columns: Columns): Map<number, number[]> {
  const keepers = new Map<number, number[]>();
  for (const op of columns.errors.keys()) {
    if (columns.status[op] !== opStatus.unknown) continue;
    forEachPut(columns, op, (node) => {
      if (columns.words[node + 3] !== kept) return;
      const key = columns.words[node + 1]!;
      keepers.set(key, [...(keepers.get(key) ?? []), op]);
    });
  }
  return keepers;
}

/** Every put in an operation's request, in whichever branch. */
export function forEachPut(columns: Columns, op: number, visit: (node: number) => void): void {
  forEachNode(columns, op, (node) => {
    if (columns.words[node] === opKind.put) visit(node);
  });
}

export function writesValue(columns: Columns, op: number, key: number, value: number): boolean {
  let found = false;
  forEachPut(columns, op, (node) => {
    found ||= columns.words[node + 1] === key && columns.words[node + 3] === value;
  });
  return found;
}

/** Whether a request can write; a read of unknown outcome proves nothing. */
export function mayWrite(columns: Columns, op: number): boolean {
  if (columns.kind[op] === opKind.revoke) return true;
  let writes = false;
  forEachNode(columns, op, (node) => {
    writes ||= columns.words[node] !== opKind.range;
  });
  return writes;
}

/** A failed request does not write, so the other one did. */
function merged(known: number, op: number, status: Uint8Array): number {
  if (known === writer.nobody || known === op) return op;
  if (status[op] === opStatus.failed) return known;
  return known >= 0 && status[known] === opStatus.failed ? op : writer.several;
}
