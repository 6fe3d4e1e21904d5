import { describe, expect, test } from 'vitest';
import { DrillError, type ExitCode, exitCode } from '../../src/lib/errors.ts';
import { FaultNotVerified } from '../../src/cluster/fault.ts';
import { type TimelineEnd, outcomeOf } from '../../src/run/outcome.ts';
import type { Verdict } from '../../src/record/verdict.ts';

const verdict = (status: Verdict['status']): Verdict => {
  const judged = { assertion: 'durable', title: 't', summary: 's', counts: {}, measurements: [] };
  return status === 'violated'
    ? { status, ...judged, violations: [{ message: 'lost' }] }
    : { status, ...judged };
};
const held = verdict('held');
const done: TimelineEnd = { kind: 'done' };
const failed = (error: unknown): TimelineEnd => ({ kind: 'failed', error });

describe('outcomeOf', () => {
  test('is held if every check passed or was skipped', () => {
    const expected = { outcome: 'held', exitCode: 0, reasons: [] };
    expect(outcomeOf(done, [held], [])).toEqual(expected);
    expect(outcomeOf(done, [held, verdict('not-exercised')], [])).toEqual(expected);
  });

  test('is inconclusive if a check is, or if every check was skipped', () => {
    const inconclusive = { outcome: 'inconclusive', exitCode: 2 };
    const nothing = { ...inconclusive, reasons: ['No check had anything to judge'] };
    expect(outcomeOf(done, [], [])).toEqual(nothing);
    expect(outcomeOf(done, [verdict('not-exercised')], [])).toEqual(nothing);
    const unknown = { ...inconclusive, reasons: [] };
    expect(outcomeOf(done, [verdict('inconclusive')], [])).toEqual(unknown);
    expect(outcomeOf(done, [held, verdict('inconclusive')], [])).toEqual(unknown);
  });

  test('is violated if a check failed, without further reasons', () => {
    expect(outcomeOf(done, [verdict('violated')], [])).toEqual({
      outcome: 'violated',
      exitCode: 1,
      reasons: [],
    });
  });

  test('is inconclusive if the fault had no effect, even if every check passed', () => {
    const reason = 'no packet from m1 was dropped at m2 in 5 s';
    expect(outcomeOf(failed(new FaultNotVerified(reason)), [held], [])).toEqual({
      outcome: 'inconclusive',
      exitCode: 2,
      reasons: [`The fault could not be verified: ${reason}`],
    });
  });

  test.each<[ExitCode | undefined, string, number]>([
    [exitCode.violated, 'violated', 1],
    [exitCode.inconclusive, 'inconclusive', 2],
    [exitCode.couldNotRun, 'error', 3],
    [exitCode.notRemoved, 'unhealed', 4],
    [undefined, 'error', 3],
  ])('an error with code %s is %s', (code, outcome, exit) => {
    const error = code === undefined ? new TypeError('why') : new DrillError('why', code);
    expect(outcomeOf(failed(error), [held], [])).toEqual({
      outcome,
      exitCode: exit,
      reasons: ['why'],
    });
  });

  test('reports a thrown value that is not an error', () => {
    expect(outcomeOf(failed('thrown text'), [held], []).reasons).toEqual(['thrown text']);
  });

  test('reports both a failed revert and the error before it', async () => {
    const error: unknown = await violatedAndNotReverted().catch((thrown: unknown) => thrown);
    expect(outcomeOf(failed(error), [held], [])).toEqual({
      outcome: 'unhealed',
      exitCode: 4,
      reasons: ['Timed out after 5 s waiting for a leader', 'm1 is still cut off'],
    });
  });

  const ends: [number, TimelineEnd, readonly Verdict[], readonly string[]][] = [
    [4, done, [], ['could not heal']],
    [130, { kind: 'interrupted' }, [], []],
    [1, done, [verdict('violated')], []],
    [3, failed(new Error('broken')), [], []],
    [2, done, [verdict('inconclusive')], []],
  ];
  const pairs = ends.flatMap((graver, index) =>
    ends.slice(index + 1).map((other) => ({ graver, other, codes: [graver[0], other[0]] })),
  );
  test.each(pairs)('uses the more severe of two outcomes: $codes', ({ graver, other }) => {
    const timeline = graver[1].kind === 'done' ? other[1] : graver[1];
    const verdicts = [held, ...graver[2], ...other[2]];
    const outcome = outcomeOf(timeline, verdicts, [...graver[3], ...other[3]]);
    expect(outcome.exitCode).toBe(graver[0]);
  });

  test('says what the reasons alone would mean if a check found worse', () => {
    const late = failed(new DrillError('too late', exitCode.inconclusive));
    const both = { outcome: 'violated', exitCode: 1, reasons: ['too late'] };
    expect(outcomeOf(late, [verdict('violated')], [])).toEqual({
      ...both,
      apartFromChecks: 'inconclusive',
    });
    const unmet = failed(new DrillError('too late', exitCode.violated));
    expect(outcomeOf(unmet, [verdict('violated')], [])).toEqual(both);
  });

  test('lists every reason once', () => {
    const timeline = failed(new Error('engine gone'));
    expect(outcomeOf(timeline, [], ['engine gone', 'could not remove x']).reasons).toEqual([
      'engine gone',
      'could not remove x',
    ]);
  });
});

async function violatedAndNotReverted(): Promise<void> {
  await using _fault = {
    async [Symbol.asyncDispose]() {
      throw new DrillError('m1 is still cut off', exitCode.notRemoved);
    },
  };
  throw new DrillError('Timed out after 5 s waiting for a leader', exitCode.violated);
}
