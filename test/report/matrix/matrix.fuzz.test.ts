import { expect, test } from 'vitest';
import { matrixOf } from '../../../src/report/matrix/matrix.ts';
import type { RunResult } from '../../../src/report/matrix/results.ts';
import { outcomeOf, type TimelineEnd } from '../../../src/run/outcome.ts';
import { type Random, seeded } from '../../checker/support/random.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';

const cases = Number(process.env['DRILL_FUZZ'] ?? 3000);

const cells = ['kill members=3 etcd=3.7.3', 'pause members=5 etcd=3.6.16'];
const bug = { check: 'elects', versions: '*', reason: 'known', expires: '2099-01-01' };
const accepted = [{ ...bug, intermittent: true }];
const mostSevereFirst = [4, 1, 3, 2, 0];

/** What a run means by the words of the manual: its exit code, if the accepted bug does not count. */
interface Truth {
  readonly code: number;
  readonly isUnfinished: boolean;
  readonly job: string;
  readonly seed: string;
}

test(`the exit code follows from the verdicts of ${cases} merged results`, () => {
  const told = new Map<number, number>();
  for (let seed = 1; seed <= cases; seed += 1) {
    const random = seeded(seed);
    const results = Array.from({ length: random.below(6) }, () => randomRun(random));
    const planned = new Map([[cells[0]!, new Set(random.pick([[1], [1], [1, 2]]))]]);
    const { exitCode } = matrixOf({
      planned,
      runs: results.map(({ run }) => run),
      accepted,
      isWhole: true,
    });
    const truths = results.map(({ truth }) => truth);
    const counted = truths.filter(
      (truth, nth) => !truths.slice(nth + 1).some((later) => replaces(later, truth)),
    );
    const isMissing = [...planned].some(([cell, seeds]) =>
      [...seeds].some((each) => truths.every((truth) => truth.seed !== `${cell} ${each}`)),
    );
    const codes = [...counted.map(({ code }) => code), isMissing ? 3 : 0];
    const expected = mostSevereFirst.find((code) => codes.includes(code));
    expect(exitCode, `seed ${seed}: ${JSON.stringify(truths)}`).toBe(expected);
    told.set(exitCode, (told.get(exitCode) ?? 0) + 1);
  }
  expect([...told.keys()].toSorted((one, other) => one - other)).toEqual([0, 1, 2, 3, 4]);
});

/** A failure always counts. What was inconclusive is repeated by the same job, what did not end by any. */
const replaces = (later: Truth, { code, job, seed }: Truth): boolean =>
  later.seed === seed && !later.isUnfinished && (code === 3 || (code === 2 && later.job === job));

function randomRun(random: Random): { readonly run: RunResult; readonly truth: Truth } {
  const cell = random.pick([...cells, cells[0]!, cells[0]!]);
  const seed = random.pick([1, 1, 2]);
  const job = random.pick(['/a', '/b']);
  const status = () => random.pick(['held', 'held', 'held', 'violated', 'inconclusive'] as const);
  const verdicts = [verdictOf('durable', status()), verdictOf('elects', status())];
  const end = random.pick<TimelineEnd['kind'] | 'unhealed'>([
    'done',
    'done',
    'done',
    'done',
    'interrupted',
    'failed',
    'unhealed',
  ]);
  const timeline: TimelineEnd =
    end === 'failed'
      ? { kind: end, error: new Error('no engine') }
      : { kind: end === 'unhealed' ? 'done' : end };
  const outcome = outcomeOf(timeline, verdicts, end === 'unhealed' ? ['m1 is still cut off'] : []);
  const { folder, json } = resultOf(cell, { ...outcome, seed, verdicts, durationMs: 1000 });
  const [durable, elects] = verdicts.map((verdict) => verdict.status);
  const isUnknown = durable === 'inconclusive' || elects === 'inconclusive';
  const isUnfinished = end === 'interrupted' || (end === 'failed' && outcome.outcome === 'error');
  // An accepted bug does not explain why the drill could not go on.
  const isStopped = isUnfinished || end === 'failed';
  const found = durable === 'violated' ? 1 : isStopped ? 3 : isUnknown ? 2 : 0;
  const code = end === 'unhealed' ? 4 : found;
  return {
    run: { cell, json, folder: `${job}${folder}` },
    truth: { code, isUnfinished, job, seed: `${cell} ${seed}` },
  };
}
