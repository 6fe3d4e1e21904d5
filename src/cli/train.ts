import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { printSteps } from '../docker/setup/print-steps.ts';
import { runInteractively } from '../docker/terminal.ts';
import { exitCode } from '../lib/errors.ts';
import { drillVersion } from '../lib/version.ts';
import { aborted, sleep } from '../lib/wait.ts';
import { headline, repairOf } from '../training/debriefing.ts';
import { exercises } from '../training/exercises.ts';
import { renderDebriefing } from '../training/page.ts';
import { withTraining } from '../training/training.ts';
import { command } from './command.ts';
import { interruptSignal } from './interrupt.ts';
import { prepareTraining } from './train/start-training.ts';
import { writableFolder } from './writable-folder.ts';
import { advice } from '../lib/advice.ts';
import { tellResult } from '../run/run-cell.ts';
import { screen } from './screen.ts';
import { flag } from './flag.ts';

/** Trainees read the last answer before their terminals close. */
const readsWithinMs = 5000;

export default command({
  flags: {
    exercise: flag.argument('EXERCISE', 'Name of an exercise'),
    seed: flag.integer({ min: 0, max: 2 ** 31 - 1 }, 'Repeat the random choices of an exercise'),
    for: { kind: 'duration', help: 'Limit the time for the repair', otherwise: 'no limit' },
    'without-shell': flag.switch('Open no shell here; trainees use `drill train join`'),
    output: flag.text('DIR', 'Write the debriefing to a new folder in DIR', { default: 'reports' }),
  },
  examples: {
    train: 'List the exercises',
    'train lost-quorum': 'Repair a cluster that has lost two of three members',
  },
  exitCodes: {
    0: 'The cluster was repaired',
    1: 'The cluster was not repaired',
    2: 'Inconclusive: the machine stalled during the last check',
    3: 'The exercise could not start',
  },
  run: async ({ exercise, seed, output, for: limitMs, 'without-shell': isJoined }) => {
    if (exercise === undefined) {
      screen.write(`${listed()}\n`);
      return exitCode.held;
    }
    const folder = writableFolder(output);
    const prepared = await prepareTraining(exercise, printSteps(process.stderr));
    const interrupt = interruptSignal({ doing: 'removing the cluster' });
    // Preparing the cluster does not count, also after `restart`.
    let leftMs = limitMs;
    for (let restarts = 0; ; restarts += 1) {
      const plan = { ...prepared({ seed, output: folder }), interrupt };
      const end = await withTraining(plan, async (training, signal) => {
        const page = isJoined ? training.page : '';
        screen.write(`${page}Others join with ${advice`train join ${plan.run}`}.\n`);
        const { container, restarted, fixed } = training;
        const calledMs = performance.now();
        const late = new AbortController();
        if (leftMs !== undefined) setTimeout(() => late.abort(), leftMs).unref();
        restarted.addEventListener('abort', () => {
          if (leftMs !== undefined) leftMs = Math.max(0, leftMs - (performance.now() - calledMs));
        });
        const ends = AbortSignal.any([
          signal,
          restarted,
          late.signal,
          ...(isJoined ? [fixed] : []),
        ]);
        const { stdin: input, stdout, stderr: errors } = process;
        await (isJoined
          ? aborted(ends).then(() => sleep(readsWithinMs, signal))
          : runInteractively(container, ['bash', '-i'], { input, output: stdout, errors }, ends));
        return {
          isAgain: restarted.aborted,
          debriefing: {
            ...(await training.debriefing((line) => screen.write(`${line}\n`))),
            restarts,
          },
          names: training.names,
        };
      });
      if (end.isAgain) {
        seed ??= plan.seed;
        continue;
      }
      const page = join(plan.folder, 'report.html');
      writeFileSync(page, renderDebriefing(end.debriefing, plan.exercise, end.names, drillVersion));
      const [word, code] = results[repairOf(end.debriefing)];
      const summary = `${word}  ${headline(end.debriefing)}`;
      screen.write(`\n${summary}\n\nDebriefing  ${page}\n`);
      // A game day links to it.
      process.send?.(plan.folder);
      await tellResult({ headline: headline(end.debriefing) });
      return code;
    }
  },
});

const results = {
  Repaired: ['PASSED', exitCode.held],
  'Not repaired': ['FAILED', exitCode.violated],
  'Perhaps repaired': ['INCONCLUSIVE', exitCode.inconclusive],
} as const;

function listed(): string {
  const topics = Map.groupBy(Object.entries(exercises), ([, { topic }]) => topic);
  const lines = [...topics].flatMap(([topic, some]) => [
    '',
    topic,
    ...some.map(
      ([name, { level, title }]) =>
        `  ${name.padEnd(20)} ${'●'.repeat(level).padEnd(3, '○')}  ${title}`,
    ),
  ]);
  return ['Repair a broken cluster: `drill train EXERCISE`', ...lines].join('\n');
}
