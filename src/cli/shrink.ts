import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { timesWithin } from '../chaos/draw.ts';
import { failedRun } from '../chaos/failed-run.ts';
import { endsOf, smaller } from '../chaos/reduce.ts';
import { type Found, scenarioFile } from '../chaos/scenario-file.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError, exitCode, gravestCode } from '../lib/errors.ts';
import { fromHere } from '../lib/from-here.ts';
import { listed } from '../lib/listed.ts';
import { readRun } from '../record/journal/read.ts';
import type { Sequence } from '../record/sequence.ts';
import { amount } from '../lib/format.ts';
import type { RunJson } from '../report/formats/run-json.ts';
import { readResult } from '../report/matrix/results.ts';
import { runCell } from '../run/run-cell.ts';
import { command } from './command.ts';
import { flag } from './flag.ts';
import { interruptSignal } from './interrupt.ts';
import { runFlags } from './run-flags.ts';
import { runName } from './run-name.ts';
import { print, warnings } from './screen.ts';
import { writableFolder } from './writable-folder.ts';

export default command({
  flags: {
    run: flag.argument('DIR', 'Folder of a failed run of `chaos`', { required: true }),
    check: flag.text('NAME', 'Look only for failures of this check'),
    workers: flag.integer({ min: 1, max: 100 }, 'Run N clusters at a time; one with `--subnet`', {
      default: '2',
    }),
    publish: runFlags.publish,
    subnet: runFlags.subnet,
    output: flag.text('DIR', 'Write the results to a new folder in DIR', { default: 'reports' }),
  },
  examples: {
    'shrink reports/chaos-20261220-230512-1a2b': 'Find the few actions that make etcd fail',
  },
  notes: [
    'Each smaller sequence is repeated until it fails, or until it would most likely have failed.',
  ],
  exitCodes: {
    0: 'The smallest sequence was written',
    2: 'The run could not be reproduced',
    3: 'The run has no sequence, or did not fail',
    4: 'A replay could not remove a fault or container',
    130: 'Interrupted; the smallest sequence so far was written',
  },
  run: async ({ run: path, check, workers, publish, subnet, output }) => {
    const { begun, ...recorded } = failedRun(await readRun(resolve(path)), check);
    // The run may be from another machine, so its own network flags do not count.
    const network = [
      ...(publish ? ['--publish', publish] : []),
      ...(subnet ? ['--subnet', subnet] : []),
    ];
    const failed = { ...recorded, flags: [...recorded.flags, ...network] };
    const folder = join(writableFolder(resolve(output)), runName('shrink'));
    mkdirSync(folder);
    const interrupt = interruptSignal();
    const told = new Set<string>();
    const codes: number[] = [];
    // Replays print nothing themselves.
    const onEnd = ({ outcome, reasons }: RunJson): void => {
      if (outcome === 'unhealed') codes.push(exitCode.notRemoved);
      else if (outcome !== 'error') return;
      for (const reason of reasons.filter((each) => !told.has(each))) {
        told.add(reason);
        warnings.write(`drill: Warning: ${reason}\n`);
      }
    };
    const replay = async (sequence: Sequence, runs: number, enough = 1): Promise<Found> => {
      const wanted = { ...failed, sequence, times: timesWithin(replayMs, sequence) };
      const result = await replayUntilFailed(wanted, {
        runs,
        enough,
        workers: subnet ? 1 : workers,
        folder,
        interrupt,
        onEnd,
      });
      report(result);
      return result;
    };

    const file = join(folder, 'shrunk.mts');
    /** Whatever happens later, the smallest sequence so far is there. */
    const keep = (found: Found): Found => {
      writeFileSync(file, scenarioFile(found));
      return found;
    };
    let best: Found | undefined;
    let runs = 0;
    for (const sequence of endsOf(begun)) {
      const result = await replay(sequence, sequence.length < begun.length ? endRuns : allRuns);
      runs += result.runs;
      if (result.failures > 0) best = keep(result);
      if (best || interrupt.aborted) break;
    }
    if (best === undefined) {
      const found =
        runs === 0 ? 'No replay had a verdict' : `Not reproduced in ${amount(runs, 'run')}`;
      print(`${found}. The sequence is in ${fromHere(folder)}.`);
      return gravestCode([
        ...codes,
        interrupt.aborted ? exitCode.interrupted : exitCode.inconclusive,
      ]);
    }
    const tried = new Set([JSON.stringify(best.sequence)]);
    for (let found: Found | undefined = best; found && !interrupt.aborted;) {
      found = undefined;
      for (const sequence of smaller(best.sequence)) {
        const key = JSON.stringify(sequence);
        if (tried.has(key) || interrupt.aborted) continue;
        tried.add(key);
        const result = await replay(sequence, runsFor(best));
        if (result.failures === 0) continue;
        best = found = keep(result);
        break;
      }
    }
    const { checks } = keep(withLast(best, await replay(best.sequence, lastRuns, lastRuns)));
    for (const name of failed.checks.filter((each) => !checks.includes(each)))
      print(`\`${name}\` did not fail with this sequence. Run again with \`--check ${name}\`.`);
    print(
      `\nRun it again:  drill run ${quoted(fromHere(file))} ${best.flags.map(quoted).join(' ')}`,
    );
    return gravestCode([...codes, interrupt.aborted ? exitCode.interrupted : exitCode.held]);
  },
});

