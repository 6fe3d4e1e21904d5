/**
 * `npm run bench:explain [megabytes]`: runs `drill explain` and `jq -c .msg` on the same logs. They repeat a recorded run
 * with a slow disk, its traces and its election every ten minutes. Fails above half the time of jq, or 300 MB of memory.
 */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { later, recorded, withoutStarts } from '../test/explain/recorded.ts';
import { seconds } from './lib/figures.ts';
import { type Cost, measure } from './lib/measure.ts';
import { table } from './lib/table.ts';

const megabytes = Number(process.argv[2] ?? 1000);
const limitBytes = 300e6;

const folder = mkdtempSync(join(tmpdir(), 'drill-bench-explain-'));
try {
  const files = writeLogs();
  const jq = await measure(['sh', '-c', 'exec jq -c .msg "$@" >/dev/null', 'jq', ...files]);
  const own = await measure(
    [process.execPath, 'src/cli/main.ts', 'explain', ...files, '--output', folder],
    1,
  );
  const cells = ({ elapsedMs, cpuMs, peakBytes }: Cost) => [
    seconds(elapsedMs),
    seconds(cpuMs),
    (peakBytes / 1e6).toFixed(0),
  ];
  console.log(
    table([
      [`${megabytes} MB`, 'seconds', 'CPU seconds', 'MB of memory'],
      ['jq -c .msg', ...cells(jq)],
      ['drill explain', ...cells(own)],
      ['ratio', (own.elapsedMs / jq.elapsedMs).toFixed(2), (own.cpuMs / jq.cpuMs).toFixed(2), ''],
    ]),
  );
  process.exitCode = own.elapsedMs <= jq.elapsedMs / 2 && own.peakBytes < limitBytes ? 0 : 1;
} finally {
  rmSync(folder, { recursive: true });
}

function writeLogs(): string[] {
  const logs = Object.entries(withoutStarts(recorded('slow-leader')));
  for (let [round, written] = [0, 0]; written < megabytes * 1e6; round += 1)
    for (const [member, lines] of logs) {
      const json = lines.filter((line) => line.startsWith('{'));
      const text = `${json.map((line) => inRound(line, round)).join('\n')}\n`;
      appendFileSync(join(folder, `${member}.log`), text);
      written += text.length;
    }
  return logs.map(([member]) => join(folder, `${member}.log`));
}

function inRound(line: string, round: number): string {
  return later(line, round * 600_000).replace(/(?<=at term )\d+/, (term) =>
    String(Number(term) + round),
  );
}
