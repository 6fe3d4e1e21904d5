import { milliseconds } from '../lib/format.ts';
import {
  askedInEtcd,
  kept,
  kvWords,
  nodeWords,
  noUpperBound,
  opKind,
  opStatus,
  rangeForm,
  type Columns,
  branchOf,
  pastRevision,
} from './columns/columns.ts';

/** `wrote`, or `had written` for what came first. */
export type Tense = 'past' | 'pluperfect';

/** One operation in words, such as `client 7 read x=41 at revision 118`. */
export function describe(columns: Columns, op: number, tense: Tense): string {
  const client = `client ${columns.client[op]}`;
  if (columns.status[op] === opStatus.unknown)
    return `${client} sent ${request(columns, op)}, outcome unknown`;
  if (columns.status[op] === opStatus.failed)
    return `${request(columns, op)} by ${client} had failed (${columns.errors.get(op) ?? 'no reason given'})`;
  const at = `at revision ${columns.revision[op]! + columns.baseRevision}`;
  const had = tense === 'past' ? '' : 'had ';
  return `${client} ${had}${acknowledged(columns, op)} ${at}${readKind(columns, op)}`;
}

/** A key or value for a sentence: quoted if it has unusual characters, shortened if long. */
export function textOf(text: string | undefined): string {
  if (text === undefined) return '?';
  const short = text.length > 48 ? `${text.slice(0, 45)}…` : text;
  return /^[\w./:@+-]+…?$/.test(short) ? short : JSON.stringify(short);
}

/** `x`, `[a, b)` or `every key from a on`. */
function intervalOf(columns: Columns, lo: number, hi: number): string {
  const from = textOf(columns.keys[lo]);
  if (hi === noUpperBound) return `every key from ${from} on`;
  return hi === lo + 1 ? from : `[${from}, ${textOf(columns.keys[hi])})`;
}

function readKind(columns: Columns, op: number): string {
  const { serializable, members, member } = columns;
  if (serializable[op] === 1) return ` (serializable, from ${members[member[op]!]})`;
  const asked = pastRevision(columns, op);
  return asked === 0 ? '' : ` (as of revision ${askedInEtcd(columns, asked)})`;
}

function found(columns: Columns, node: number): string {
  const { words, keys } = columns;
  const result = words[node + 5]!;
  const lo = words[node + 1]!;
  const hi = words[node + 2]!;
  if (result === -1) return intervalOf(columns, lo, hi);
  const listed = words[result + 1]!;
  if ((words[node + 6]! & rangeForm.countOnly) !== 0)
    return `a count of ${words[result]} in ${intervalOf(columns, lo, hi)}`;
  if (listed === 0)
    return hi === lo + 1 ? `no ${textOf(keys[lo])}` : `nothing in ${intervalOf(columns, lo, hi)}`;
  return listOf(columns, result);
}

/** The first key-values of a response. */
function listOf({ words, keys, values }: Columns, result: number): string {
  const listed = words[result + 1]!;
  const shown: string[] = [];
  for (let index = 0; index < Math.min(listed, 4); index += 1) {
    const at = result + 2 + index * kvWords;
    shown.push(`${textOf(keys[words[at]!])}=${textOf(values[words[at + 1]!])}`);
  }
  const more = listed > 4 ? ` and ${listed - 4} more` : '';
  return `${shown.join(', ')}${more}`;
}

/** What a put or delete reported as replaced. */
function previous(columns: Columns, node: number): string {
  const { words } = columns;
  const result = words[node + 5]!;
  if (result === -1) return '';
  return ` (previously ${words[result + 1] === 0 ? 'nothing' : listOf(columns, result)})`;
}

function acknowledged(columns: Columns, op: number): string {
  const { words, offset, kind, leases } = columns;
  const at = offset[op]!;
  switch (kind[op]) {
    case opKind.range:
      return `read ${found(columns, at)}`;
    case opKind.put:
      return `put ${assignment(columns, at)}${previous(columns, at)}`;
    case opKind.delete:
      return `deleted ${words[at + 3]} of ${intervalOf(columns, words[at + 1]!, words[at + 2]!)}${previous(columns, at)}`;
    case opKind.txn:
      return `committed a transaction${words[at] === 1 ? '' : ' on its failure branch'} (${branch(columns, at)})`;
    case opKind.compact:
      return `compacted revision ${askedInEtcd(columns, words[at]!)}`;
    case opKind.timeToLive:
      return words[at + 2] === 0
        ? `found no lease ${leases[words[at]!]}`
        : `found lease ${leases[words[at]!]} with ${words[at + 1]} s left`;
    default:
      return kind[op] === opKind.keepalive && words[at + 1] === 0
        ? `found no lease ${leases[words[at]!]} to keep alive`
        : `${leaseVerb(kind[op]!)} lease ${leases[words[at]!]}`;
  }
}

