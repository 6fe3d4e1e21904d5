import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { readFlags } from '../../src/cli/flags.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { settleRun } from '../../src/cli/settle-run.ts';

const settle = async (drill: string, ...set: string[]) => {
  const words = [drill, ...set.flatMap((one) => ['--set', one]), '--output', tmpdir()];
  const [only] = (await settleRun(readFlags('run', runFlags, words), {})).cells;
  return [...(only?.etcd ?? []), ...(only?.later ?? [])];
};

test('an upgrade includes every minor version and required patch release', async () => {
  expect(await settle('rolling-upgrade')).toEqual(['3.5.35', '3.6.16', '3.7.3']);
  expect(await settle('rolling-upgrade', 'from=3.5.16', 'to=3.6.16')).toEqual([
    '3.5.16',
    '3.5.35',
    '3.6.16',
  ]);
  expect(await settle('rolling-upgrade', 'path=straight', 'preflight=off')).toEqual([
    '3.5.35',
    '3.7.3',
  ]);
}, 30_000);

test('a downgrade includes every minor version', async () => {
  expect(await settle('downgrade', 'to=3.5.35')).toEqual(['3.7.5', '3.6.16', '3.5.35']);
}, 30_000);

test.each([
  [
    'rolling-upgrade',
    ['path=straight'],
    'Cannot run rolling-upgrade: 3.5.35 to 3.7.3 skips a minor version, which etcd does not support. Remove `--set path=straight`, or add `--set preflight=off` to see what happens.',
  ],
  [
    'rolling-upgrade',
    ['to=3.5.16'],
    'Cannot run rolling-upgrade: 3.5.16 is not newer than 3.5.35. Use `drill run downgrade` to downgrade.',
  ],
  [
    'downgrade',
    ['to=3.7.6'],
    'Cannot run downgrade: 3.7.6 is not older than 3.7.5. Use `drill run rolling-upgrade` to upgrade.',
  ],
  [
    'downgrade',
    ['to=3.4.23'],
    'Cannot run downgrade: This drill cannot downgrade to 3.4.23. The oldest possible version is 3.5.',
  ],
])('rejects %s with %s before the start', async (drill, set, message) => {
  await expect(settle(drill, ...set)).rejects.toThrow(
    expect.objectContaining({ name: 'DrillError', message }),
  );
});
