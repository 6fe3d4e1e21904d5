import { sum } from 'simple-statistics';
import { z } from 'zod';
import { mayHaveLostMore, type PowerCut, powerCutsOf } from '../facts/power-cuts.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import { wrote, type Operation } from '../record/history/operation.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { amount, sentenceCase } from '../lib/format.ts';
import {
  atLeastIf,
  describeOperation,
  defineCheck,
  type Findings,
  measurement,
} from './assertion.ts';
import { exitReason, isAboutSystem } from './evidence/exit-reason.ts';

const options = z.strictObject({ expected: z.boolean().default(false) });

/**
 * A cluster that starts from the disks of a power cut must have the same keyspace, at the highest revision that a
 * client had seen before, as the cluster that went on (`power-cut` observations). Without a cut it is not exercised, or
 * inconclusive if one was `expected`.
 */
export const survivesPowerCuts = defineCheck(
  'survives-power-cuts',
  'After each power cut, every acknowledged write is there',
  judge,
  options,
);

/** What the power cuts of a scenario show that does not name this check. */
export function unjudgedPowerCuts(run: RecordedRun): Findings {
  const named = eventsOf(run, 'run.started')[0]?.assertions ?? [];
  const isNamed = named.some(({ name }) => name === 'survives-power-cuts');
  return isNamed ? {} : judge(run, { expected: false });
}

/** Whether a cluster that started from a power cut lacked data, or did not start. */
export const hasFailedPowerCut = (run: RecordedRun): boolean =>
  powerCutsOf(run).some((cut) => violationsOf(unlessPrevented(cut), []).length > 0);

export const hasUncheckedPowerCut = (run: RecordedRun): boolean =>
  powerCutsOf(run).some((cut) => unlessPrevented(cut).unknown !== undefined);

function judge(run: RecordedRun, { expected }: z.output<typeof options>): Findings {
  const cuts = powerCutsOf(run).map(unlessPrevented);
  if (cuts.length === 0)
    return expected
      ? { gaps: ['The power was never cut at a moment that can be checked'] }
      : {
          skipped:
            observed(run, 'power-cut').length > 0
              ? 'Every power cut had files that the scenario had damaged'
              : 'The power was not cut',
        };
  const revisions = new Set(cuts.flatMap((cut) => cut.lost.map(Number)));
  const writes = revisions.size === 0 ? [] : writesAt(run, revisions);
  // Reports show evidence only for the first few causes, and lost writes have many.
  const downFirst = cuts.toSorted((a, b) => Number(!a.failure) - Number(!b.failure));
  const violations = downFirst.flatMap((found) =>
    violationsOf(found, writes).map((each) => ({ ...each, powerCut: found.cut })),
  );
  const lost = lostIn(cuts);
  const unchecked = cuts.filter(({ unknown }) => unknown !== undefined);
  const [first] = unchecked;
  return {
    violations,
    ...(violations.length > 1 && { consequence: consequenceOf(cuts) }),
    measurements: [
      lost > 0 &&
        atLeastIf(
          cuts.some(mayHaveLostMore),
          measurement(
            'power-cuts.lost',
            'Acknowledged writes lost in power cuts',
            lost,
            'count',
            0,
          ),
        ),
    ],
    gaps: [
      first && `${amount(unchecked.length, 'power cut')} could not be checked: ${first.unknown}`,
      cuts.every(({ revision }) => revision === 1) &&
        'The load had seen no write before any power cut, so nothing was compared',
    ],
    counts: { cuts: cuts.length, unchecked: unchecked.length },
    held: `${amount(cuts.length, 'power cut')} checked, no acknowledged write lost`,
  };
}

const lostIn = (cuts: readonly PowerCut[]): number => sum(cuts.map(({ lost }) => lost.length));

