import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findCommand } from '../../src/cli/drill.ts';
import { injectFlags, settleFault } from '../../src/cli/fault/settle-fault.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { settleRun } from '../../src/cli/settle-run.ts';
import { acceptedBugs } from '../../src/matrix/accepted-bugs.ts';
import { loadConfig } from '../../src/run/config.ts';
import { importFile } from '../../src/run/import-file.ts';

// Programs that follow the manual of the newest release work. Nothing here reaches an address that they name.

const newest = join(import.meta.dirname, '0.4');

test('the command lines of the manual are accepted, and every flag and parameter', async () => {
  const refused: string[] = [];
  for (const line of readFileSync(join(newest, 'command-lines.txt'), 'utf8').trim().split('\n'))
    await accept(line).catch((error: unknown) => refused.push(`${line}: ${String(error)}`));
  expect(refused).toEqual([]);
});

test.for([
  ['drill mend --on prod.yaml', 'no such command'],
  ['drill backup --into backups', 'no flag `--into`'],
  ['drill run partition --set mode=star', 'star'],
  ['drill fault inject delay --on RUN --set delayMs=5', 'delayMs'],
] as const)('`%s` would be found', async ([line, reason]) => {
  await expect(accept(line)).rejects.toThrow(reason);
});

test('the configuration is read', async () => {
  expect(await loadConfig(newest)).toMatchObject({ etcd: '3.5.16', members: 5, seed: 7 });
});

test.for(globSync(['scenario.ts', 'scenarios/*.ts'], { cwd: newest }))(
  '%s is accepted',
  async (file) => {
    const flags = readFlags('run', runFlags, [join(newest, file)]);
    expect((await settleRun(flags, {})).cells).toHaveLength(1);
  },
);

// The check of types covers the names of types.
test('every name is still exported', async () => {
  expect(await importFile(join(newest, 'exports.ts'))).toHaveProperty('scenario');
});

test('the accepted bugs are read', () => {
  expect(acceptedBugs(join(newest, 'accepted.yaml'))).toMatchObject([
    { check: 'lease.no-early-expiry', drills: ['pause'], intermittent: true },
  ]);
});

/** Reads a command line as `drill` does before it asks an engine or a cluster. */
async function accept(line: string): Promise<void> {
  const found = await findCommand(wordsOf(line).slice(1));
  if (found === undefined) throw new Error('no such command');
  const { name, command, rest } = found;
  readFlags(name, command.flags, rest);
  if (name === 'run') await settleRun(readFlags(name, runFlags, rest), {});
  if (name === 'fault inject') settleFault(readFlags(name, injectFlags, rest));
}

const wordsOf = (line: string): string[] =>
  [...line.matchAll(/(['"])(.*?)\1|\S+/g)].map(([word, , inQuotes]) => inQuotes ?? word);
