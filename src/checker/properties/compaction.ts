import { askedInEtcd, opKind, opStatus, pastRevision, type Columns } from '../columns/columns.ts';
import { describeResult } from '../describe.ts';
import { type Judgement, tell } from '../judgement.ts';
import type { Known, Outcome } from './known.ts';

/**
 * After a compaction of revision c was acknowledged, or a read below c was refused, no later read below
 * c succeeds. A serializable read only has to agree with its own member.
 */
export function checkCompaction({ judgement }: Known): { 'compaction.monotone': Outcome } {
  const { columns } = judgement;
  const facts = collectFacts(columns);
  const counts = { compactions: facts.filter(({ acknowledged }) => acknowledged).length, reads: 0 };
  for (let op = 0; op < columns.count; op += 1) {
    const read = pastRevision(columns, op);
    const served = columns.status[op] === opStatus.ok;
    if (read === 0 || (!served && !refused(columns, op))) continue;
    const broken = facts.find(
      (fact) =>
        fact.returnedMs < columns.invokedMs[op]! &&
        fact.below > read &&
        concerns(columns, fact, op),
    );
    if (broken === undefined) continue;
    counts.reads += 1;
    if (!served) continue;
    tell(judgement, 'compaction.monotone', 'came-back', [broken.op, op], () => {
      const floor = askedInEtcd(columns, broken.below);
      return `${describeResult(columns, op)}, although revisions below ${floor} had been compacted`;
    });
  }
  if (facts.length === 0)
    return { 'compaction.monotone': { counts, notExercised: 'Clients saw no compaction' } };
  if (counts.reads === 0) {
    const notExercised = 'No compacted revision was read after its compaction';
    return { 'compaction.monotone': { counts, notExercised } };
  }
  return { 'compaction.monotone': { counts } };
}

/** Per revision, when the first compaction of it or of a later one was sent that did not fail; Infinity if none was. */
export function compactionSentMs({ columns, lastRevision }: Judgement): Float64Array {
  const sentMs = new Float64Array(lastRevision + 1).fill(Infinity);
  for (let op = 0; op < columns.count; op += 1) {
    if (columns.kind[op] !== opKind.compact || columns.status[op] === opStatus.failed) continue;
    const revision = Math.max(0, Math.min(lastRevision, columns.words[columns.offset[op]!]!));
    sentMs[revision] = Math.min(sentMs[revision]!, columns.invokedMs[op]!);
  }
  for (let revision = lastRevision - 1; revision >= 0; revision -= 1)
    sentMs[revision] = Math.min(sentMs[revision]!, sentMs[revision + 1]!);
  return sentMs;
}

/** Everything below `below` was compacted when `op` returned: `local` where its own member said so. */
interface CompactionFact {
  readonly op: number;
  readonly returnedMs: number;
  readonly below: number;
  readonly acknowledged: boolean;
  readonly local: boolean;
}

function collectFacts(columns: Columns): CompactionFact[] {
  const facts: CompactionFact[] = [];
  for (let op = 0; op < columns.count; op += 1) {
    const returnedMs = columns.returnedMs[op]!;
    const acknowledged = columns.status[op] === opStatus.ok;
    if (columns.kind[op] === opKind.compact && acknowledged) {
      const below = columns.words[columns.offset[op]!]!;
      facts.push({ op, returnedMs, below, acknowledged, local: false });
    }
    const read = pastRevision(columns, op);
    if (read === 0 || !refused(columns, op)) continue;
    facts.push({ op, returnedMs, below: read + 1, acknowledged: false, local: true });
  }
  return facts;
}

const refused = ({ errors }: Columns, op: number): boolean =>
  (errors.get(op) ?? '').includes('has been compacted');

function concerns({ serializable, member }: Columns, fact: CompactionFact, op: number): boolean {
  if (serializable[op] === 0) return true;
  return fact.local && member[op] === member[fact.op];
}
