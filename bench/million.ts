/**
 * `npm run bench:million [operations]`: records and checks a simulated run of a million operations by 100
 * clients, watched on three members. Fails if a check fails, or if it needs more than 2 GB.
 */
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { judgeSaved } from '../src/run/judge-saved.ts';
import { seconds, timed } from './lib/figures.ts';
import { recordRun } from './lib/record-run.ts';
import { table } from './lib/table.ts';

const limitMegabytes = 2048;
const operations = Number(process.argv[2] ?? 1_000_000);

const folder = await mkdtemp(join(tmpdir(), 'drill-million-'));
try {
  const recordedMs = await timed(() => recordRun(folder, operations));
  const recordingMegabytes = peakMegabytes();
  const { size } = await stat(join(folder, 'history.bin'));
  let verdicts: Awaited<ReturnType<typeof judgeSaved>>['verdicts'] = [];
  const judgedMs = await timed(async () => {
    ({ verdicts } = await judgeSaved(folder, (doing, elapsedMs) => {
      process.stderr.write(`\r${doing}, ${Math.round(elapsedMs / 1000)} s`);
    }));
  });
  process.stderr.write('\n');
  const wrong = verdicts.filter(({ status }) => status === 'violated');
  const linearizable = verdicts.find(({ assertion }) => assertion === 'kv.linearizable');
  const durable = verdicts.find(({ assertion }) => assertion === 'durable');
  console.log(
    table([
      ['', 'recorded', 'judged'],
      ['seconds', seconds(recordedMs), seconds(judgedMs)],
      [
        'peak memory of the process so far, MB',
        String(recordingMegabytes),
        String(peakMegabytes()),
      ],
      ['history on disk, MB', String(Math.round(size / 2 ** 20)), ''],
    ]),
  );
  console.log(`kv.linearizable ${linearizable?.status}: ${linearizable?.summary}`);
  console.log(`durable ${durable?.status}: ${durable?.summary}`);
  for (const { assertion, summary } of wrong) console.log(`${assertion} violated: ${summary}`);
  const held = linearizable?.status === 'held' && durable?.status === 'held' && wrong.length === 0;
  process.exitCode = held && peakMegabytes() <= limitMegabytes ? 0 : 1;
} finally {
  await rm(folder, { recursive: true });
}

/** Includes the checker's thread. */
function peakMegabytes(): number {
  return Math.round(process.resourceUsage().maxRSS / 1024);
}
