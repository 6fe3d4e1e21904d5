import {
  compareTarget,
  kept,
  nodeWords,
  opKind,
  relation,
  txnHeadWords,
  type Columns,
  branchOf,
} from '../columns/columns.ts';
import { compareBytes } from '../columns/interner.ts';
import { countLive, nextLive, deleteKey, deleteKeys, putKey, type Machine } from './machine.ts';
import { previousAgrees, rangeAgrees } from './range-agrees.ts';

/** How an acknowledged result disagrees with the state: nothing, the branch taken, or the contents. */
export const disagreement = { none: 0, branch: 1, contents: 2 } as const;

/**
 * Executes an operation on the state at `revision`, comparing what its result claims on the way.
 * A transaction takes the branch that its response names, even if its compares say otherwise, so that
 * later operations are checked against what clients saw.
 */
export function execute(machine: Machine, columns: Columns, op: number, revision: number): number {
  const at = columns.offset[op]!;
  switch (columns.kind[op]) {
    case opKind.txn:
      return executeTxn(machine, columns, at, revision);
    case opKind.revoke:
      return revokeLease(machine, columns.words[at]!);
    case opKind.put:
    case opKind.delete:
      return executeNode(machine, columns, at, revision);
    case opKind.range:
      return rangeAgrees(machine, columns, at) ? disagreement.none : disagreement.contents;
    default:
      return disagreement.none;
  }
}

/** Whether the compares of the transaction at `at` hold on the state. */
export function comparesHold(machine: Machine, columns: Columns, at: number): boolean {
  const compares = columns.words[at + 1]!;
  for (let index = 0; index < compares; index += 1)
    if (!compareHolds(machine, columns, at + txnHeadWords + index * nodeWords)) return false;
  return true;
}

function executeTxn(machine: Machine, columns: Columns, at: number, revision: number): number {
  const taken: boolean[] = [];
  const agrees = takeBranches(machine, columns, at, taken);
  const found = executeBranch(machine, columns, at, revision, taken);
  return agrees ? found : disagreement.branch;
}

/**
 * Appends the branches that the transaction and those nested in it take. All compares look at the state
 * before the first write. False if a response names another branch.
 */
function takeBranches(machine: Machine, columns: Columns, at: number, taken: boolean[]): boolean {
  const { words } = columns;
  const holds = comparesHold(machine, columns, at);
  const succeeded = words[at] === -1 ? holds : words[at] === 1;
  taken.push(succeeded);
  let agrees = succeeded === holds;
  const [first, end] = branchOf(words, at, succeeded);
  for (let node = first; node < end; node += nodeWords) {
    if (words[node] !== opKind.txn) continue;
    agrees = takeBranches(machine, columns, words[node + 3]!, taken) && agrees;
  }
  return agrees;
}

function executeBranch(
  machine: Machine,
  columns: Columns,
  at: number,
  revision: number,
  taken: boolean[],
): number {
  const { words } = columns;
  const [first, end] = branchOf(words, at, taken.shift() === true);
  let worst: number = disagreement.none;
  for (let node = first; node < end; node += nodeWords) {
    if (words[node] === opKind.range && words[node + 3] !== 0) continue;
    const found =
      words[node] === opKind.txn
        ? executeBranch(machine, columns, words[node + 3]!, revision, taken)
        : executeNode(machine, columns, node, revision);
    if (worst === disagreement.none) worst = found;
  }
  return worst;
}

function executeNode(machine: Machine, columns: Columns, at: number, revision: number): number {
  const { words } = columns;
  if (words[at] === opKind.put) return executePut(machine, columns, at, revision);
  if (words[at] === opKind.delete) {
    const agrees = previousAgrees(machine, columns, at);
    const deleted = deleteKeys(machine, words[at + 1]!, words[at + 2]!);
    const claimed = words[at + 3]!;
    return agrees && (claimed === -1 || claimed === deleted)
      ? disagreement.none
      : disagreement.contents;
  }
  return rangeAgrees(machine, columns, at) ? disagreement.none : disagreement.contents;
}

/** etcd refuses to keep the value or lease of a key that does not exist. */
function executePut(machine: Machine, columns: Columns, at: number, revision: number): number {
  const { words } = columns;
  const key = words[at + 1]!;
  const value = words[at + 3]!;
  const lease = words[at + 4]!;
  if ((value === kept || lease === kept) && machine.value[key] === -1) return disagreement.contents;
  const agrees = previousAgrees(machine, columns, at);
  putKey(
    machine,
    key,
    value === kept ? machine.value[key]! : value,
    lease === kept ? machine.lease[key]! : lease,
    revision,
  );
  return agrees ? disagreement.none : disagreement.contents;
}

/** A revoke, like an expiry, deletes every attached key at one revision. */
export function revokeLease(machine: Machine, lease: number): number {
  if (lease === 0) return disagreement.none;
  for (let key = 0; machine.attached[lease]! > 0 && key < machine.lease.length; key += 1)
    if (machine.lease[key] === lease) deleteKey(machine, key);
  return disagreement.none;
}

/** A compare must hold for every existing key of its range or, if there are none, for an absent key. */
function compareHolds(machine: Machine, columns: Columns, at: number): boolean {
  const { words } = columns;
  const lo = words[at + 1]!;
  const hi = Math.min(words[at + 2]!, machine.value.length);
  if (countLive(machine.live, lo, hi) === 0) return absentCompares(columns, at);
  for (let key = nextLive(machine.live, lo); key < hi; key = nextLive(machine.live, key + 1))
    if (!entryCompares(machine, columns, key, at)) return false;
  return true;
}

/** Leases are numbered in order of appearance; etcd compares their ids. */
function compareLeases({ leases }: Columns, one: number, other: number): number {
  const difference = BigInt(leases[one]!) - BigInt(leases[other]!);
  return Math.sign(Number(difference));
}

/** etcd: a compare of an absent key's value fails whatever the relation; its numbers are 0. */
function absentCompares(columns: Columns, at: number): boolean {
  const { words, absentRevision } = columns;
  const target = words[at]! >> 2;
  if (target === compareTarget.lease)
    return ordered(compareLeases(columns, 0, words[at + 3]!), words[at]! & 3);
  if (target === compareTarget.value) return false;
  const absent = target === compareTarget.version ? 0 : absentRevision;
  return ordered(absent - words[at + 3]!, words[at]! & 3);
}

function entryCompares(machine: Machine, columns: Columns, key: number, at: number): boolean {
  const { words, values } = columns;
  const operand = words[at + 3]!;
  const how = words[at]! & 3;
  switch (words[at]! >> 2) {
    case compareTarget.value:
      if (how === relation['=']) return machine.value[key] === operand;
      return ordered(compareBytes(values[machine.value[key]!]!, values[operand]!), how);
    case compareTarget.version:
      return ordered(machine.version[key]! - operand, how);
    case compareTarget.create:
      return ordered(machine.create[key]! - operand, how);
    case compareTarget.lease:
      return ordered(compareLeases(columns, machine.lease[key]!, operand), how);
    default:
      return ordered(machine.mod[key]! - operand, how);
  }
}

/** Whether `difference` of two values is as a comparison asks. */
export function ordered(difference: number, how: number): boolean {
  if (how === relation['=']) return difference === 0;
  if (how === relation['!=']) return difference !== 0;
  return how === relation['<'] ? difference < 0 : difference > 0;
}
