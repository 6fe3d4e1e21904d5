import { execFileSync } from 'node:child_process';
import { beforeEach, expect, test, vi } from 'vitest';
import { type Flag, readFlags } from '../../src/cli/flags.ts';
import { reproduce } from '../../src/cli/reproduce.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { scenario } from '../../src/run/scenario.ts';

const cell = {
  drill: 'partition',
  source: 'partition',
  scenario: scenario({ summary: 's', assertions: [] }, async () => undefined),
  parameters: {},
  members: 5,
};
const images = [{ reference: 'sha256:1', version: '3.7.3', source: 'go:3.7.3' }];
const run = { cell, seed: 7, timeoutMs: 600_000, images };
const flags = (...words: string[]) => readFlags('run', runFlags, ['partition', ...words]);

beforeEach(() => {
  vi.stubEnv('DRILL_COMMAND', undefined);
  return () => vi.unstubAllEnvs();
});

test('names drill, size, version and seed, even if they are defaults', () => {
  expect(reproduce(flags(), run)).toBe('drill run partition --members 5 --etcd go:3.7.3 --seed 7');
});

test('omits the version if the drill chooses its own', () => {
  expect(reproduce(flags('--etcd', '3.5.16'), { ...run, images: [] })).toBe(
    'drill run partition --members 5 --seed 7',
  );
});

/** A value for every flag that changes the outcome. */
const words =
  '--set target=majority --short --control --power-cuts 9 --members 5 --etcd 3.7.3 --cluster electionMs=5000 --tls --auth --kubernetes --publish 10.0.0.1 --subnet 10.9.0.0/24 --keep-data --app shop.yaml --probe-gap 5s --seed 7 --operations 9 --timeout 5m --alerts rules.yaml --only-alert EtcdNoLeader --backup-timers stopped --prometheus /opt/prometheus --clear-within 4m';

/** The same for clusters that drill did not start. */
const onShared =
  '--on staging.yaml --backup nightly --without-backup --allow-quorum-loss --allow-stop --seed 7';

test('repeats every flag that changes the outcome', () => {
  const given = flags(...words.split(' '), '--keep', '--bail', '--output', 'o');
  expect(reproduce(given, { ...run, timeoutMs: 300_000 })).toBe(`drill run partition ${words}`);
  expect(reproduce(flags(...onShared.split(' ')), run)).toBe(`drill run partition ${onShared}`);
  const untested = Object.entries<Flag>(runFlags)
    .filter(
      ([name, flag]) =>
        flag.reproduce !== false && !flag.secret && !`${words} ${onShared}`.includes(`--${name} `),
    )
    .map(([name]) => name);
  expect(untested, 'add new flags to `words`, unless they have `reproduce: false`').toEqual([
    'drills',
  ]);
});

test('starts with the command that the wrapper was called with', () => {
  vi.stubEnv('DRILL_COMMAND', './drill');
  expect(reproduce(flags(), run)).toMatch(/^\.\/drill run partition /);
});

test('quotes every argument for the shell', () => {
  const source = `my drills/it's "$HOME" & \`co\`.ts`;
  const given = flags('--set', 'note=a b;c', '--set', 'empty=');
  const command = reproduce(given, { ...run, cell: { ...cell, source } });
  const read = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' });
  expect(read.trimEnd().split('\n')).toEqual(
    ['drill', 'run', source, '--set', 'note=a b;c', '--set', 'empty='].concat(
      '--members 5 --etcd go:3.7.3 --seed 7'.split(' '),
    ),
  );
});
