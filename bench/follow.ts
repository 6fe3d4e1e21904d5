/**
 * `npm run bench:follow [-- --rows delay,cpu,memory,replay]`: measures `drill backup --follow` and its replay on one member,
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
  return { name, row };
});

/** The defaults of etcd. More snapshots would slow down the peer, and hide what a watch costs. */
const usualFlags = { 'snapshot-count': 10_000, 'snapshot-catchup-entries': 5000 };

const root = mkdtempSync(join(tmpdir(), 'drill-bench-follow-'));
try {
  const programs = await copyEtcd(root);
  const lines = [[`etcd ${programs.version}`, 'figure', 'goal']];
  for (const [at, { name, row }] of chosen.entries()) {
    const folder = join(root, `row-${at}`);
    mkdirSync(folder);
    const [client, peer] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const data = join(folder, 'data');
    try {
      await using member = await startMember(programs.etcd, data, { client, peer }, usualFlags);
      const result = await row({ member, programs, folder });
      lines.push([result.name, result.figure, result.goal]);
      console.log(`${result.name}: ${result.figure} (goal ${result.goal})\n  ${result.note}`);
      if (!result.isMet) process.exitCode = 1;
    } catch (error) {
      console.error(`${name} was not measured:`, error);
      process.exitCode = 1;
    }
  }
  console.log(`\n${table(lines)}`);
} finally {
  rmSync(root, { recursive: true });
}
