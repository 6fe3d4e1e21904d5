/** @module-tag long */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import {
  FaultNotVerified,
  type HealableFault,
  type PreparedFault,
} from '../../../src/cluster/fault.ts';
import { messageOf } from '../../../src/lib/errors.ts';
import { bridge, majoritiesRing } from '../../../src/faults/network/cut-shapes.ts';
import { partition, partitionAlong } from '../../../src/faults/network/partition.ts';
import { type TestMembers, healthy, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let members: Member[];
let m1: Member, m2: Member, m3: Member, m4: Member;
beforeAll(async () => {
  started = await startMembers({ members: 4 }, { name: 'modes' });
  members = [...started.cluster.members];
  [m1, m2, m3, m4] = members as [Member, Member, Member, Member];
});
afterAll(() => started?.[Symbol.asyncDispose]());

/** Filter and NAT rules without counters. Docker's DNS uses the NAT rules. */
const rulesEverywhere = (): Promise<string[]> =>
  Promise.all(
    members.map(async ({ session }) => {
      const saved = await session.must('iptables-save -t filter; iptables-save -t nat');
      return saved.replaceAll(/ \[\d+:\d+\]|^#.*\n/gm, '');
    }),
  );

let id = 0;
async function whileInjected(
  fault: HealableFault,
  body: (prepared: PreparedFault, id: string) => Promise<void>,
): Promise<void> {
  const own = `m${++id}`;
  const prepared = await fault.prepare(own);
  try {
    await prepared.inject();
    await body(prepared, own);
  } finally {
    await prepared.heal();
  }
}

const dropped = (from: string, to: string): unknown =>
  expect.stringMatching(
    `^${from} → ${to}: [1-9]\\d* packets dropped at ${to}, connection to ${to}:2380 fails \\(before: succeeded\\)$`,
  );
const arrived = (from: string, to: string): unknown =>
  expect.stringMatching(
    `^${from} → ${to}: [1-9]\\d* packets arrived at ${to} in the open direction, connection to ${to}:2380 fails \\(before: succeeded\\)$`,
  );
const severed = (...links: (readonly [string, string])[]): unknown[] =>
  links.flatMap(([a, b]) => [dropped(a, b), dropped(b, a)]);

describe('every cut is verified per direction and fully reverted', () => {
  const older = '-s 192.0.2.1/32 -j DROP';
  const younger = '-s 192.0.2.2/32 -j ACCEPT';
  const everywhere = (command: string): Promise<unknown> =>
    Promise.all(members.map(({ session }) => session.must(command)));
  beforeAll(() => everywhere(`iptables -A INPUT ${older}`));
  afterAll(() => everywhere(`iptables -D INPUT ${older}`));

  test.each([
    [
      'inbound',
      () => partition([m1], [m2, m3], { direction: 'inbound' }),
      'Cut off m1 from m2 and m3 (inbound peer traffic)',
      () => [dropped('m2', 'm1'), dropped('m3', 'm1'), arrived('m1', 'm2'), arrived('m1', 'm3')],
    ],
    [
      'outbound',
      () => partition([m1], [m2, m3], { direction: 'outbound', scope: 'all' }),
      'Cut off m1 from m2 and m3 (all outbound traffic)',
      () => [dropped('m1', 'm2'), dropped('m1', 'm3'), arrived('m2', 'm1'), arrived('m3', 'm1')],
    ],
    [
      'a bridge',
      () => partitionAlong(bridge(m2, [m1], [m3, m4])),
      'Cut off m1 from m3 and m4, except through m2 (peer traffic)',
      () => severed(['m1', 'm3'], ['m1', 'm4']),
    ],
    [
      'a ring of majorities',
      () => partitionAlong(majoritiesRing(members), { scope: 'all' }),
      'Let each of m1, m2, m3 and m4 reach a different majority (all traffic)',
      () => severed(['m1', 'm3'], ['m2', 'm4']),
    ],
    [
      'client',
      () => partition([m1, m3], [m2, m4], { scope: 'client' }),
      'Cut off m1 and m3 from clients',
      () =>
        [m1, m3].map(({ name, clientAddress }) =>
          expect.stringMatching(
            `^clients → ${name}: [1-9]\\d* packets dropped at ${name}, no answer from ${clientAddress} \\(before: answered\\)$`,
          ),
        ),
    ],
  ])('%s', async (_, make, title, evidence) => {
    const before = await rulesEverywhere();
    const fault = make();
    expect(fault.title).toBe(title);
    await whileInjected(fault, async (prepared) => {
      await everywhere(`iptables -I INPUT ${younger}`);
      try {
        // For a cut from clients, this rule would override the fault.
        if (fault.scope === 'client') await everywhere(`iptables -D INPUT ${younger}`);
        const proved = await prepared.verify();
        expect(proved.toSorted()).toEqual(expect.arrayContaining(evidence()));
        expect(proved).toHaveLength(evidence().length);
        await prepared.verifyActive('last');
        await prepared.heal();
        await prepared.verifyHealed();
      } finally {
        await everywhere(`iptables -D INPUT ${younger} 2>/dev/null; true`);
      }
    });
    expect(await rulesEverywhere()).toEqual(before);
  });
});

describe('a one-way cut is not verified if', () => {
  test('the other direction is cut as well', async () => {
    await whileInjected(partition([m1], [m2], { direction: 'inbound' }), async (prepared) => {
      const foreign = `INPUT -s ${m1.address}/32 -p tcp --dport 2380 -j DROP`;
      await prepared.verify();
      await m2.session.must(`iptables -I ${foreign}`);
      try {
        await expect(prepared.verifyActive('last')).rejects.toThrow(
          new FaultNotVerified(
            'the connection attempt of m1 did not arrive at m2, although only the other direction is cut',
          ),
        );
      } finally {
        await m2.session.must(`iptables -D ${foreign}`);
      }
    });
  });

  test('the rule for answers to its own connection attempts is missing', async () => {
    await whileInjected(partition([m1], [m2], { direction: 'inbound' }), async (prepared, own) => {
      await m1.session.must(
        `iptables -D DRILL_${own}_IN -s ${m2.address}/32 -p tcp --sport 2380 -j DROP`,
      );
      await expect(prepared.verify()).rejects.toThrow(
        new FaultNotVerified('m1 still reaches m2:2380'),
      );
      await expect(prepared.verifyActive()).rejects.toThrow(
        new FaultNotVerified('a firewall rule for packets from m2 is missing on m1'),
      );
    });
  });
});

describe('a cut from clients', () => {
  // The cuts before may have left no leader.
  beforeAll(() => started.cluster.converges({ within: '30s' }));

  test('drops requests of clients, but not of members', async () => {
    await whileInjected(partition([m1], [m2, m3, m4], { scope: 'client' }), async (prepared) => {
      await prepared.verify();
      expect((await m1.health()).healthy).toBe(false);
      await healthy(m2);
      const reaches = (from: Member, port: number): Promise<string> =>
        from.session.must(`bash -c 'exec 3<>/dev/tcp/${m1.address}/${port}' && echo reached`);
      expect(await reaches(m2, 2380)).toBe('reached\n');
      expect(await reaches(m2, 2379)).toBe('reached\n');
      expect(await reaches(m1, 2379)).toBe('reached\n');
      await prepared.heal();
      expect((await prepared.verifyHealed()).at(-1)).toBe('m1 answers clients again');
      await healthy(m1);
    });
  });

  test('is not verified without its rule', async () => {
    await whileInjected(partition([m1], [m2], { scope: 'client' }), async (prepared, own) => {
      await m1.session.must(`iptables -F DRILL_${own}_IN`);
      await expect(prepared.verifyActive()).rejects.toThrow(
        new FaultNotVerified('the firewall rule against clients is missing on m1'),
      );
      // Half a second without an answer looks like a cut.
      await expect
        .poll(() => prepared.verify().then(() => 'verified', messageOf), { timeout: 30_000 })
        .toBe('m1 still answers clients');
    });
  });

  test('is not verified if the member was down before', async () => {
    await m4.kill();
    try {
      await whileInjected(partition([m4], [m1], { scope: 'client' }), async (prepared) => {
        await expect(prepared.verify()).rejects.toThrow(
          new FaultNotVerified('m4 did not answer clients before the cut either'),
        );
        await prepared.heal();
        await prepared.verifyHealed();
      });
    } finally {
      await m4.start();
      await started.cluster.converges({ within: '30s' });
    }
  });

  test('rejects a direction', () => {
    expect(() => partition([m1], [m2], { scope: 'client', direction: 'inbound' })).toThrow(
      'A cut from clients has no direction, but got `inbound`: leave it out.',
    );
  });
});

describe('the parameters of `drill fault inject partition`', () => {
  const parameters = { shape: 'sides', direction: 'both', scope: 'peer', heal: 'fast' };
  const build = (targets: readonly Member[], set: Readonly<Record<string, string>>) =>
    partition.kind.build({ targets, towards: members.filter((m) => !targets.includes(m)) }, {
      ...parameters,
      ...set,
    } as never);

  test.each([
    [1, {}, 'Cut off m1 from m2, m3 and m4 (peer traffic)'],
    [1, { shape: 'bridge' }, 'Cut off m2 from m3 and m4, except through m1 (peer traffic)'],
    [
      4,
      { shape: 'ring' },
      'Let each of m1, m2, m3 and m4 reach a different majority (peer traffic)',
    ],
    [2, { scope: 'client' }, 'Cut off m1 and m2 from clients'],
  ])('%d targets with %j', (count, set, title) => {
    expect(build(members.slice(0, count), set).title).toBe(title);
  });

  test('reject a bridge with two targets, and a ring in one direction', () => {
    expect(() => build([m1, m2], { shape: 'bridge' })).toThrow(
      'A bridge takes one target, but got m1 and m2: name one member.',
    );
    expect(() => build(members, { shape: 'ring', direction: 'inbound' })).toThrow(
      '`shape=ring` does not support `scope=peer` with `direction=inbound`: use `shape=sides`.',
    );
  });
});