function branch(columns: Columns, at: number): string {
  const { words } = columns;
  const [first, end] = branchOf(words, at, words[at] === 1);
  const parts: string[] = [];
  for (let node = first; node < end; node += nodeWords) parts.push(nodeOf(columns, node));
  return parts.length === 0 ? 'nothing to do' : parts.join(', ');
}

function nodeOf(columns: Columns, node: number): string {
  const { words } = columns;
  if (words[node] === opKind.txn)
    return `a nested transaction (${branch(columns, words[node + 3]!)})`;
  if (words[node] === opKind.put)
    return `put ${assignment(columns, node)}${previous(columns, node)}`;
  const where = intervalOf(columns, words[node + 1]!, words[node + 2]!);
  if (words[node] === opKind.delete)
    return `deleted ${Math.max(0, words[node + 3]!)} of ${where}${previous(columns, node)}`;
  return `read ${found(columns, node)}`;
}

function request(columns: Columns, op: number): string {
  const { words, offset, kind, leases } = columns;
  const at = offset[op]!;
  switch (kind[op]) {
    case opKind.put:
      return `the write ${assignment(columns, at)}`;
    case opKind.delete:
      return `the delete of ${intervalOf(columns, words[at + 1]!, words[at + 2]!)}`;
    case opKind.txn:
      return 'a transaction';
    case opKind.compact:
      return `the compaction of revision ${askedInEtcd(columns, words[at]!)}`;
    case opKind.range:
      return `a read of ${intervalOf(columns, words[at + 1]!, words[at + 2]!)}`;
    default:
      return `a request for lease ${leases[words[at]!]}`;
  }
}

function assignment({ words, keys, values }: Columns, node: number): string {
  if (words[node + 3] === kept) return `${textOf(keys[words[node + 1]!])} with its value`;
  return `${textOf(keys[words[node + 1]!])}=${textOf(values[words[node + 3]!])}`;
}

function leaseVerb(kind: number): string {
  if (kind === opKind.grant) return 'granted';
  return kind === opKind.revoke ? 'revoked' : 'renewed';
}

/** A value that a client saw: in the read of row `reader`, or in the watch event `event`. */
export interface Sighting {
  readonly key: number;
  readonly value: number;
  /** The modification revision it was seen with. */
  readonly revision: number;
  readonly reader: number;
  readonly event: number;
}

/** What a client did, e.g. `client 7 read x=41 at revision 118`, with a remark about it. */
export const describeResult = (columns: Columns, op: number, remark = ''): string =>
  `${describe(columns, op, 'past')}${remark}`;

/** Two operations whose revisions contradict their order in real time. */
export function explainOrder(columns: Columns, op: number, witness: number): string {
  if (witness === -1)
    return `${describeResult(columns, op)}, below the first revision of the history`;
  const earlierMs = columns.invokedMs[op]! - columns.returnedMs[witness]!;
  return `${describeResult(columns, op)}, ${milliseconds(earlierMs)} after ${describe(columns, witness, 'pluperfect')}`;
}

export const explainCollision = (columns: Columns, first: number, second: number): string =>
  `${describeResult(columns, second)}, but ${describe(columns, first, 'pluperfect')}: two writes cannot share a revision`;

export const explainPhantom = (columns: Columns, sighting: Sighting): string =>
  `${seen(columns, sighting)}, which no client had written`;

export const explainFailedVisible = (columns: Columns, op: number, sighting: Sighting): string =>
  `${seen(columns, sighting)}, although ${describe(columns, op, 'past')}`;

export function explainAppliedTwice(
  columns: Columns,
  op: number,
  first: number,
  sighting: Sighting,
): string {
  return `${seen(columns, sighting)}, but client ${columns.client[op]} had already made that write at revision ${first + columns.baseRevision}`;
}

export function explainTooEarly(
  columns: Columns,
  op: number,
  witness: number,
  sighting: Sighting,
): string {
  const start = 'the start of the history';
  const before = witness === -1 ? start : describe(columns, witness, 'pluperfect');
  return `${seen(columns, sighting)}, but client ${columns.client[op]} sent that write only after ${before}`;
}

/** `client 7 read x=41 with revision 118`, or what a watcher received. */
export function seen(columns: Columns, sighting: Sighting): string {
  const { key, value, revision, reader } = sighting;
  const what = `${textOf(columns.keys[key])}=${textOf(columns.values[value])}`;
  const by = reader === -1 ? 'a watcher received' : `client ${columns.client[reader]} read`;
  return `${by} ${what}, written at revision ${revision + columns.baseRevision}`;
}

/** When an operation returned; if its outcome is unknown, when it was sent. */
export const knownMs = ({ status, returnedMs, invokedMs }: Columns, op: number): number =>
  status[op] === opStatus.unknown ? invokedMs[op]! : returnedMs[op]!;
