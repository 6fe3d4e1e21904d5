/** @module-tag long */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { registerUndo } from '../../../src/cluster/leases/lease.ts';
import type { Member } from '../../../src/cluster/member.ts';
import { revertNow } from '../../../src/cluster/leases/undo-scripts.ts';
import {
  FaultNotVerified,
  type HealableFault,
  type PreparedFault,
} from '../../../src/cluster/fault.ts';
import { flapping, repeatedly } from '../../../src/faults/network/flapping.ts';
import { partition } from '../../../src/faults/network/partition.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';
import { until } from '../../fixtures/until.ts';

let started: TestMembers;
let m1: Member, m2: Member, m3: Member;
beforeAll(async () => {
  started = await startMembers({}, { name: 'flapping' });
  [m1, m2, m3] = started.cluster.members as [Member, Member, Member];
});
afterAll(() => started?.[Symbol.asyncDispose]());

const rulesEverywhere = (): Promise<string[]> =>
  Promise.all([m1, m2, m3].map(({ session }) => session.must('iptables-save -t filter | grep DRILL; true'))); // oxfmt-ignore
const nothing = ['', '', ''];

describe('a flapping fault', () => {
  test('is verified by a complete cycle, and ends after the given number', async () => {
    const fault = flapping([m1], [m2, m3], { on: '1s', off: '1s', cycles: 2 });
    expect(fault).toMatchObject({
      name: 'flapping',
      title: 'Flap 1 s on, 1 s off, 2 times: Cut off m1 from m2 and m3 (peer traffic)',
      undo: 'leased',
      parameters: { fault: 'partition', on: 1000, off: 1000, cycles: 2, scope: 'peer' },
    });
    expect(fault.links).toBeUndefined();
    const prepared = await prepareWithUndo(fault, 'flap1');
    try {
      await prepared.inject();
      const on = async (): Promise<boolean> => (await rulesEverywhere()).join('') !== '';
      expect(await on()).toBe(true);
      const evidence = await prepared.verify();
      expect(evidence[0]).toMatch(/^m1 → m2: [1-9]\d* packets dropped at m2/);
      expect(evidence.at(-1)).toMatch(/^m\d reaches m\d on port 2380 again$/);
      await until('the second cycle', 30_000, async () => (await on()) || undefined);
      const [fromMs, toMs] = prepared.pauses!()[0]!;
      expect(toMs - fromMs).toBeGreaterThan(0);
      expect(toMs).toBeLessThan(performance.now());
      await prepared.verifyActive();
      await until('its end', 30_000, async () => !(await on()) || undefined);
    } finally {
      await prepared.heal();
    }
    expect((await prepared.verifyHealed()).join('; ')).toMatch(
      /^[12] complete cycles?, each phase verified; the longest phase with the fault took [\d.]+ s;/,
    );
    expect(await rulesEverywhere()).toEqual(nothing);
  });

  test('can verify its next cut after a peer that was down has started', async () => {
    await m2.kill();
    const prepared = await partition([m1], [m2])
      .prepare('flap7')
      .finally(() => m2.start());
    try {
      await prepared.inject();
      expect((await prepared.verify())[0]).toMatch(/^m1 → m2: .*before: etcd was down/);
    } finally {
      await prepared.heal();
    }
    await started.cluster.converges({ within: '30s' });
  });

  test('has the same undo as its fault, and can be reverted at any time', async () => {
    const cut = partition([m1], [m2]);
    const prepared = await repeatedly(cut, { onMs: 30_000, offMs: 30_000, cycles: 9 }).prepare(
      'flap2',
    );
    const alone = await cut.prepare('flap2');
    expect([...prepared.undoScripts]).toEqual([...alone.undoScripts]);
    await prepared.inject();
    expect(await rulesEverywhere()).not.toEqual(nothing);
    await prepared.heal();
    expect(await rulesEverywhere()).toEqual(nothing);
    expect((await prepared.verifyHealed())[0]).toBe('0 complete cycles, each phase verified');
  });

  test('reports a failure in a later cycle, and can still be reverted', async () => {
    const fault = flapping([m1], [m2], { on: '1s', off: '1s' });
    const prepared = await prepareWithUndo(fault, 'flap3');
    // In the mangle table, so that packets never reach the rules of the fault, as if the link were
    // down.
    const down = `PREROUTING -s ${m1.address}/32 -p tcp -j DROP`;
    try {
      await prepared.inject();
      await prepared.verify();
      await m2.session.must(`iptables -t mangle -I ${down}`);
      const error = await firstError(prepared);
      expect(error).toBeInstanceOf(FaultNotVerified);
      expect((error as Error).message).toMatch(/^cycle \d failed: /);
    } finally {
      await m2.session.must(`iptables -t mangle -D ${down}`);
      await prepared.heal();
    }
    await prepared.verifyHealed();
    expect(await rulesEverywhere()).toEqual(nothing);
  });

  test('is not injected again after it was reverted from outside', async () => {
    // Long enough without it to revert it, even if this machine stalls.
    const fault = flapping([m1], [m2], { on: '1s', off: '8s' });
    const prepared = await prepareWithUndo(fault, 'flap4');
    try {
      await prepared.inject();
      await until('the first phase without it', 30_000, async () =>
        (await rulesEverywhere()).join('') === '' ? true : undefined,
      );
      for (const { session } of [m1, m2]) await session.must(revertNow('flap4'));
      expect(((await firstError(prepared)) as Error).message).toMatch(
        /^cycle 2 failed: the sidecar of m[12] reverted flap4 during its injection$/,
      );
      expect(await rulesEverywhere()).toEqual(nothing);
    } finally {
      await prepared.heal();
    }
  });

  test('can repeat any fault that can be reverted', async () => {
    await using fault = await started.cluster.inject(
      flapping([m1], [m2, m3], { fault: 'reset', on: '1s', off: '1s', cycles: 1 }),
    );
    await fault.heal();
    const proved = started.events.findLast(({ type }) => type === 'fault.proved');
    expect(proved).toMatchObject({
      evidence: [
        expect.stringMatching(/^m1: [1-9]\d* connections reset \(/),
        expect.stringMatching(/^m1: [1-9]\d* connections are open again$/),
      ],
    });
  });

  test.each([
    [{ on: '200ms', off: '2s' }, '`flapping on=200ms`: expected 1 s to 1 h.'],
    [{ on: '2s', off: 0 }, '`flapping off=0ms`: expected 1 s to 1 h.'],
    [{ cycles: 1.5 }, '`flapping cycles=1.5`: expected a whole number from 1 to 1000.'],
  ])('rejects %j', (options, message) => {
    expect(() => flapping([m1], [m2], options)).toThrow(message);
  });
});

/** Registers the undo before the injection, as `inject` does. */
async function prepareWithUndo(fault: HealableFault, id: string): Promise<PreparedFault> {
  const prepared = await fault.prepare(id);
  for (const [{ session }, script] of prepared.undoScripts)
    await registerUndo(session, { fault: id, title: fault.title, script });
  return prepared;
}

const firstError = (prepared: PreparedFault): Promise<unknown> =>
  until('a look that finds it', 30_000, () =>
    prepared.verifyActive().then(
      () => undefined,
      (error: unknown) => error,
    ),
  );
