import { describe, expect, test } from 'vitest';
import type { RecordedRun } from '../../src/record/journal/recorded-run.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import { runJsonOf } from '../../src/report/formats/run-json.ts';
import { layoutOf } from '../../src/report/formats/terminal/layout.ts';
import { closing } from '../../src/report/formats/terminal/closing.ts';
import { partitionRun } from '../fixtures/recorded-run.ts';
import { recoveryEvents } from '../fixtures/recovery-events.ts';

const restore = (title: string, failure?: { readonly error: string; readonly exitCode: number }) =>
  recoveryEvents(
    title,
    7000,
    [
      ['stop', 7200, 7300],
      ['restore', 7300, 8100],
      ['elect', 8100, 9300],
      ['first write', 9300, 9310],
    ],
    failure,
  );

function withEvents(...added: readonly ReturnType<typeof recoveryEvents>[]): RecordedRun {
  const run = partitionRun();
  const events = [...run.events, ...added.flat()].toSorted((a, b) => a.t - b.t);
  return { ...run, events };
}
const layout = layoutOf({ write: () => undefined }, {});

test('the headline names a phase by its id, and the page by its title', () => {
  const title = 'Start m1, m2 and m3, from revision 5';
  const events = recoveryEvents('Outage', 7000, [[title, 7000, 8000]]).map((event) =>
    'step' in event && event.step === title ? { ...event, id: 'start' } : event,
  );
  const { headline, recoveries } = reportModel(withEvents(events));
  expect(headline).toContain('(start 1 s');
  expect(recoveries[0]?.phases[0]?.name).toBe(title);
});

describe('a recovery', () => {
  const run = withEvents(restore('restore the backup'));

  test('is in the headline, with its longest phases', () => {
    expect(reportModel(run).headline).toContain(
      'service without m1 was back after 2.31 s (elect 1.2 s, restore 800 ms, until it began 200 ms)',
    );
  });

  test('is at the end of the terminal output, with its phases', () => {
    expect(closing(reportModel(run), layout)).toContain(
      '  RTO by phase                   2.31 s to restore the backup: until it began 200 ms, stop 100 ms, restore 800 ms, elect 1.2 s, first write 10 ms',
    );
  });

  test('is in `run.json`', () => {
    expect(runJsonOf(reportModel(run)).recoveries).toMatchObject([
      {
        title: 'restore the backup',
        sinceMs: 7000,
        startMs: 7200,
        endMs: 9310,
        outcome: 'done',
        phases: [{ name: 'stop' }, { name: 'restore' }, { name: 'elect' }, { name: 'first write' }],
      },
    ]);
  });

  test('has a section on the page, with a bar per phase', () => {
    const page = renderReport(run);
    expect(page).toContain('<h2>Recovery</h2>');
    expect(page).toMatch(
      /✓ service restored<\/span> 2\.31 s\s+after the outage began at\s+7\.000 s/,
    );
    expect(page).toMatch(/<th scope="row">restore<\/th>\s*<td>800 ms<\/td>/);
    expect(page).toMatch(/x="12\.99%"\s+width="34\.63%"/);
  });

  test('that failed is reported as failed, not as full service', () => {
    const failed = withEvents(
      restore('restore the backup', { error: 'no leader came', exitCode: 1 }),
    );
    expect(reportModel(failed).headline).not.toContain('full service');
    expect(renderReport(failed)).toContain('✗ failed');
    expect(closing(reportModel(failed), layout).join()).not.toContain('RTO by phase');
  });

  test('that was interrupted is not reported as failed', () => {
    const page = renderReport(withEvents(restore('restore', { error: 'aborted', exitCode: 130 })));
    expect(page).toContain('? drill did not finish it');
    expect(page).not.toContain('✗ failed');
  });
});

test('names each recovery if there are several', () => {
  const later = recoveryEvents('restore', 10_000, [['restore', 10_000, 11_000]]);
  const { headline } = reportModel(withEvents(restore('force'), later));
  expect(headline).toContain('service without m1 was back after 2.31 s with “force” (');
  expect(headline).toContain('service without m1 was back after 1 s with “restore” (restore 1 s)');
});

test('omits the section without a recovery', () => {
  expect(renderReport(partitionRun())).not.toContain('<h2>Recovery</h2>');
});

test('is full service only if no member is cut off any more', () => {
  const healed = recoveryEvents('restore', 29_000, [['restore', 29_000, 30_000]]);
  expect(reportModel(withEvents(healed)).headline).toContain('full service was back after 1 s');
});
