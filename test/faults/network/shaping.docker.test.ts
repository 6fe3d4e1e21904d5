import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import {
  FaultNotVerified,
  type HealableFault,
  type PreparedFault,
} from '../../../src/cluster/fault.ts';
import { bandwidth } from '../../../src/faults/network/bandwidth.ts';
import { corrupt } from '../../../src/faults/network/corrupt.ts';
import { delay } from '../../../src/faults/network/delay.ts';
import { duplicate } from '../../../src/faults/network/duplicate.ts';
import { ping } from '../../../src/faults/network/ping.ts';
import { loss } from '../../../src/faults/network/loss.ts';
import { partition } from '../../../src/faults/network/partition.ts';
import { reorder } from '../../../src/faults/network/reorder.ts';
import { roundTripsBetween } from '../../../src/faults/network/zones.ts';
import { expireFault } from '../../fixtures/docker/lease-holder.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member, m2: Member, m3: Member;
/** Whether the kernel has netem. Without it, faults that need it are rejected. */
let netem: boolean;
beforeAll(async () => {
  // Timeouts long enough that no fault in these tests causes an election.
  const spec = { zones: ['a', 'a', 'b'], heartbeatMs: 500, electionMs: 5000 };
  started = await startMembers(spec, { name: 'shaping' });
  [m1, m2, m3] = ['m1', 'm2', 'm3'].map((name) => started.cluster.member(name)) as [
    Member,
    Member,
    Member,
  ];
  const tried = 'tc qdisc add dev lo root netem delay 1us && tc qdisc del dev lo root';
  netem = (await m1.session.run(tried)).code === 0;
});
afterAll(() => started?.[Symbol.asyncDispose]());

