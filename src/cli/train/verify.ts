import { availableParallelism } from 'node:os';
import { allSettled } from '../../lib/all-settled.ts';
import { exitCode } from '../../lib/errors.ts';
import { exerciseOf, exercises } from '../../training/exercises.ts';
import { type Trial, trySolution, tryWrongFix } from '../../training/verify.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { command } from '../command.ts';
import { interruptSignal } from '../interrupt.ts';
import { writableFolder } from '../writable-folder.ts';
import { prepareTraining } from './start-training.ts';
import { flag } from '../flag.ts';

export default command({
  flags: {
    exercises: flag.arguments('EXERCISE', 'Exercises to verify; default: all'),
    output: flag.text('DIR', 'Write logs to DIR', { default: 'reports' }),
    verbose: flag.switch('Show the commands and output of every attempt'),
  },
  examples: {
    'train verify lost-quorum': 'Try every solution and every wrong fix of one exercise',
  },
  exitCodes: {
    0: 'Every solution passed, and every wrong fix was rejected',
    1: 'A solution failed, or a wrong fix passed',
  },
  run: async ({ exercises: named, output, verbose }) => {
    const interrupt = interruptSignal();
    const folder = writableFolder(output);
    let allPassed = true;
    for (const name of named.length > 0 ? named : Object.keys(exercises)) {
      const { solutions, wrongFixes } = exerciseOf(name);
      const prepared = await prepareTraining(name, printSteps(process.stderr));
      const plan = () => ({
        ...prepared({ output: folder }),
        announce: <T>(_: string, task: () => Promise<T>) => task(),
        interrupt,
      });
      const queue: (() => Promise<Trial>)[] = [
        ...solutions.map((each, index) => () => trySolution(plan(), each, { waits: index === 0 })),
        ...wrongFixes.map((each) => () => tryWrongFix(plan(), each)),
      ];
      process.stdout.write(`${name}\n`);
      const work = async (): Promise<void> => {
        for (let start = queue.shift(); start; start = queue.shift()) {
          const { title, passed, detail, output: shown } = await start();
          allPassed &&= passed;
          process.stdout.write(`  ${passed ? '✓' : '✗'} ${title}: ${detail}\n`);
          if (!passed || verbose) process.stdout.write(`${shown.replaceAll(/^/gm, '      ')}\n`);
        }
      };
      await allSettled(Array.from({ length: atATime }, work));
    }
    return allPassed ? exitCode.held : exitCode.violated;
  },
});

/** A busy machine ruins an exercise: etcd then loses its leader. */
const atATime = Math.max(1, Math.floor(availableParallelism() / 2));
