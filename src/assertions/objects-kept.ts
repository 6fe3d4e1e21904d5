import {
  type ExpectedObject,
  expectedObjects,
  objectGaps,
  objectWritesOf,
  undoneWrites,
} from '../facts/objects.ts';
import { lengthOf } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Objects } from '../record/objects.ts';
import type { Violation } from '../record/verdict.ts';
import { atLeastIf, defineCheck, type Findings, measurement } from './assertion.ts';
import { startsForObjects } from './evidence/reused-revisions.ts';

/**
 * Every object that clients created, updated or deleted through an API server is in etcd at the end as the last
 * acknowledgement says. Measures the longest time in which no API server accepted a write.
 */
export const objectsKept = defineCheck(
  'objects-kept',
  'No acknowledged object of Kubernetes is lost',
  judge,
);

/** Each client sends five writes in this time. */
const outageMs = 1000;

function judge(run: RecordedRun): Findings {
  const writes = objectWritesOf(run);
  const stored = observed(run, 'stored-objects').at(-1)?.objects;
  if (stored === undefined) return { gaps: ['The objects in etcd were not read'] };
  const acknowledged = writes.filter(({ outcome }) => outcome === 'acknowledged');
  const starts = startsForObjects(run);
  const expected = expectedObjects(run, starts);
  const pauses = objectGaps(writes).map(lengthOf);
  const longestMs = pauses.reduce((one, other) => Math.max(one, other), 0);
  const without = `${formatDuration(longestMs)} without a write`;
  const isOpen = (pauses.at(-1) ?? 0) > outageMs;
  const pause = isOpen
    ? `at least ${without}; clients stopped before writes resumed`
    : `at most ${without}`;
  const undone = undoneWrites(run, starts).writes;
  const kept =
    undone === 0
      ? 'No acknowledged object lost'
      : `No object lost but by the recovery, which undid at least ${amount(undone, 'write')}`;
  return {
    violations: expected.flatMap((each) => whyWrong(each, stored) ?? []),
    gaps: [expected.length === 0 && 'No API server acknowledged a write that can be checked'],
    counts: {
      writes: acknowledged.length,
      unknown: writes.filter(({ outcome }) => outcome === 'unknown').length,
      objects: expected.length,
    },
    measurements: [
      pauses.length > 0 &&
        atLeastIf(
          isOpen,
          measurement(
            'kubernetes.write-gap',
            'Longest time without a write to Kubernetes',
            longestMs,
          ),
        ),
    ],
    held: `${kept}: ${expected.length} checked, ${pause}`,
  };
}

function whyWrong(expected: ExpectedObject, stored: Objects): Violation | undefined {
  const { name, kind, write } = expected;
  const revision = stored[name];
  const wrong = (problem: string): Violation => ({
    message: `${name} ${problem}: ${write.member} acknowledged ${past[write.verb]}`,
    moments: [{ t: write.returnedMs, member: write.member, text: `${name}: ${write.verb}` }],
  });
  if (kind === 'gone') return revision === undefined ? undefined : wrong('is there');
  if (revision === undefined) return wrong('is lost');
  if (revision === expected.revision) return undefined;
  if (!expected.isLast && revision > expected.revision) return undefined;
  return wrong(`has revision ${revision} instead of ${expected.revision}`);
}

const past = { create: 'its creation', update: 'its update', delete: 'its deletion' };
