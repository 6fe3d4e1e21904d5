import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { connectEngine } from '../docker/connect-engine.ts';
import { defaultEtcdVersion } from '../docker/images/etcd-versions.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { findResult } from '../alerts/find-result.ts';
import type { State } from '../alerts/finding.ts';
import { holdMs, lookbackMs } from '../alerts/hold.ts';
import { judgeRule } from '../alerts/judge-rule.ts';
import { type FileRule, readRules } from '../alerts/read-rules.ts';
import { type AlertTest, alertTests, testsFor } from '../alerts/tests.ts';
import { summaryOf } from '../alerts/summary.ts';
import { recordedTest } from '../alerts/recorded-test.ts';
import { timeLeftMs } from '../alerts/time-left.ts';
import { allSettled } from '../lib/all-settled.ts';
import { durationText, formatDuration } from '../lib/duration.ts';
import { DrillError, exitCode, gravestCode } from '../lib/errors.ts';
import { amount } from '../lib/format.ts';
import { defaultReporterFlags } from '../report/formats/create.ts';
import { runCell } from '../run/run-cell.ts';
import { alertsPlan } from './alerts-plan.ts';
import { command } from './command.ts';
import { flag } from './flag.ts';
import type { FlagTable, FlagValues } from './flags.ts';
import { interruptSignal } from './interrupt.ts';
import { prometheusFlags } from './run-flags.ts';
import { screen, warnings } from './screen.ts';
import { writableFolder } from './writable-folder.ts';

const alertsFlags = {
  file: flag.argument('FILE', 'A file with Prometheus alert rules', { required: true }),
  only: flag.list('NAME', 'Test only the alert with this name'),
  etcd: flag.text('VERSION', 'Choose the etcd version', {
    otherwise: `etcd ${defaultEtcdVersion}`,
  }),
  ...prometheusFlags,
  workers: flag.integer({ min: 1, max: 100 }, 'Run N clusters at a time', {
    otherwise: 'by cores',
  }),
  resume: flag.text('DIR', 'Continue the results in DIR with the tests that they lack'),
  output: flag.text('DIR', 'Write the results to a new folder in DIR', { otherwise: 'reports' }),
} as const satisfies FlagTable;

export default command({
  flags: alertsFlags,
  examples: {
    'alerts rules.yaml': 'Test that each rule fires under a fault, and stays quiet without one',
    'alerts rules.yaml --only EtcdNoLeader': 'Test one alert',
  },
  exitCodes: {
    0: 'Every rule passed',
    1: 'A rule failed',
    2: 'A rule passed only in part, or is inconclusive',
    4: 'A run could not remove a fault or container',
  },
  run: async (flags) => {
    const file = readRules(flags.file, flags.only);
    const rules = file.alerts;
    const tests = alertTests.filter((test) => rules.some((rule) => testsFor(rule).includes(test)));
    const folder =
      flags.resume === undefined
        ? writableFolder(
            join(resolve(flags.output ?? 'reports'), `alerts-${Date.now().toString(36)}`),
          )
        : resolve(flags.resume);
    const findAll = () =>
      Promise.all(
        tests.map((test) => findResult(folder, test, rules, flags.etcd, flags['clear-within'])),
      );
    const earlier = await findAll();
    const missing = tests.filter((_, index) => earlier[index] === undefined);
    // Each run checks that Prometheus loads the file. Without a run, check it here.
    if (missing.length === 0 && tests.length > 0)
      await alertsPlan(
        file,
        flags,
        await connectEngine({ env: process.env }),
        printSteps(process.stderr),
      );
    const codes = missing.length > 0 ? await runAll(missing, rules, flags, folder) : [];
    if (codes.includes(exitCode.interrupted)) return gravestCode(codes);
    const results = (await findAll()).flatMap((result) => result ?? []);
    const verdicts = rules.map((rule) => ({
      rule,
      ...judgeRule(
        rule,
        results.flatMap((result) => recordedTest(result, rule)),
      ),
    }));
    screen.write(summaryOf(verdicts));
    return gravestCode([...codes, ...verdicts.map(({ state }) => exitCodes[state])]);
  },
});

const exitCodes: Readonly<Record<State, number>> = {
  right: exitCode.held,
  wrong: exitCode.violated,
  part: exitCode.inconclusive,
  open: exitCode.inconclusive,
};

type TestFlags = Pick<
  FlagValues<typeof alertsFlags>,
  'file' | 'only' | 'etcd' | 'prometheus' | 'clear-within' | 'workers'
>;

