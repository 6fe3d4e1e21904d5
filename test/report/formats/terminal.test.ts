import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import type { RecordedRun } from '../../../src/record/journal/recorded-run.ts';
import { terminalReporter } from '../../../src/report/formats/terminal.ts';
import { usageLines } from '../../../src/report/formats/terminal/kept-cluster.ts';
import { hostileRun } from '../../fixtures/hostile-run.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';
import { membership } from '../../fixtures/run-builder.ts';
import { recordingScreen, shownOnTerminal as shown } from '../../fixtures/screen.ts';
import { heldVerdicts, inconclusiveVerdict, violatedVerdict } from '../../fixtures/verdicts.ts';

const quick = { operationsPerSecond: 20 } as const;

/** The run with its last checks as general ones, which are summarised. */
function withGeneralChecks(run: RecordedRun, names = ['durable', 'stale-reads']): RecordedRun {
  const assertions = names.map((name) => ({
    name,
    options: {},
    general: true as const,
  }));
  const events = run.events.map((event): JournalEvent =>
    event.type === 'run.started' ? { ...event, assertions } : event,
  );
  return { ...run, events };
}

describe('a run that passed', () => {
  test('does not tick general checks that were all skipped', () => {
    const text = shown(withGeneralChecks(partitionRun(), ['stale-reads']));
    expect(text).toContain("  – etcd's guarantees: 0 checks passed, 1 skipped");
  });

  test('shows steps, checks with their figures, and the result on one screen', () => {
    expect(shown(withGeneralChecks(partitionRun()))).toBe(
      `partition · 3 members · etcd 3.7.3 · seed 42

  ✓ Start cluster                                                 1.38 s
  ✓ Steady state                                                  4.99 s
  ✓ Isolate m1                                                    10.1 s
  ✓ Recover                                                          5 s

  ✓ m3 became leader at term 3, 1.2 s after the cut; the bound is 3.0 s.
  ✓ Writes were acknowledged again 1.26 s after the last one before the cut; the bound is 10 s.
  ✓ etcd's guarantees: 1 check passed, 1 skipped

PASSED  m1 (leader) was cut off from m2 and m3 for 10 s. m3 took over as leader in 1.2 s, writes stopped for at most 1.26 s and no acknowledged write was lost. 3 checks passed and 1 was skipped.
`,
    );
  });

  test('shows everything with `--verbose`', () => {
    const text = shown(withGeneralChecks(partitionRun()), { verbose: true });
    for (const line of [
      'Cut the leader off from the majority; the rest must elect, serve and lose nothing.',
      '      1.26 s  A majority reports m1 as leader',
      '      6.39 s  Injecting fault: cut m1 off from m2, m3 (peer traffic)',
      '      6.49 s  Fault verified: m1 → m2: 0 of 3 probes to port 2380 arrived; 14 packets dropped by the rule (and 1 more)',
      '      7.41 s  No majority reports a leader',
      '      16.5 s  Fault reverted: rules equal the snapshot taken before (and 1 more)',
      '  ✓ No acknowledged write is lost: All 4,812 acknowledged writes are present at their revisions.',
      '  – The isolated leader serves no linearizable read: No linearizable read was sent to m1 after it stepped down.',
      '  Time to elect                  1.2 s (limit 3 s)',
      '  Operations                     9,722 ok, 2,001 unknown, 349 failed',
      '  Errors                         2,350, most often 2,001 × “etcdserver: request timed out”',
      '  Run again                      drill run partition --members 3 --etcd go:3.7.3 --seed 42',
    ])
      expect(text).toContain(`${line}\n`);
  });
});

describe('a failed run', () => {
  test('shows what failed and why, then how to run it again, then what passed', () => {
    const verdicts = [...heldVerdicts.slice(0, 1), violatedVerdict];
    const text = shown(partitionRun({ ...quick, verdicts }));
    expect(text.slice(text.indexOf('FAILED'))).toBe(`FAILED  1 of 2 checks failed

  ✗ No acknowledged write is lost
    2 of 4,812 acknowledged writes are missing at the end.
    The put of key-17 = v512 was acknowledged at revision 301 and is not in the final state. (and 1 more like this)

Run again  drill run partition --members 3 --etcd go:3.7.3 --seed 42

  ✓ m3 became leader at term 3, 1.2 s after the cut; the bound is 3.0 s.
`);
  });

  test('begins with what ended an inconclusive run, not with the checks that lack evidence', () => {
    const run = partitionRun({ ...quick, verdicts: [inconclusiveVerdict] });
    const reasons = ['The cluster did not become steady'];
    const events = run.events.map((event) =>
      event.type === 'run.ended' ? { ...event, reasons } : event,
    );
    expect(shown({ ...run, events })).toContain(
      'INCONCLUSIVE  The cluster did not become steady\n',
    );
  });

  test('shows why a check was inconclusive', () => {
    const text = shown(partitionRun({ ...quick, verdicts: [inconclusiveVerdict] }));
    expect(text).toContain(`INCONCLUSIVE  1 of 1 checks is inconclusive

  ? A new leader is elected in time
    The partition did not bite: m1 still reached m2.
`);
  });

  test('prints a correction if its containers could not be removed', () => {
    const { screen, text } = recordingScreen();
    const reporter = terminalReporter({ screen, environment: {} });
    const run = partitionRun(quick);
    const reasons = ['Could not remove the containers of r1: in use'];
    const ended = { type: 'run.ended', t: 99_000, outcome: 'unhealed', exitCode: 4 } as const;
    void reporter.onEnd?.(run, '/nowhere');
    void reporter.onCorrected?.(
      { ...run, events: [...run.events, { ...ended, reasons }] },
      '/nowhere',
    );
    reporter.onDone?.();
    expect(text()).toMatch(
      /\n\nCLEANUP FAILED {2}Could not remove the containers of r1: in use\n$/,
    );
  });
});

