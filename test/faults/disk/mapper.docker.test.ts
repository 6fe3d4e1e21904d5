import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findMapperMajor } from '../../../src/cluster/started/device-mapper.ts';
import { smallestDiskBytes } from '../../../src/cluster/spec.ts';
import type { Member } from '../../../src/cluster/member.ts';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { diskErrors } from '../../../src/faults/disk/disk-errors.ts';
import { diskLatency } from '../../../src/faults/disk/disk-latency.ts';
import { FaultNotVerified, type PreparedFault } from '../../../src/cluster/fault.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { type TestMembers, silently, startMembers } from '../../fixtures/docker/members.ts';
import { until } from '../../fixtures/until.ts';

const engine = await connectEngine({ env: process.env });
const toolbox = await ensureToolbox({ engine, announce: silently });
const mapper = (await findMapperMajor(engine, toolbox)) !== undefined;
const spec = { members: 1, disks: { data: smallestDiskBytes, mapper: true } };

test.skipIf(mapper)(
  'rejects a kernel without device-mapper, and creates no containers',
  async () => {
    await expect(startMembers(spec, { name: 'mapper' })).rejects.toThrow(
      'The kernel of the Docker host has no device-mapper, which `disks: { mapper: true }` needs: run `modprobe dm-mod` there, or use another host. `drill doctor` checks it.',
    );
  },
);

describe.runIf(mapper)('with a device-mapper layer', () => {
  let started: TestMembers;
  let m1: Member;
  beforeAll(async () => {
    started = await startMembers(spec, { name: 'mapper' });
    m1 = started.cluster.member('m1');
  }, 300_000);
  afterAll(() => started?.[Symbol.asyncDispose](), 120_000);

  const table = (): Promise<string> => m1.disk!.session.must(`dmsetup table; grep ' /tmp/' /proc/mounts; true`); // oxfmt-ignore
  let puts = 0;
  const put = async (): Promise<string> => {
    const request = { kind: 'put', key: 'k', value: `${++puts}` } as const;
    return (await m1.client.perform(request, { deadlineMs: 10_000 })).status;
  };
  const whileInjected = async (
    fault: PreparedFault,
    whileOn: () => Promise<void>,
  ): Promise<string[]> => {
    await fault.inject();
    try {
      const proof = await fault.verify();
      await whileOn();
      return proof;
    } finally {
      await fault.heal();
    }
  };

  test('disk-latency delays each request until it is reverted', async () => {
    const before = await table();
    const fault = await diskLatency(m1, { delay: '200ms' }).prepare('t1');
    await expect(fault.verify()).rejects.toThrow(FaultNotVerified);
    const [proof] = await whileInjected(fault, async () => {
      const startedMs = performance.now();
      expect(await put()).toBe('ok');
      expect(performance.now() - startedMs).toBeGreaterThan(200);
      await fault.verifyActive();
      await expect(diskLatency(m1).prepare('t2')).rejects.toThrow(
        /^The data disk of m1 already has a device-mapper fault \(`/,
      );
    });
    expect(proof).toMatch(/^a read from the data disk of m1 took \d{3,} ms$/);
    await expect(fault.verifyActive()).rejects.toThrow(FaultNotVerified);
    expect(await fault.verifyHealed()).toEqual([
      'the data disk of m1 passes requests on as before',
    ]);
    expect(await table()).toBe(before);
  });

  test('disk-errors makes etcd exit, and is repaired by the revert', async () => {
    const before = await table();
    const fault = await diskErrors(m1).prepare('t3');
    await expect(fault.verify()).rejects.toThrow(FaultNotVerified);
    const [proof] = await whileInjected(fault, async () => {
      expect(await put()).not.toBe('ok');
      await until('the end of etcd', 60_000, () => m1.state === 'exited' || undefined);
      await fault.verifyActive();
    });
    expect(proof).toMatch(/^a test write to the data disk of m1 fails: /);
    await fault.verifyHealed();
    expect(await table()).toBe(before);
    await until('an acknowledged write', 60_000, async () => (await put()) === 'ok' || undefined);
  }, 240_000);
});
