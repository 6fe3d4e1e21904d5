import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  asJson,
  type JournalEvent,
  type JournalEventOf,
  journalSchema,
} from '../record/journal/events.ts';
import { emptyHistory } from '../record/journal/read.ts';
import { recordedRun } from '../record/journal/recorded-run.ts';
import { openJournal } from '../record/journal/write.ts';
import { createReporters, defaultReporters, reporterNames } from '../report/formats/create.ts';
import { type DrillConfig, loadConfig } from '../run/config.ts';
import { outcomeOf } from '../run/outcome.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { drillVersion } from '../lib/version.ts';
import { commandLine } from './command-line.ts';
import { type RunFlags, runFlags } from './run-flags.ts';
import { runName } from '../run/run-name.ts';
import { settleRun } from './settle-run.ts';
import { writableFolder } from './writable-folder.ts';
import { screen, warnings } from './screen.ts';

/** Errors that some run has in its report. */
export const reported = new Set<unknown>();

/** Writes the reports of a `drill run` that ended before its journal began. */
export async function reportFailure(flags: RunFlags, error: unknown): Promise<void> {
  reported.add(error);
  // What fails here again is the error to report, so that less is known of the run.
  const config = await loadConfig(process.cwd()).catch((): DrillConfig => ({}));
  const reporter = flags.reporter.length > 0 ? flags.reporter : config.reporters;
  if (wanted(reporter).length === 0) return;
  const { cells = [] } = (await settleRun(flags, config).catch(() => undefined)) ?? {};
  const [found] = cells.length === 1 ? cells : [];
  const versions = found?.etcd.map((version) => version ?? 'newest') ?? flags.etcd;
  const unstarted = {
    drill: found?.cell.drill ?? (flags.drills.join(' ') || 'run'),
    command: commandLine('run', runFlags, flags),
    etcd: versions.join(', ') || undefined,
    output: flags.output ?? config.output,
    reporter,
    known: {
      seed: flags.seed ?? config.seed ?? 0,
      ...(found && {
        cell: found.id,
        summary: found.cell.scenario.definition.summary,
        parameters: { ...found.cell.parameters },
        spec: asJson(found.spec),
        notices: [...found.notices],
      }),
    },
  };
  await reportUnstarted(unstarted, error);
}

/** A run that ended before its journal began. */
interface Unstarted {
  readonly drill: string;
  readonly command: string;
  readonly etcd?: string | undefined;
  readonly output?: string | undefined;
  readonly reporter?: readonly string[] | undefined;
  readonly known?: Partial<JournalEventOf<'run.started'>>;
}

/**
 * Many pipelines read only reports. People at a terminal read the message, so there reports must be asked for.
 */
export async function reportUnstarted(run: Unstarted, error: unknown): Promise<void> {
  const names = wanted(run.reporter);
  if (names.length === 0) return;
  const name = runName(run.drill);
  const isInterrupted = error instanceof DrillError && error.code === exitCode.interrupted;
  const end = { kind: isInterrupted ? 'interrupted' : 'failed', error } as const;
  const events: JournalEvent[] = [
    startEvent(name, run),
    { type: 'run.ended', t: 0, ...outcomeOf(end, [], []) },
  ];
  const output = resolve(run.output ?? runFlags.output.otherwise);
  const folder = join(output, name);
  try {
    mkdirSync(join(writableFolder(output), name));
    const journal = openJournal(join(folder, 'journal.jsonl'), warn);
    for (const event of events) journal.write(event);
    await journal.close();
  } catch (problem) {
    warn(problem);
  }
  const context = { screen, environment: process.env };
  await createReporters(names, context).onEnd?.(recordedRun(events, emptyHistory), folder);
}

const warn = (problem: unknown): void =>
  void warnings.write(`drill: Warning: ${messageOf(problem)}\n`);

function wanted(reporters: readonly string[] | undefined): string[] {
  const usual = process.env['CI'] ? defaultReporters(process.env) : [];
  // The message that ends the command is already on the terminal.
  return (reporters ?? usual).filter((name) => name !== 'terminal' && reporterNames.includes(name));
}

const startEvent = (run: string, { drill, command, etcd = 'newest', known }: Unstarted) =>
  ({
    type: 'run.started',
    t: 0,
    schema: journalSchema,
    run,
    drill,
    summary: '',
    startedAt: new Date().toISOString(),
    command,
    seed: 0,
    parameters: {},
    spec: {},
    versions: {
      drill: drillVersion,
      etcd,
      etcdSource: 'not started',
      engine: 'not used',
      kernel: 'not used',
    },
    assertions: [],
    notices: [],
    ...known,
  }) as const satisfies JournalEvent;