test('the connection details of a kept cluster come last', () => {
  const run = partitionRun(quick);
  const kept: JournalEvent = {
    type: 'observation',
    t: 2000,
    name: 'kept',
    data: { endpoints: ['127.0.0.1:1', '127.0.0.1:2'] },
  };
  const text = shown({ ...run, events: [...run.events, kept] });
  expect(text.slice(text.indexOf('The cluster'))).toBe(`The cluster is still running.
  Connect   etcdctl --endpoints 127.0.0.1:1,127.0.0.1:2
  Break     drill fault inject partition --on 2026-01-14T09-30-00-partition
            drill fault list   # all faults
  Remove    drill down 2026-01-14T09-30-00-partition
`);
});

test('the key of a kept cluster is copied to a private folder outside the project', () => {
  expect(usageLines('r1', ['127.0.0.1:1'], 'drill', { tls: true }).slice(0, 2)).toEqual([
    '  Connect   access=$(mktemp -d) && docker cp drill-r1-m1:/access/. "$access"',
    '            etcdctl --cacert "$access/ca.pem" --cert "$access/root.pem" --key "$access/root-key.pem" --endpoints https://127.0.0.1:1',
  ]);
});

test('lists each membership change with `--verbose`', () => {
  const run = partitionRun(quick);
  const standings = ['learner', 'voter', 'out'] as const;
  const changes = standings.map((standing, nth) => membership('m4', standing, 12_000 + nth));
  expect(shown({ ...run, events: [...run.events, ...changes] }, { verbose: true })).toContain(
    '        12 s  m4 is a learner\n' +
      '        12 s  m4 is a voting member\n' +
      '        12 s  m4 was removed from the cluster\n',
  );
});

test('escapes control characters in text from the cluster', () => {
  const run = hostileRun(partitionRun({ ...quick, verdicts: [violatedVerdict] }));
  // oxlint-disable-next-line no-control-regex -- the escape that must not come through
  expect(shown(run, { verbose: true })).not.toMatch(/[\u0000\u001B\u202E]/);
});

describe('on a terminal', () => {
  const run = partitionRun(quick);
  const environment = { NO_COLOR: '1' };

  test('shows the running step and its time on the last line', () => {
    const text = shown(run, { isTTY: true, columns: 80, environment });
    expect(text).toContain('  ▸ isolate m1 3.6 s');
    expect(text).toContain(`\r\u001B[K  ✓ Isolate m1${' '.repeat(52)}10.1 s\n`);
  });

  test('wraps lines between words', () => {
    const text = shown(run, { isTTY: true, columns: 60, environment });
    expect(text).toContain(`
  ✓ Writes were acknowledged again 1.26 s after the last one
    before the cut; the bound is 10 s.
`);
    expect(text.split('\n').filter((line) => !line.includes('\r') && line.length > 60)).toEqual([]);
  });

  test('shows the longest gap of an application', () => {
    const data = { answered: 67, failed: 0, longestGapStartMs: 6471.3, longestGapMs: 7478.4 };
    const felt = { type: 'observation', t: 20_000, name: 'application' } as const;
    const events: JournalEvent[] = [...run.events, { ...felt, data: { ...data, errors: [] } }];
    expect(shown({ ...run, events }, { verbose: true })).toContain(
      '  Application (stock etcd3)      no answer for 7.48 s, starting at 6.471 s\n',
    );
  });

  test('the running step never wraps', () => {
    const text = shown(run, { isTTY: true, columns: 12, environment });
    const status = text.split('\n').flatMap((line) => line.split('\r\u001B[K'));
    expect(status.filter((line) => line.startsWith('  ▸')).every((line) => line.length < 12)).toBe(
      true,
    );
  });

  test('uses colours unless NO_COLOR is set, and in a pipe with FORCE_COLOR', () => {
    const coloured = '\u001B[32m✓\u001B[39m Recover';
    const forced = { environment: { FORCE_COLOR: '1' } };
    expect(shown(run, { isTTY: true })).toContain(coloured);
    expect(shown(run, { isTTY: true, environment })).not.toContain('\u001B[32m');
    expect(shown(run, forced)).toContain(coloured);
    expect(stripVTControlCharacters(shown(run, forced))).toBe(shown(run));
  });
});

test('a step that was skipped gets no tick, and says why', () => {
  const step = 'Transfer leadership to m1';
  const run = partitionRun(quick);
  const twice = [['it leads'], []].flatMap((reasons): JournalEvent[] => [
    { type: 'step.started', t: 0, step, id: 'action' },
    ...reasons.map((reason): JournalEvent => ({
      type: 'observation',
      t: 0,
      name: 'skipped',
      data: { action: step, reason },
    })),
    { type: 'step.ended', t: 0, step, id: 'action', outcome: 'done' },
  ]);
  expect(shown({ ...run, events: run.events.toSpliced(1, 0, ...twice) })).toMatch(
    /– Transfer leadership to m1 .*\n +skipped: it leads\n +✓ Transfer leadership to m1/,
  );
});
