/**
 * `npm run bench:follow [-- --rows delay,replay,cpu,memory]`: measures `drill backup --follow` and its replay on one member,
 * which runs as a process on loopback. Fails if a figure misses its goal.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { freePort } from '../test/fixtures/free-port.ts';
import { startMember } from './backups/member.ts';
import { copyEtcd } from './backups/programs.ts';
import { rows } from './follow/rows.ts';
import { table } from './lib/table.ts';

const { values } = parseArgs({
  options: { rows: { type: 'string', default: Object.keys(rows).join() } },
});
const chosen = values.rows.split(',').map((name) => {
  const row = Object.entries(rows).find(([each]) => each === name)?.[1];
  if (row === undefined) throw new Error(`--rows ${name}: expected ${Object.keys(rows).join()}`);
  return row;
});

const root = mkdtempSync(join(tmpdir(), 'drill-bench-follow-'));
try {
  const programs = await copyEtcd(root);
  const lines = [[`etcd ${programs.version}`, 'figure', 'goal']];
  for (const [at, row] of chosen.entries()) {
    const folder = join(root, `row-${at}`);
    mkdirSync(folder);
    const [client, peer] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    await using member = await startMember(programs.etcd, join(folder, 'data'), { client, peer });
    const result = await row({ member, programs, folder });
    lines.push([result.name, result.figure, result.goal]);
    console.log(result.note);
    if (!result.isMet) process.exitCode = 1;
  }
  console.log(`\n${table(lines)}`);
} finally {
  rmSync(root, { recursive: true });
}
