import { type ForeignFormat, foreignFormats, judgeForeign } from '../checker/foreign.ts';
import { exitCode, explained } from '../lib/errors.ts';
import { readText, sizeLimits } from '../lib/read-text.ts';
import { layoutOf } from '../report/formats/terminal/layout.ts';
import { liveScreen } from '../report/formats/terminal/live.ts';
import { verdictLines } from '../report/formats/terminal/result.ts';
import { runLook } from '../report/looks.ts';
import { judgeSaved } from '../run/judge-saved.ts';
import { command, json } from './command.ts';
import { flag } from './flag.ts';
import { runFolder } from './run-folder.ts';
import { print, say } from './screen.ts';

export default command({
  flags: {
    history: flag.argument('HISTORY', 'Folder of a run, or history file of another tool', {
      required: true,
    }),
    format: {
      kind: 'choice',
      choices: ['run', ...foreignFormats],
      default: 'run',
      value: 'FORMAT',
      help: `Read another format: ${foreignFormats.join(', ')}`,
    },
    json,
  },
  examples: {
    'check reports/partition-20261123-055214-1a2b': 'Check a recorded run again',
    'check --format jepsen-register history.log': 'Check the history of a Jepsen test',
  },
  exitCodes: {
    0: 'Every check passed',
    1: 'A check failed',
    2: 'Inconclusive',
    3: 'The history could not be read',
  },
  run: async ({ history, format, json: asJson }) =>
    format === 'run' ? checkRun(history, asJson) : checkForeign(history, format, asJson),
});

async function checkRun(path: string, asJson: boolean): Promise<number> {
  const folder = runFolder(path, ', or add `--format` for the history of another tool');
  // Progress goes to stderr: a pipe must contain only the verdicts.
  const { stderr, stdout, env } = process;
  const live = liveScreen(stderr, layoutOf(stderr, env));
  const { verdicts, outcome, control } = await judgeSaved(folder, live.progress);
  live.status();
  const layout = layoutOf(stdout, env);
  const lines = verdicts.flatMap((verdict) => verdictLines(verdict, layout, true));
  const { word } = runLook({ kind: outcome.outcome, reasons: outcome.reasons }, { control });
  const end = [word, ...outcome.reasons].join('\n  ');
  print(asJson ? JSON.stringify({ ...outcome, verdicts }, null, 2) : [...lines, end].join('\n'));
  return outcome.exitCode;
}

/** Limits of a search. */
const searchWithinMs = 5 * 60_000;
const searchBytes = 2 ** 31;

const now = (): number => performance.now();

function checkForeign(path: string, format: ForeignFormat, asJson: boolean): number {
  const budget = { now, deadlineMs: now() + searchWithinMs, memoryBytes: searchBytes };
  const result = judgeForeign(format, read(path), budget);
  if (asJson) print(JSON.stringify(result, null, 2));
  else
    say(
      `${result.operations} operation${result.operations === 1 ? '' : 's'}: ${inWords[result.state]}`,
    );
  if (!asJson && result.state === 'illegal') say(`  ${result.proof}`);
  if (!asJson && result.state === 'unknown') say(`  ${result.reason}`);
  return codes[result.state];
}

const inWords = {
  legal: 'linearizable',
  illegal: 'not linearizable',
  unknown: 'inconclusive',
} as const;

const codes = {
  legal: exitCode.held,
  illegal: exitCode.violated,
  unknown: exitCode.inconclusive,
} as const;

const read = (path: string): string =>
  explained(
    () => readText(path, sizeLimits.recorded),
    (reason) => `Cannot read ${path}: ${reason}.`,
  );