/** Short sequences are repeated within a replay, because it takes time to start a cluster. */
const replayMs = 30_000;
/** For what happened last before the failure, and for everything. */
const endRuns = 4;
const allRuns = 10;
const mostRuns = 12;
const lastRuns = 5;
/** Inconclusive replays of one sequence, besides one for each that counts. */
const mostUnclear = 10;
/** Accepted risk of discarding a sequence that still fails at the same rate. */
const missed = 0.1;

/** How many runs without a failure show that a sequence fails less often than `best`. */
function runsFor({ runs, failures }: Found): number {
  const share = (failures + 1) / (runs + 2);
  return Math.min(mostRuns, Math.ceil(Math.log(missed) / Math.log(1 - share)));
}

/**
 * How often the smallest sequence fails. So far it was repeated only until it failed, so the last runs say more, unless
 * none of them failed: then the earlier failures are all that is known.
 */
export const withLast = (best: Found, last: Found): Found =>
  last.failures > 0
    ? { ...last, checks: [...new Set([...best.checks, ...last.checks])] }
    : { ...best, runs: best.runs + last.runs };

interface Replays {
  readonly runs: number;
  /** Stops after this number of failures. */
  readonly enough: number;
  readonly workers: number;
  readonly folder: string;
  readonly interrupt: AbortSignal;
  readonly onEnd: (replay: RunJson) => void;
}

/** Repeats a sequence until one of the same checks has failed `enough` times, at most `runs` times. */
async function replayUntilFailed(wanted: Found, replays: Replays): Promise<Found> {
  const { folder, interrupt } = replays;
  const file = join(folder, `${runName('try')}.mts`);
  writeFileSync(file, scenarioFile({ ...wanted, runs: 0, failures: 0 }));
  const words = ['run', file, ...wanted.flags, '--output', folder, '--reporter', 'json'];
  const seen = new Set<string>();
  const once = async (): Promise<boolean | undefined> => {
    const { folder: place, output: printed } = await runCell(words, process.env, interrupt);
    const result = place === undefined ? undefined : await readResult(place);
    if (result === undefined && !interrupt.aborted)
      throw new DrillError(`A replay did not start:\n${printed}`);
    if (result) replays.onEnd(result.json);
    for (const name of failedAmong(result?.json.verdicts ?? [], wanted.checks)) seen.add(name);
    return result && hasFailed(result.json, wanted.checks);
  };
  const counts = await countFailures(once, replays);
  return { ...wanted, ...counts, checks: wanted.checks.filter((name) => seen.has(name)) };
}

export const failedAmong = (verdicts: RunJson['verdicts'], checks: readonly string[]): string[] =>
  checks.filter((name) =>
    verdicts.some(({ assertion, status }) => assertion === name && status === 'violated'),
  );

/** Gives up on a sequence whose replays are mostly inconclusive: its actions may depend on those that were left out. */
export async function countFailures(
  once: () => Promise<boolean | undefined>,
  { runs, enough, workers, interrupt }: Omit<Replays, 'folder' | 'onEnd'>,
): Promise<Pick<Found, 'runs' | 'failures'>> {
  const ends: boolean[] = [];
  let unclear = 0;
  const failures = () => ends.filter(Boolean).length;
  const isOpen = () => ends.length < runs && failures() < enough && !interrupt.aborted;
  while (isOpen() && unclear <= runs + mostUnclear) {
    const found = await Promise.all(
      Array.from({ length: Math.min(workers, runs - ends.length) }, once),
    );
    ends.push(...found.filter((end) => end !== undefined));
    unclear += found.filter((end) => end === undefined).length;
  }
  if (isOpen())
    print(
      `${unclear} replays were inconclusive. If the machine is overloaded, use fewer \`--workers\`.`,
    );
  return { runs: ends.length, failures: failures() };
}

/** Whether one of the same checks failed; undefined if the run cannot tell. */
export function hasFailed(
  { outcome, reasons, verdicts }: Pick<RunJson, 'outcome' | 'reasons' | 'verdicts'>,
  checks: readonly string[],
): boolean | undefined {
  const wanted = verdicts.filter(({ assertion }) => checks.includes(assertion));
  if (outcome === 'held' && wanted.length === 0)
    throw new DrillError(
      `Replays have only the checks and the load of \`chaos\`, so they cannot fail ${listed(checks)}. Shorten the sequence in your scenario by hand.`,
    );
  const failed = failedAmong(verdicts, checks).length > 0;
  // Another check may have failed.
  if (!failed && wanted.some(({ status }) => status === 'inconclusive')) return undefined;
  // Actions that are not possible in this sequence break nothing.
  const isIdle =
    outcome === 'inconclusive' &&
    reasons.length === 0 &&
    verdicts.every(
      ({ assertion, status }) => status !== 'inconclusive' || assertion === 'triggered',
    );
  return failed || isIdle || outcome === 'held' || outcome === 'violated' ? failed : undefined;
}

const report = ({ sequence, runs, failures }: Found): void =>
  print(
    `${sequence.length === 0 ? 'The load alone' : amount(sequence.length, 'action')}: ${failures} of ${runs} runs failed`,
  );
