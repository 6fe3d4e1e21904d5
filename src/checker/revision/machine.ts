import { kvWords, type Columns } from '../columns/columns.ts';
import { intBuffer, reserve } from '../columns/int-buffer.ts';

/** etcd's keyspace at one revision, with a journal of overwritten entries so a step can be undone. */
export type Machine = ReturnType<typeof emptyMachine>;

const emptyMachine = (keys: number, leases: number) => ({
  /** -1 where the key is absent. */
  value: new Int32Array(keys).fill(-1),
  create: new Int32Array(keys),
  mod: new Int32Array(keys),
  version: new Int32Array(keys),
  lease: new Int32Array(keys),
  live: liveKeys(keys),
  /** Live keys attached to each lease. */
  attached: new Int32Array(leases),
  /** `key` and its five fields as they were, one entry per write, oldest first. */
  journal: intBuffer(),
});

export const journalWords = 6;

export function machineAtStart({ keys, leases, initial }: Columns): Machine {
  const machine = emptyMachine(keys.length, leases.length);
  for (let at = 0; at < initial.length; at += kvWords) {
    const [key = 0, value = 0, create = 0, mod = 0, version = 0, lease = 0] = initial.subarray(at);
    replaceEntry(machine, key, value, create, mod, version, lease);
  }
  return machine;
}

export function putKey(
  machine: Machine,
  key: number,
  value: number,
  lease: number,
  revision: number,
): void {
  remember(machine, key);
  const live = machine.value[key] !== -1;
  const create = live ? machine.create[key]! : revision;
  const version = live ? machine.version[key]! + 1 : 1;
  replaceEntry(machine, key, value, create, revision, version, lease);
}

/** Deletes the live keys of `[lo, hi)`; returns how many there were. */
export function deleteKeys(machine: Machine, lo: number, hi: number): number {
  const end = Math.min(hi, machine.value.length);
  if (end === lo + 1) return deleteKey(machine, lo);
  const count = countLive(machine.live, lo, end);
  for (let left = count, key = lo; left > 0; left -= 1, key += 1) {
    key = nextLive(machine.live, key);
    deleteKey(machine, key);
  }
  return count;
}

export function deleteKey(machine: Machine, key: number): number {
  if (machine.value[key] === -1) return 0;
  remember(machine, key);
  replaceEntry(machine, key, -1, 0, 0, 0, 0);
  return 1;
}

/** Where the journal has the first write of a key since it was `mark` long, or -1. */
export function journalEntry({ journal }: Machine, mark: number, key: number): number {
  for (let at = mark; at < journal.length; at += journalWords)
    if (journal.data[at] === key) return at;
  return -1;
}

/** Undoes every write since the journal was `mark` long. */
export function rollBack(machine: Machine, mark: number): void {
  const { data } = machine.journal;
  for (let at = machine.journal.length - journalWords; at >= mark; at -= journalWords)
    replaceEntry(
      machine,
      data[at]!,
      data[at + 1]!,
      data[at + 2]!,
      data[at + 3]!,
      data[at + 4]!,
      data[at + 5]!,
    );
  machine.journal.length = mark;
}

function remember(machine: Machine, key: number): void {
  const at = reserve(machine.journal, journalWords);
  const { data } = machine.journal;
  data[at] = key;
  data[at + 1] = machine.value[key]!;
  data[at + 2] = machine.create[key]!;
  data[at + 3] = machine.mod[key]!;
  data[at + 4] = machine.version[key]!;
  data[at + 5] = machine.lease[key]!;
}

function replaceEntry(
  machine: Machine,
  key: number,
  value: number,
  create: number,
  mod: number,
  version: number,
  lease: number,
): void {
  const before = machine.lease[key]!;
  if (before !== lease) {
    machine.attached[before]! -= 1;
    machine.attached[lease]! += 1;
  }
  setLive(machine.live, key, value === -1 ? 0 : 1);
  machine.value[key] = value;
  machine.create[key] = create;
  machine.mod[key] = mod;
  machine.version[key] = version;
  machine.lease[key] = lease;
}

/**
 * Which keys are live, counted by prefix in a Fenwick tree: how many live in an interval, and where
 * the next one is, in logarithmic time however many keys a history has.
 */
export const liveKeys = (count: number) => ({
  live: new Uint8Array(count),
  tree: new Int32Array(count + 1),
});
type LiveKeys = ReturnType<typeof liveKeys>;

function setLive(keys: LiveKeys, key: number, live: 0 | 1): void {
  if (keys.live[key] === live) return;
  keys.live[key] = live;
  const change = live === 1 ? 1 : -1;
  const { tree } = keys;
  for (let at = key + 1; at < tree.length; at += at & -at) tree[at]! += change;
}

/** How many keys of the interval `[lo, hi)` are live. */
export function countLive(keys: LiveKeys, lo: number, hi: number): number {
  const end = Math.min(hi, keys.live.length);
  if (end <= lo) return 0;
  if (end === lo + 1) return keys.live[lo]!;
  return countBelow(keys.tree, end) - countBelow(keys.tree, lo);
}

/** The first live key at or after `from`, or the number of keys where there is none. */
export function nextLive(keys: LiveKeys, from: number): number {
  const { tree, live } = keys;
  if (live[from] === 1) return from;
  let rest = countBelow(tree, from);
  let at = 0;
  for (let step = 1 << (31 - Math.clz32(tree.length)); step > 0; step >>= 1) {
    const next = at + step;
    if (next < tree.length && tree[next]! <= rest) {
      at = next;
      rest -= tree[next]!;
    }
  }
  return at;
}

function countBelow(tree: Int32Array, end: number): number {
  let sum = 0;
  for (let at = end; at > 0; at -= at & -at) sum += tree[at]!;
  return sum;
}
