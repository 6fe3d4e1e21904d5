import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { onEngine } from '../fixtures/docker/docker.ts';

test('a failed run keeps its sequence and the data of all members', async () => {
  await using run = await startRun([
    'chaos',
    '--control',
    '--set',
    'lasts=1s',
    '--set',
    'actions=partition,kill,defragment,compact',
  ]);
  const ended = await run.ended;
  expect(ended.exitCode, endingWithReasons(ended.stdout)).toBe(1);
  expect(ended.stdout).toMatch(/\d of \d faults and operations took effect/);
  for (const member of ['m1', 'm2', 'm3']) {
    const archive = join(run.folder, 'data', `${member}.tar.gz`);
    const { stdout } = await execa('tar', ['-tzf', archive]);
    expect(stdout).toContain('etcd/member/snap/db');
    expect(stdout).toContain('etcd/member/wal/0000000000000000-0000000000000000.wal');
  }
  expect(await onEngine(run.name)).toEqual([]);
});