/** Runs mostly wait. With more of them than processors, healthy clusters would look slow. */
const usualWorkers = Math.min(6, Math.max(2, availableParallelism()));

/** Returns the exit codes that do not depend on the rules: of an interruption, and of what was left behind. */
async function runAll(
  tests: readonly AlertTest[],
  rules: readonly FileRule[],
  flags: TestFlags,
  folder: string,
): Promise<number[]> {
  const { workers: atOnce = usualWorkers } = flags;
  // The longest first: one that starts last would run alone.
  const queue = tests
    .map((test) => ({ test, takesMs: expectedMs(test, rules) }))
    .toSorted((a, b) => b.takesMs - a.takesMs);
  const expectedEndsMs = new Map<AlertTest, number>();
  const timeLeft = (): string => {
    const runningMs = [...expectedEndsMs.values()].map((endMs) => endMs - performance.now());
    const leftMs = timeLeftMs([...runningMs, ...queue.map(({ takesMs }) => takesMs)], atOnce);
    return formatDuration(Math.max(1, Math.round(leftMs / 60_000)) * 60_000);
  };
  warnings.write(
    `${amount(rules.length, 'rule')}, ${amount(tests.length, 'run')}, ${atOnce} at a time: about ${timeLeft()}\n`,
  );
  const interrupt = interruptSignal();
  const failed = new AbortController();
  const stop = AbortSignal.any([interrupt, failed.signal]);
  const codes: number[] = [];
  const worker = async (): Promise<void> => {
    for (let next = queue.shift(); next && !stop.aborted; next = queue.shift()) {
      const { test, takesMs } = next;
      expectedEndsMs.set(test, performance.now() + takesMs);
      warnings.write(`  ${test.id}: drill run ${test.drill} …\n`);
      const words = wordsFor(test, rules, flags, join(folder, test.id));
      // A cluster that does not become steady on a busy machine gets a second chance.
      for (
        let tries = 0;
        tries < 2 && !(await findResult(folder, test, rules, flags.etcd, flags['clear-within']));
        tries++
      ) {
        const run = await runCell(words, process.env, stop);
        if (run.code === exitCode.notRemoved) {
          codes.push(run.code);
          warnings.write(run.output);
        }
        if (run.folder !== undefined || stop.aborted) continue;
        // It could not even start, and neither can the others.
        failed.abort();
        throw new DrillError(run.output.trim().replace(/^drill: /, ''));
      }
      expectedEndsMs.delete(test);
      if (stop.aborted) return;
      const finished = tests.length - queue.length - expectedEndsMs.size;
      const left = finished < tests.length ? `, about ${timeLeft()} left` : '';
      warnings.write(`  ${test.id}: finished (${finished} of ${tests.length}${left})\n`);
    }
  };
  await allSettled(Array.from({ length: atOnce }, worker));
  return interrupt.aborted ? [...codes, exitCode.interrupted] : codes;
}

/** The fault, everything around it, and the range of the rules that it moves, until they clear. */
function expectedMs(test: AlertTest, rules: readonly FileRule[]): number {
  const moved = test.moves ? rules.filter((rule) => testsFor(rule).includes(test)) : [];
  return holdMs(test, rules) + test.aroundMs + Math.max(0, ...moved.map(lookbackMs));
}

/** In minutes of waiting, a busy machine must not cause an election. */
const patient = ['heartbeatMs=250', 'electionMs=2500'];

function wordsFor(
  test: AlertTest,
  rules: readonly FileRule[],
  flags: TestFlags,
  output: string,
): string[] {
  const hold = holdMs(test, rules);
  const set = [...(test.set ?? []), ...(hold > 0 ? [`${test.lasts}=${durationText(hold)}`] : [])];
  const clear = flags['clear-within'];
  return [
    'run',
    test.drill,
    ...set.flatMap((each) => ['--set', each]),
    ...[...patient, ...(test.cluster ?? [])].flatMap((each) => ['--cluster', each]),
    ...(test.timers === undefined ? [] : ['--backup-timers', test.timers]),
    ...(flags.etcd === undefined ? [] : ['--etcd', flags.etcd]),
    ...(flags.prometheus === undefined ? [] : ['--prometheus', flags.prometheus]),
    ...(clear === undefined ? [] : ['--clear-within', `${clear}ms`]),
    // The tests are for three members, whatever `drill.config.ts` says.
    '--members',
    '3',
    ...defaultReporterFlags(process.env),
    '--alerts',
    flags.file,
    ...flags.only.flatMap((name) => ['--only-alert', name]),
    '--timeout',
    '24h',
    '--output',
    output,
  ];
}
