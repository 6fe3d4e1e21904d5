import { expect, test } from 'vitest';
import { settled } from '../../src/run/cells.ts';
import diskFull from '../../src/scenarios/disk-full.ts';

const nothing = async () => ({ [Symbol.asyncDispose]: async () => {} });

test.for([
  ['wal', 127_000, [true, 'etcd of m1 exited with a full wal disk']],
  ['wal', Infinity, [true, 'etcd of m1 went on with a full wal disk']],
  ['data', 30_000, [true, 'etcd of m1 exited with a full data disk']],
  ['data', Infinity, [false, 'etcd of m1 went on with a full data disk']],
  ['data', Infinity, [true, 'etcd of m1 exited with a full data disk'], 'fatal'],
] as const)('with a full %s disk and an exit after %d ms: %j', async (row) => {
  const [use, exitsMs, told, level = 'warn'] = row;
  const logExcerpt = () => [`{"level":"${level}","error":"write db: no space left on device"}`];
  let nowMs = 0;
  const disk = { image: 'm1.img' };
  const member = { name: 'm1', state: 'running', start: nothing, disk, walDisk: disk, logExcerpt };
  const triggers: unknown[] = [];
  async function run(length: number | string): Promise<void> {
    nowMs += typeof length === 'number' ? length : 200;
    if (nowMs >= exitsMs) member.state = 'exited';
  }
  await diskFull.timeline({
    cluster: { members: [member], leader: () => member, inject: nothing, converges: nothing },
    load: { run },
    nowMs: () => nowMs,
    step: (_: string, act: () => unknown) => act(),
    trigger: (...words: unknown[]) => triggers.push(words),
    parameters: { disk: use, target: 'leader', hold: 220_000 },
  } as never);
  expect(triggers).toEqual([told]);
});

test('with a long hold, the disks of the other members have room for all WAL files', () => {
  const parameters = { disk: 'wal', target: 'leader', hold: 600_000 } as const;
  const { disks } = settled(diskFull.definition.cluster ?? {}, { parameters });
  // Five are kept, one is preallocated, and old ones are only removed after a snapshot.
  expect(disks?.wal).toBeGreaterThan(10 * 64_000_000);
});
