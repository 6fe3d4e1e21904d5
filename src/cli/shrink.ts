import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { failedRun } from '../chaos/failed-run.ts';
import type { Found } from '../chaos/scenario-file.ts';
import { shrink } from '../chaos/shrink.ts';
import { quoted } from '../lib/advice.ts';
import { exitCode, gravestCode } from '../lib/errors.ts';
import { amount } from '../lib/format.ts';
import { fromHere } from '../lib/from-here.ts';
import { readRun } from '../record/journal/read.ts';
import type { RunJson } from '../report/formats/run-json.ts';
import { command } from './command.ts';
import { flag } from './flag.ts';
import { interruptSignal } from './interrupt.ts';
import { runFlags } from './run-flags.ts';
import { runName } from '../run/run-name.ts';
import { print, warnings } from './screen.ts';
import { writableFolder } from './writable-folder.ts';

export default command({
  flags: {
    run: flag.argument('DIR', 'Folder of a failed run of `chaos`', { required: true }),
    check: flag.text('NAME', 'Look only for failures of this check'),
    workers: flag.integer(
      { min: 1, max: 100 },
      'Run N clusters at a time; only one if the run used `--subnet`',
      {
        default: '2',
      },
    ),
    publish: runFlags.publish,
    subnet: runFlags.subnet,
    output: flag.text('DIR', 'Write the results to a new folder in DIR', { default: 'reports' }),
  },
  examples: {
    'shrink reports/chaos-20261220-230512-1a2b': 'Find the few actions that make etcd fail',
  },
  notes: [
    'Failures can depend on timing, so drill repeats each smaller sequence until it fails, or has passed often enough to be ruled out.',
  ],
  exitCodes: {
    0: 'The smallest sequence was written',
    2: 'The run could not be reproduced',
    3: 'The run has no sequence, or did not fail',
    4: 'A replay could not remove a fault or container',
    130: 'Interrupted; the smallest sequence so far was written',
  },
  run: async ({ run: path, check, workers, publish, subnet, output }) => {
    const recorded = failedRun(await readRun(resolve(path)), check);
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
    const file = join(folder, 'shrunk.mts');
    const shrunk = await shrink(failed, {
      file,
      folder,
      workers: subnet ? 1 : workers,
      interrupt,
      onEnd,
      onTried: report,
      onUnclear: reportUnclear,
    });
    if (shrunk.kind === 'not-reproduced') {
      const { runs } = shrunk;
      const found =
        runs === 0 ? 'No replay had a verdict' : `Not reproduced in ${amount(runs, 'run')}`;
      print(`${found}. The sequence is in ${fromHere(folder)}.`);
      return gravestCode([
        ...codes,
        interrupt.aborted ? exitCode.interrupted : exitCode.inconclusive,
      ]);
    }
    const { checks, flags } = shrunk.smallest;
    for (const name of failed.checks.filter((each) => !checks.includes(each)))
      print(`\`${name}\` did not fail with this sequence. Run again with \`--check ${name}\`.`);
    print(`\nRun it again:  drill run ${quoted(fromHere(file))} ${flags.map(quoted).join(' ')}`);
    return gravestCode([...codes, interrupt.aborted ? exitCode.interrupted : exitCode.held]);
  },
});

const report = ({ sequence, runs, failures }: Found): void =>
  print(
    `${sequence.length === 0 ? 'The load alone' : amount(sequence.length, 'action')}: ${failures} of ${runs} runs failed`,
  );

const reportUnclear = (replays: number): void =>
  print(
    `${replays} replays were inconclusive. If the machine is overloaded, use fewer \`--workers\`.`,
  );
