/**
 * `npm run soak:explain -- [--runs 120] [--seed 1] [--workers 1] [--minutes N] [--judge]`: gives `drill explain` the logs
 * of drills with one cause each, and compares its answers with their journals. The logs stay in
 * `reports/soak-explain-<seed>`. Run it again to continue; `--judge` only judges the logs that are there, without Docker.
 */
import { basename, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { judge, type JudgedTwice } from './explain/judge.ts';
import { type PlannedRun, planRuns, record, recordedFolder } from './explain/record.ts';
import { summarize } from './explain/table.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '120' },
    seed: { type: 'string', default: '1' },
    workers: { type: 'string', default: '1' },
    /** No run begins after this time. */
    minutes: { type: 'string', default: 'Infinity' },
    judge: { type: 'boolean', default: false },
  },
});

const folder = resolve('reports', `soak-explain-${values.seed}`);
const planned = planRuns(Number(values.runs), Number(values.seed), folder);
const missing = values.judge ? [] : planned.filter((run) => recordedFolder(run) === undefined);
let untilMs = Date.now() + Number(values.minutes) * 60_000;
// The runs that have begun end by themselves.
process.on('SIGINT', () => (untilMs = 0));

/** A worker starts its next cluster while the last one is removed. */
async function work(): Promise<void> {
  let removing = Promise.resolve();
  for (let run = missing.shift(); run && Date.now() < untilMs; run = missing.shift()) {
    const over = Promise.withResolvers<void>();
    const performing = perform(run, over.resolve);
    await Promise.all([removing, Promise.race([over.promise, performing])]);
    removing = performing;
  }
  await removing;
}

async function perform(run: PlannedRun, onOver: () => void): Promise<void> {
  const beganMs = Date.now();
  const printed = await record(run, onOver);
  const result = recordedFolder(run)
    ? `${Math.round((Date.now() - beganMs) / 1000)} s`
    : `not injected\n${printed}`;
  process.stderr.write(`${basename(run.output)} on a ${run.target} of ${run.etcd}: ${result}\n`);
}

await Promise.all(Array.from({ length: Number(values.workers) }, work));

const judged: JudgedTwice[] = [];
for (const run of planned) {
  const recorded = recordedFolder(run);
  if (recorded === undefined) continue;
  const result = await judge(recorded);
  judged.push(result);
  if (result.withoutStarts === 'wrong')
    process.stderr.write(`${basename(run.output)} on ${result.member}: wrong without starts\n`);
  if (result.outcome === 'right') continue;
  const said = result.incidents.map(({ headline }) => `\n  ${headline}`).join('');
  process.stderr.write(`${basename(run.output)} on ${result.member}: ${result.outcome}${said}\n`);
}
const { text, isMet } = summarize(judged);
process.stdout.write(`${text}\n${judged.length} of ${planned.length} runs are recorded.\n`);
process.exitCode = isMet && judged.length === planned.length ? 0 : 1;