/** Everything these faults change on a member, without counters. */
const traces = async ({ session }: Member): Promise<string> => {
  const printed = await session.must(
    'exec 2>&1; tc qdisc show; tc class show dev eth0; iptables-save -t raw; iptables-save -t filter; ls /run/drill/*.pl; pgrep perl; true',
  );
  return printed.replaceAll(/ \[\d+:\d+\]|^#.*\n/gm, '');
};
const tracesEverywhere = () => Promise.all([m1, m2, m3].map(traces));

let id = 0;
/** Injects a fault, runs `body`, and always reverts it. */
async function whileInjected(
  fault: HealableFault,
  body: (prepared: PreparedFault, id: string) => Promise<void>,
): Promise<void> {
  const own = `t${++id}`;
  const prepared = await fault.prepare(own);
  try {
    await prepared.inject();
    await body(prepared, own);
  } finally {
    await prepared.heal();
  }
}

/** The shortest of several round trips, which a busy machine affects least. */
async function shortestRttMs(from: Member, to: Member): Promise<number> {
  const plan = { count: 10, spacingMs: 5, payloadBytes: 56, waitMs: 1000 };
  return (await ping(from, [to.address], plan)).get(to.address)?.rttsMs[0] ?? Infinity;
}

const needsNetem = {
  duplicate: () => duplicate([m1], [m2], { percent: 30 }),
  reorder: () => reorder([m1], [m2], { percent: 30 }),
  corrupt: () => corrupt([m1], [m2], { percent: 30 }),
  'a pareto delay': () =>
    delay([m1], [m2], { delay: 50, jitter: 10, distribution: 'paretonormal' }),
};

const seen = {
  rtt: /^m\d → m\d: round trip \d+\.\d ms \(before: \d+\.\d ms\); .* handled [1-9]\d* packets$/,
  lost: /^m1 → m2: [1-9]\d* of \d+ pings lost \(before: \d+\); .* handled [1-9]\d* packets$/,
  rate: /^m1 → m2: \d+ kbit\/s \(before: \d+\); tbf handled [1-9]\d* packets$/,
};

async function combine(order: (all: PreparedFault[]) => PreparedFault[]): Promise<void> {
  const before = await tracesEverywhere();
  const prepared: PreparedFault[] = [];
  try {
    for (const fault of [
      delay([m1], [m2], { delay: 80 }),
      bandwidth([m1], [m2], { kbit: 1000 }),
      partition([m1], [m2], { heal: 'natural' }),
      loss([m1], [m3], { percent: 50 }),
      delay([m2], [m1], { delay: 80 }),
    ]) {
      const next = await fault.prepare(`s${++id}`);
      prepared.push(next);
      await next.inject();
      await next.verify();
    }
    const ordered = order(prepared);
    for (const [index, one] of ordered.entries()) {
      await one.verifyActive('last');
      await one.heal();
      await one.verifyHealed();
      for (const other of ordered.slice(index + 1)) await other.verifyActive();
    }
  } finally {
    for (const one of prepared) await one.heal();
  }
  expect(await tracesEverywhere()).toEqual(before);
}

describe('shaping', () => {
  test.each([
    [
      'a delay',
      () => delay([m1], [m2], { delay: 60, jitter: 5, distribution: 'normal' }),
      [seen.rtt],
    ],
    ['loss in bursts', () => loss([m1], [m2], { percent: 30, burst: 3 }), [seen.lost]],
    ['a bandwidth limit', () => bandwidth([m1], [m2], { kbit: 2000 }), [seen.rate]],
    [
      'zones',
      () => roundTripsBetween([m1, m2, m3], { 'b-a': 80 }),
      [seen.rtt, seen.rtt, seen.rtt, seen.rtt],
    ],
  ])('by %s is verified and fully reverted', async (_, build, expected) => {
    const before = await tracesEverywhere();
    await whileInjected(build(), async (prepared) => {
      const evidence = await prepared.verify();
      expect(evidence).toEqual(expected.map((line) => expect.stringMatching(line)));
      await prepared.verifyActive('cheap');
      await prepared.verifyActive('last');
      await prepared.heal();
      await prepared.verifyHealed();
    });
    expect(await tracesEverywhere()).toEqual(before);
  });

  test.each(Object.entries(needsNetem))('by %s needs netem', async (_, build) => {
    const before = await tracesEverywhere();
    if (netem) {
      await whileInjected(build(), async (prepared) => {
        expect(await prepared.verify()).toHaveLength(1);
        await prepared.verifyActive('last');
        await prepared.heal();
        await prepared.verifyHealed();
      });
    } else {
      const fault = build();
      await expect(fault.prepare('t0')).rejects.toThrow(
        'The kernel under m1 has no netem (tc: Error: Specified qdisc kind is unknown.), and a packet queue cannot do this. ' +
          'Load it on the Docker host with `modprobe sch_netem`, or use a host whose kernel has it.',
      );
    }
    expect(await tracesEverywhere()).toEqual(before);
  });

  test('affects only the chosen peers', async () => {
    await whileInjected(delay([m1], [m2], { delay: 200 }), async () => {
      expect(await shortestRttMs(m1, m2)).toBeGreaterThanOrEqual(199);
      for (const link of [
        [m1, m3],
        [m3, m1],
      ] as const)
        await expect.poll(() => shortestRttMs(...link), { timeout: 30_000 }).toBeLessThan(100);
    });
  });

  const combined = 'can be combined with other faults, and reverted in any order';
  test(`${combined}: the oldest first`, () => combine((all) => all));
  test(`${combined}: the newest first`, { tags: ['long'] }, () =>
    combine((all) => all.toReversed()),
  );

  test('does not miss the qdisc of an earlier fault that was reverted first', async () => {
    await whileInjected(bandwidth([m1], [m2], { kbit: 1000 }), async (first) => {
      await whileInjected(bandwidth([m1], [m3], { kbit: 1000 }), async (second) => {
        await second.verify();
        await first.heal();
        await second.heal();
        expect(await second.verifyHealed()).toContain('m1: the tbf is removed');
      });
    });
  });

  test('can be reverted by hand, and then again by drill', async () => {
    const before = await tracesEverywhere();
    for (const fault of [delay([m1], [m2], { delay: 50 }), bandwidth([m1], [m3], { kbit: 1000 })])
      await whileInjected(fault, async (prepared) => {
        for (const command of prepared.commands.heal) execFileSync('sh', ['-c', command]);
        expect(await tracesEverywhere()).toEqual(before);
        await prepared.heal();
        await prepared.verifyHealed();
      });
  });
});

describe('other firewall rules and qdiscs', () => {
  test('are not changed', async () => {
    const rule = 'OUTPUT -d 192.0.2.1/32 -j DROP';
    await m1.session.must(`iptables -t raw -A ${rule}`);
    try {
      await whileInjected(delay([m1], [m2], { delay: 50 }), async (prepared) => {
        await prepared.verify();
        await prepared.heal();
        await prepared.verifyHealed();
        await m1.session.must(`iptables -t raw -C ${rule}`);
      });
    } finally {
      await m1.session.must(`iptables -t raw -D ${rule}`);
    }
  });

  test('at the root of the device are rejected and not changed', async () => {
    await m1.session.must(
      'tc qdisc add dev eth0 root handle 7: tbf rate 1gbit burst 1m latency 1s',
    );
    try {
      await expect(bandwidth([m1], [m2], { kbit: 1000 }).prepare('t0')).rejects.toThrow(
        /^eth0 on m1 has a qdisc that drill did not create: `qdisc tbf 7: root .*`\. Choose another member, or remove it: `docker exec .*-m1-net sh -c 'tc qdisc del dev eth0 root'`\.$/,
      );
      expect(await m1.session.must('tc qdisc show dev eth0')).toMatch(/^qdisc tbf 7: root/);
    } finally {
      await m1.session.must('tc qdisc del dev eth0 root');
    }
  });
});

describe('shaping rejects', () => {
  test('a second fault on the same link', async () => {
    await whileInjected(delay([m1], [m2], { delay: 50 }), async () => {
      const before = await tracesEverywhere();
      await expect(loss([m1], [m2, m3], { percent: 10 }).prepare('t0')).rejects.toThrow(
        'Another fault already shapes packets from m1 to m2: heal it first, or choose another link.',
      );
      expect(await tracesEverywhere()).toEqual(before);
    });
  });

  test('values out of range, missing peers and unknown zones', () => {
    const refused: [() => HealableFault, string][] = [
      [() => delay([m1], [m2], { delay: 0 }), '`delay delay=0ms`: expected 1 ms to 2 s.'],
      [
        () => delay([m1], [m2], { delay: 5, jitter: 6 }),
        'A jitter of 6 ms is out of range: use 0 ms to the delay of 5 ms.',
      ],
      [
        () => loss([m1], [m2], { percent: 0 }),
        '`loss percent=0`: expected a whole number from 1 to 100.',
      ],
      [
        () => bandwidth([m1], [m2], { kbit: 1 }),
        '`bandwidth kbit=1`: expected a whole number from 64 to 50000.',
      ],
      [
        () => delay([m1], [m1], { delay: 5 }),
        'The fault needs two different members: name other targets or peers.',
      ],
      [
        () => roundTripsBetween([m1, m3], { 'a-c': 40 }),
        'There is no round trip for the zones a-b, only for a-c: add it.',
      ],
      [
        () => roundTripsBetween([m1, m3], { 'a-b': 0 }),
        'A round trip of 0 ms between a and b is out of range: use 1 to 4000 ms.',
      ],
    ];
    for (const [build, message] of refused) expect(build).toThrow(message);
  });
});

describe('shaping is not verified if', () => {
  test('its packet queue does not run', async () => {
    if (netem) return;
    await whileInjected(delay([m1], [m2], { delay: 50 }), async (prepared, own) => {
      await prepared.verify();
      await m1.session.must(`pkill -KILL -f '^perl /run/drill/queue-${own}'`);
      await expect(prepared.verifyActive()).rejects.toThrow(
        new FaultNotVerified(`the packet queue of ${own} does not run on m1`),
      );
    });
  });

  test('its rules or filters are missing', async () => {
    const flush = 'tc filter del dev eth0 parent d411: 2>/dev/null; iptables -t raw -F OUTPUT';
    // More than a busy machine delays pings.
    await whileInjected(delay([m1], [m2], { delay: 1000 }), async (prepared) => {
      await m1.session.must(flush);
      await expect(prepared.verifyActive()).rejects.toThrow(
        /^the (firewall rules of .*|firewall rule .*|qdisc or filter .*) (is|are) missing on m1$/,
      );
      await expect(prepared.verify()).rejects.toThrow(
        new FaultNotVerified('pings from m1 to m2 show no effect (10 of 10 answered)'),
      );
    });
  });

  test('a link was already down before', async () => {
    const foreign = `INPUT -s ${m1.address}/32 -p icmp -j DROP`;
    await m2.session.must(`iptables -A ${foreign}`);
    try {
      await whileInjected(loss([m1], [m2], { percent: 50 }), async (prepared) => {
        await expect(prepared.verify()).rejects.toThrow(
          new FaultNotVerified('m2 answered no ping of m1 before the fault either'),
        );
      });
    } finally {
      await m2.session.must(`iptables -D ${foreign}`);
    }
  });
});

test('shaping is reverted automatically when its time is up', async () => {
  const before = await tracesEverywhere();
  const since = started.events.length;
  const fault = await started.cluster.inject(roundTripsBetween([m1, m2, m3], { 'a-b': 60 }));
  await Promise.all([m1, m2, m3].map(({ session }) => expireFault(session, fault.id)));
  await expect.poll(() => shortestRttMs(m1, m3), { timeout: 30_000 }).toBeLessThan(30);
  await fault.heal();
  const types = started.events.slice(since).map(({ type }) => type);
  expect(types).toContain('fault.unproved');
  expect(types.filter((type) => type.startsWith('fault.')).slice(-3)).toEqual([
    'fault.healing',
    'fault.lease-expired',
    'fault.healed',
  ]);
  expect(await tracesEverywhere()).toEqual(before);
});