/** `59 acknowledged writes were lost in power cuts 1 and 2; the cluster did not start after power cut 3`. */
function consequenceOf(cuts: readonly PowerCut[]): string {
  const failed = cuts.filter((cut) => violationsOf(cut, []).length > 0);
  const losing = failed.filter(({ lost }) => lost.length > 0);
  const down = failed.filter(({ failure }) => failure !== undefined);
  const differing = failed.filter((cut) => !losing.includes(cut) && !down.includes(cut));
  const writes = amount(lostIn(losing), 'acknowledged write was', 'acknowledged writes were');
  const atLeast = cuts.some(mayHaveLostMore) ? 'at least ' : '';
  const parts = [
    losing.length > 0 && `${atLeast}${writes} lost in ${nameOf(losing)}`,
    down.length > 0 && `the cluster did not start after ${nameOf(down)}`,
    differing.length > 0 && `the data differed after ${nameOf(differing)}`,
  ];
  return sentenceCase(parts.filter(Boolean).join('; '));
}

function nameOf(cuts: readonly PowerCut[]): string {
  if (cuts.length > mostNamed) return amount(cuts.length, 'power cut');
  return `power ${cuts.length === 1 ? 'cut' : 'cuts'} ${listed(cuts.map(({ cut }) => String(cut)))}`;
}

/** A port that is in use, for example, says nothing about the disks. */
function unlessPrevented(cut: PowerCut): PowerCut {
  const { failure, ...others } = cut;
  return isAboutSystem(failure) ? { ...others, unknown: exitReason(failure) } : cut;
}

interface Write {
  readonly operation: Operation;
  readonly position: number;
  readonly revision: number;
}

function writesAt({ history }: RecordedRun, revisions: ReadonlySet<number>): Write[] {
  const found: Write[] = [];
  let position = 0;
  for (const operation of history.operations()) {
    const { outcome } = operation;
    if (outcome.status === 'ok' && revisions.has(outcome.result.revision) && wrote(outcome.result))
      found.push({ operation, position, revision: outcome.result.revision });
    position += 1;
  }
  return found;
}

function violationsOf(found: PowerCut, writes: readonly Write[]): Violation[] {
  const { cut, atMs, revision, reached = revision, lost, returned, members, hashes } = found;
  const after = `After power cut ${cut}`;
  const where = members.length === 0 ? '' : ` on ${listed(members)}`;
  if (found.failure !== undefined) return [notStarted(found, found.failure)];
  const revisions = lost.map(Number);
  const missing = revisions.slice(0, mostNamed).map((lostRevision) => {
    // After a restore, the same revisions come again.
    const write = writes.findLast(
      (each) => each.revision === lostRevision && each.operation.invokedMs < atMs,
    );
    if (!write)
      return { message: `${after} the write at revision ${lostRevision} is lost${where}` };
    const { operation, position } = write;
    const age = formatDuration(Math.max(0, atMs - operation.returnedMs));
    return {
      message: `${after}, ${describeOperation(operation, position)} is lost${where}: it was acknowledged ${age} before`,
      operations: [position],
      moments: [
        { t: operation.returnedMs, member: operation.member, text: 'lost write acknowledged' },
        { t: atMs, text: `power cut ${cut}` },
      ],
    };
  });
  const more = revisions.length - missing.length;
  return [
    ...missing,
    ...(more > 0 ? [{ message: `${after}, lost as well: ${amount(more, 'write')}` }] : []),
    ...(returned.length === 0
      ? []
      : [{ message: `${after}, deleted keys are back${where}: ${returned.join(' ')}` }]),
    ...(reached < revision && lost.length === 0
      ? [
          {
            message: `${after} the revision is ${reached}, but a client had seen ${revision} before`,
          },
        ]
      : []),
    ...(hashes === undefined || missing.length + returned.length > 0
      ? []
      : [{ message: `${after}, the members have different data (hashes: ${hashes})` }]),
  ];
}

/** A cluster that does not answer may only lack the time for it, but one that exits has a reason. */
function notStarted(
  { cut, t: checkedMs, startedMs, hasExited }: PowerCut,
  failure: string,
): Violation {
  const message = `After power cut ${cut} the cluster did not start: ${exitReason(failure)}`;
  if (hasExited) return { message };
  const fromMs = startedMs ?? checkedMs - usualWaitMs;
  return { message, unlessStalled: { fromMs, toMs: checkedMs, forMs: (checkedMs - fromMs) / 2 } };
}

const usualWaitMs = 30_000;
const mostNamed = 3;
