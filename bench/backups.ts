/**
 * `npm run bench:backups -- [--keys N,…] [--values KIND,…] [--rows NAME,…]`: compares the commands for backups with the
 * programs of etcd, and with an earlier drill. Fails if a goal is missed at a million keys of 1 KB. Needs Linux, 8 GB of
 * memory and 10 GB of disk.
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { count } from '../src/lib/format.ts';
import { temporaryFolder } from '../test/fixtures/snapshots.ts';
import { kinds } from './backups/fill.ts';
import { allRows, measureCase, quickRows } from './backups/one-case.ts';
import { preparePrograms } from './backups/programs.ts';
import { heading, memoryRow, type Row } from './backups/rows.ts';
import { measure } from './lib/measure.ts';
import { recordRun } from './lib/record-run.ts';
import { table } from './lib/table.ts';

const million = 1_000_000;
const { values: given } = parseArgs({
  options: {
    keys: { type: 'string', default: `${million},100000` },
    values: { type: 'string', default: Object.keys(kinds).join() },
    rows: { type: 'string' },
  },
});
const chosenKinds = chosen(given.values, Object.keys(kinds) as (keyof typeof kinds)[]);
const chosenRows = given.rows === undefined ? undefined : chosen(given.rows, [...allRows, 'check']);

using folder = temporaryFolder();
const programs = await preparePrograms(folder.path);
console.log(`etcd ${programs.version}, load average ${loadavg()[0]?.toFixed(1)} at the start`);
for (const name of chosenKinds)
  for (const size of given.keys.split(',').map(Number)) {
    const kind = kinds[name];
    const hasGoals = size === million && name === '1kb';
    // With all rows, each million takes five minutes.
    const names = chosenRows ?? (hasGoals || size < million ? allRows : quickRows);
    if (names.every((each) => each === 'check')) continue;
    const keys = size * kind.share;
    const rows: Row[] = [];
    for await (const row of measureCase(programs, keys, kind, names)) rows.push(row);
    print(`${count(keys)} keys of ${kind.title}`, rows, hasGoals);
  }
if (chosenRows?.includes('check') ?? true) print('500,000 operations', [await checkRow()], true);

function chosen<Name extends string>(list: string, known: readonly Name[]): Name[] {
  return list.split(',').map((name) => {
    const found = known.find((each) => each === name);
    if (found === undefined) throw new Error(`Unknown name ${name}. Choose from ${known.join()}.`);
    return found;
  });
}

async function checkRow(): Promise<Row> {
  using run = temporaryFolder();
  await recordRun(run.path, 500_000);
  // The simulated run has no members to judge, so it is inconclusive.
  const { peakBytes } = await measure([...programs.drill, 'check', run.path], 2);
  return memoryRow('check: memory', peakBytes);
}

function print(title: string, rows: readonly Row[], hasGoals: boolean): void {
  console.log(`\n${table([heading.with(0, title), ...rows.map(({ cells }) => cells)])}`);
  if (hasGoals && rows.some(({ isMet }) => !isMet)) process.exitCode = 1;
}
