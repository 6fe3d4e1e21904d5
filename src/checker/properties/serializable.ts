import { opKind, opStatus, pastRevision } from '../columns/columns.ts';
import { describe, explainOrder, describeResult } from '../describe.ts';
import { type Judgement, tell } from '../judgement.ts';
import { findFloors } from '../revision/floors.ts';
import { readsSnapshot } from '../revision/slots.ts';
import type { Known, Outcome } from './known.ts';

/** Finds reads from the future; the replay has already compared the contents of all others. */
export function checkSnapshots({ judgement, byRevision }: Known): {
  'kv.serializable-snapshot': Outcome;
} {
  const { columns, lastRevision } = judgement;
  const counts = { reads: 0, unjudged: 0 };
  for (let op = 0; op < columns.count; op += 1) {
    if (columns.status[op] !== opStatus.ok || !readsSnapshot(columns, op)) continue;
    counts.reads += 1;
    const read = pastRevision(columns, op) || columns.revision[op]!;
    const future = explainFuture(judgement, op, read, lastRevision);
    if (future !== undefined) {
      const operations = [judgement.slot[read] ?? -1, op];
      tell(judgement, 'kv.serializable-snapshot', 'future-read', operations, () => future);
    } else if (read > byRevision.knownTo || read < columns.startRevision) counts.unjudged += 1;
  }
  if (counts.reads === 0) {
    const notExercised = 'No serializable or historical read was answered';
    return { 'kv.serializable-snapshot': { counts, notExercised } };
  }
  const unknown = `The state is unknown for ${counts.unjudged} of ${counts.reads} reads`;
  return { 'kv.serializable-snapshot': counts.unjudged === 0 ? { counts } : { counts, unknown } };
}

function explainFuture(
  { columns, slot }: Judgement,
  op: number,
  read: number,
  lastRevision: number,
): string | undefined {
  if (read > columns.revision[op]!)
    return `${describeResult(columns, op)}, older than the revision it asked for`;
  const writer = slot[read] ?? -1;
  if (read > lastRevision)
    return `${describeResult(columns, op)}, higher than the number of writes allows`;
  if (writer === -1 || columns.invokedMs[writer]! <= columns.returnedMs[op]!) return undefined;
  return `${describeResult(columns, op)}, before that revision's write was sent: ${describe(columns, writer, 'past')}`;
}

/** From one start of a member to the next, its serializable reads never go back. */
export function checkMonotonicity({ judgement, restarts }: Known): {
  'kv.serializable-monotonic': Outcome;
} {
  const { columns } = judgement;
  const counts = { reads: 0, members: 0 };
  for (const [member, name] of columns.members.entries()) {
    const starts = restarts.filter((restart) => restart.member === name).map(({ atMs }) => atMs);
    const bounds = [-Infinity, ...starts.toSorted((a, b) => a - b), Infinity];
    const before = counts.reads;
    for (let life = 0; life + 1 < bounds.length; life += 1)
      counts.reads += checkLife(judgement, member, bounds[life]!, bounds[life + 1]!);
    if (counts.reads > before) counts.members += 1;
  }
  const notExercised = 'No member answered a serializable read after another request';
  return { 'kv.serializable-monotonic': counts.reads > 0 ? { counts } : { counts, notExercised } };
}

/** Each response shows what the member had applied, which later serializable reads must include. */
function checkLife(judgement: Judgement, member: number, fromMs: number, toMs: number): number {
  const { columns } = judgement;
  const within = (op: number) =>
    columns.status[op] === opStatus.ok &&
    columns.member[op] === member &&
    columns.kind[op] !== opKind.keepalive &&
    columns.kind[op] !== opKind.timeToLive &&
    columns.invokedMs[op]! >= fromMs &&
    columns.returnedMs[op]! < toMs;
  const serializable = (op: number) => columns.serializable[op] === 1 && within(op);
  let reads = 0;
  for (let op = 0; op < columns.count && reads === 0; op += 1) if (serializable(op)) reads = 1;
  if (reads === 0) return 0;
  reads = 0;
  const { floor, witness } = findFloors(columns, within);
  for (let op = 0; op < columns.count; op += 1) {
    if (!serializable(op)) continue;
    if (witness[op] === -1) continue;
    reads += 1;
    if (columns.revision[op]! >= floor[op]!) continue;
    tell(judgement, 'kv.serializable-monotonic', 'went-back', [witness[op]!, op], () =>
      explainOrder(columns, op, witness[op]!),
    );
  }
  return reads;
}
