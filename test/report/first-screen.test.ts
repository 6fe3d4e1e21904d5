import { describe, expect, test } from 'vitest';
import type { Assertion } from '../../src/assertions/assertion.ts';
import { probeAvailable } from '../../src/assertions/probe-available.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { migrated } from '../../src/record/journal/migrate.ts';
import { type RecordedRun, recordedRun } from '../../src/record/journal/recorded-run.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import { stepSummary } from '../../src/report/formats/github.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import { attempts, downBetween, probedRun } from '../fixtures/probed-run.ts';
import { faultEvents, load, notOk, put, runOf } from '../fixtures/run-builder.ts';
import { shownOnTerminal } from '../fixtures/screen.ts';
import { heldVerdicts } from '../fixtures/verdicts.ts';

/** The run with its end. It is inconclusive if there is a reason. */
function ended(run: RecordedRun, verdicts: readonly Verdict[], ...reasons: string[]): RecordedRun {
  const outcome = reasons.length === 0 ? 'held' : 'inconclusive';
  const end: JournalEvent[] = [
    ...verdicts.map((verdict): JournalEvent => ({ type: 'verdict', t: 61_000, verdict })),
    { type: 'run.ended', t: 61_000, outcome, exitCode: reasons.length === 0 ? 0 : 2, reasons },
  ];
  return recordedRun(migrated([...run.events, ...end]), run.history);
}

const judged = (run: RecordedRun, check: Assertion) => ended(run, [check.judge(run)]);

describe('a probe without `maxGap`', () => {
  const run = probedRun(attempts('a', downBetween(12_000, 17_000)));
  const verdict = probeAvailable({ probe: 'db' }).judge(run);

  test.for([
    ['a new run', verdict],
    ['a stored run, in which it passed', { ...verdict, status: 'held' }],
  ] as const)('is measured, without a tick, in %s', ([, stored]) => {
    const done = ended(run, [stored]);
    expect(shownOnTerminal(done)).toContain('  – db: down for 5.01 s (no limit)');
    expect(renderReport(done)).toContain('–</span> measured');
    expect(reportModel(done).keyFigures[0]).toMatchObject({ label: 'db: longest outage' });
  });
});

describe('a run that could not inject its fault', () => {
  test.for([
    ['began to inject it', faultEvents().slice(0, 1)],
    ['failed to prepare it', []],
  ] as const)('has no tick if it %s', ([, fault]) => {
    const events = [...load({ endMs: 30_000 }), ...fault];
    const run = ended(runOf({ events }), heldVerdicts, 'iptables failed');
    const model = reportModel(run);
    expect(model.headline).not.toContain('lost');
    expect(model.keyFigures.filter(({ bound }) => bound !== undefined)).toEqual([]);
    expect(shownOnTerminal(run)).not.toMatch(/✓/);
    expect(renderReport(run)).not.toMatch(/✓ limit|✓<.span> passed/);
    expect(stepSummary(model)).not.toContain('| passed |');
  });

  test('differs from one that broke off after its fault', () => {
    const events = [...load({ endMs: 30_000 }), ...faultEvents()];
    const run = ended(runOf({ events }), heldVerdicts, 'Docker was too slow');
    expect(reportModel(run).headline).toMatch(/no acknowledged write was lost/i);
  });
});

describe('writes that stall before the fault at 40 s', () => {
  function stalled(fromMs: number, toMs: number) {
    const operations = Array.from({ length: 500 }, (_, nth) => 9000 + 100 * nth).map((at) =>
      at > fromMs && at < toMs
        ? notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at, member: 'm2' })
        : put('k', at, { at, member: 'm2' }),
    );
    const fault = faultEvents({ injectedMs: 40_050, healingMs: 50_000 });
    const run = runOf({ events: [...load({ endMs: 59_000 }), ...fault], operations });
    return reportModel(judged(run, recoversWithin('5s')));
  }

  test('are not told as its effect', () => {
    const { headline, keyFigures } = stalled(10_000, 35_000);
    expect(headline).toContain('Writes stopped for at most 100 ms.');
    expect(headline).toContain('Before the fault, writes stopped for 25 s.');
    expect(keyFigures.filter(({ unit, value }) => unit === 'ms' && value > 20_000)).toEqual([]);
  });

  test('count from the fault on if they are still stalled then', () => {
    const { headline, verdicts } = stalled(15_000, 42_000);
    expect(headline).toContain('Writes stopped for at most 2 s.');
    expect(headline).toContain('writes stopped for 25 s.');
    expect(verdicts[0]?.status).toBe('held');
  });
});
