import { kvWords, rangeForm, sortField, type Columns } from '../columns/columns.ts';
import { compareBytes } from '../columns/interner.ts';
import { countLive, nextLive, type Machine } from './machine.ts';

/** Whether a range's result equals the state; true if there is no result. */
export function rangeAgrees(machine: Machine, columns: Columns, at: number): boolean {
  const { words } = columns;
  const result = words[at + 5]!;
  if (result === -1) return true;
  const live = countLive(machine.live, words[at + 1]!, words[at + 2]!);
  const limit = words[at + 4]!;
  const form = words[at + 6]!;
  const counted = (form & rangeForm.countOnly) !== 0;
  const withinLimit = limit > 0 ? Math.min(limit, live) : live;
  const listed = counted ? 0 : withinLimit;
  if (words[result] !== live || words[result + 1] !== listed) return false;
  if ((form & rangeForm.keysOnly) !== 0 && !withoutValues(columns, result)) return false;
  return form < rangeForm.descending
    ? firstKeysAgree(machine, columns, at, form)
    : sortedKeysAgree(machine, columns, at, form);
}

/** Whether the previous key-values in a response are those that a put or delete is about to replace. */
export function previousAgrees(machine: Machine, columns: Columns, at: number): boolean {
  const { words } = columns;
  const previous = words[at + 5]!;
  if (previous === -1) return true;
  if (words[previous] !== countLive(machine.live, words[at + 1]!, words[at + 2]!)) return false;
  return firstKeysAgree(machine, columns, at, 0);
}

/**
 * Whether a key-value in the arena is what the state has for the key. Keys-only ranges have no values, and
 * since etcd 3.7 no leases (etcd #22209).
 */
export function entryEquals(
  machine: Machine,
  key: number,
  words: Int32Array,
  kv: number,
  form = 0,
): boolean {
  const keysOnly = (form & rangeForm.keysOnly) !== 0;
  return (
    words[kv] === key &&
    (words[kv + 1] === machine.value[key] || keysOnly) &&
    words[kv + 2] === machine.create[key] &&
    words[kv + 3] === machine.mod[key] &&
    words[kv + 4] === machine.version[key] &&
    (words[kv + 5] === machine.lease[key] || (keysOnly && words[kv + 5] === 0))
  );
}

function withoutValues({ words, values }: Columns, result: number): boolean {
  for (let index = 0; index < words[result + 1]!; index += 1)
    if (values[words[result + 2 + index * kvWords + 1]!] !== '') return false;
  return true;
}

function firstKeysAgree(machine: Machine, { words }: Columns, at: number, form: number): boolean {
  const result = words[at + 5]!;
  let key = words[at + 1]!;
  for (let index = 0; index < words[result + 1]!; index += 1) {
    key = nextLive(machine.live, key);
    if (!entryEquals(machine, key, words, result + 2 + index * kvWords, form)) return false;
    key += 1;
  }
  return true;
}

/** etcd's sort is not stable: equal keys come in any order, and any of them may fall behind the limit. */
function sortedKeysAgree(machine: Machine, columns: Columns, at: number, form: number): boolean {
  const { words } = columns;
  const result = words[at + 5]!;
  const listed = new Set<number>();
  const inOrder = (one: number, other: number): boolean => {
    const difference = compareBy(machine, columns, form, one, other);
    return (form & rangeForm.descending) === 0 ? difference <= 0 : difference >= 0;
  };
  let last = -1;
  for (let index = 0; index < words[result + 1]!; index += 1) {
    const kv = result + 2 + index * kvWords;
    const key = words[kv]!;
    const inside = key >= words[at + 1]! && key < words[at + 2]! && machine.value[key] !== -1;
    if (!inside || listed.has(key) || !entryEquals(machine, key, words, kv, form)) return false;
    if (last !== -1 && !inOrder(last, key)) return false;
    listed.add(key);
    last = key;
  }
  if (last === -1) return true;
  const end = Math.min(words[at + 2]!, machine.value.length);
  for (let key = words[at + 1]!; listed.size < words[result]!; key += 1) {
    key = nextLive(machine.live, key);
    if (key >= end) break;
    if (!listed.has(key) && !inOrder(last, key)) return false;
  }
  return true;
}

function compareBy(
  machine: Machine,
  { values }: Columns,
  form: number,
  one: number,
  other: number,
): number {
  switch (form & ~7) {
    case sortField.version:
      return machine.version[one]! - machine.version[other]!;
    case sortField.create:
      return machine.create[one]! - machine.create[other]!;
    case sortField.mod:
      return machine.mod[one]! - machine.mod[other]!;
    case sortField.value:
      return compareBytes(values[machine.value[one]!]!, values[machine.value[other]!]!);
    default:
      return one - other;
  }
}
