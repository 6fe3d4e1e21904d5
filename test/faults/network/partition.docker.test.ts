import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import {
  type HealableFault,
  FaultNotVerified,
  type PreparedFault,
  StateNotRestored,
} from '../../../src/cluster/fault.ts';
import { removeChain } from '../../../src/faults/network/iptables-rules.ts';
import { partition } from '../../../src/faults/network/partition.ts';
import { expireFault } from '../../fixtures/docker/lease-holder.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member, m2: Member, m3: Member;
beforeAll(async () => {
  started = await startMembers({}, { name: 'partition' });
  [m1, m2, m3] = ['m1', 'm2', 'm3'].map((name) => started.cluster.member(name)) as [
    Member,
    Member,
    Member,
  ];
});
afterAll(() => started?.[Symbol.asyncDispose]());

/** Filter and NAT rules without counters. */
const allRules = async (member: Member): Promise<string> => {
  const saved = await member.session.must('iptables-save -t filter; iptables-save -t nat');
  return saved.replaceAll(/ \[\d+:\d+\]|^#.*\n/gm, '');
};
const rulesEverywhere = () => Promise.all([m1, m2, m3].map(allRules));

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

describe('a partition', () => {
  test('is verified per direction and fully reverted', async () => {
    const before = await rulesEverywhere();
    await whileInjected(partition([m1], [m2, m3]), async (prepared) => {
      const evidence = await prepared.verify();
      expect(evidence).toEqual([
        expect.stringMatching(seen('m1', 'm2')),
        expect.stringMatching(seen('m1', 'm3')),
        expect.stringMatching(seen('m2', 'm1')),
        expect.stringMatching(seen('m3', 'm1')),
      ]);
      await prepared.verifyActive();
      await prepared.heal();
      expect(await prepared.verifyHealed()).toEqual([
        'm2: firewall rules are as before',
        'm3: firewall rules are as before',
        'm1: firewall rules are as before',
        expect.stringMatching(/^m1: \d+ of \d+ stale peer connections reset$/),
        expect.stringMatching(/^m2: \d+ of \d+ stale peer connections reset$/),
        expect.stringMatching(/^m3: \d+ of \d+ stale peer connections reset$/),
        'm1 reaches m2 and m3 on port 2380 again',
        'm2 reaches m1 on port 2380 again',
        'm3 reaches m1 on port 2380 again',
      ]);
    });
    expect(await rulesEverywhere()).toEqual(before);
  });

  test("does not change other firewall rules or Docker's DNS", async () => {
    const older = 'INPUT -s 192.0.2.1/32 -j DROP';
    const younger = 'INPUT -s 192.0.2.2/32 -j DROP';
    const nameOfPeer = `getent hosts ${m2.container} | cut -d' ' -f1`;
    await m1.session.must(
      `iptables -N FOREIGN; iptables -A FOREIGN -j RETURN; iptables -A ${older}`,
    );
    try {
      await whileInjected(partition([m1], [m2, m3]), async (prepared) => {
        await m1.session.must(`iptables -I ${younger}`);
        await prepared.verify();
        expect((await m1.session.must(nameOfPeer)).trim()).toBe(m2.address);
        await prepared.heal();
        await prepared.verifyHealed();
      });
      for (const rule of [older, younger, 'FOREIGN -j RETURN'])
        await m1.session.must(`iptables -C ${rule}`);
      expect((await m1.session.must(nameOfPeer)).trim()).toBe(m2.address);
    } finally {
      await m1.session.run(
        `iptables -D ${older}; iptables -D ${younger}; iptables -F FOREIGN; iptables -X FOREIGN`,
      );
    }
  });

  test('reports another rule that was lost', async () => {
    await m1.session.must('iptables -A INPUT -s 192.0.2.1/32 -j DROP');
    await whileInjected(partition([m1], [m2]), async (prepared) => {
      await prepared.heal();
      await m1.session.must('iptables -D INPUT -s 192.0.2.1/32 -j DROP');
      await expect(prepared.verifyHealed()).rejects.toThrow(
        new StateNotRestored(
          'the firewall rule `-A INPUT -s 192.0.2.1/32 -j DROP` is missing on m1',
        ),
      );
    });
  });

  test('is not reverted while its rules exist', async () => {
    await whileInjected(partition([m1], [m2]), async (prepared) => {
      await expect(prepared.verifyHealed()).rejects.toThrow(
        /^m[12] still has firewall rules of the cut$/,
      );
    });
  });

  test('is reverted even if etcd has crashed: a refused connection is enough', async () => {
    await whileInjected(partition([m1], [m2, m3]), async (prepared) => {
      await prepared.verify();
      await m3.kill();
      try {
        await prepared.heal();
        expect((await prepared.verifyHealed()).at(-1)).toBe(
          'm3 is reachable again, but does not listen on port 2380',
        );
      } finally {
        await m3.start();
        await started.cluster.converges({ within: '30s' });
      }
    });
  });

  test('that overlaps with another one reports only its own links', async () => {
    const before = await rulesEverywhere();
    const other = await partition([m1], [m3]).prepare(`o${++id}`);
    await other.inject();
    try {
      await whileInjected(partition([m1], [m2]), async (prepared) => {
        await prepared.heal();
        expect((await prepared.verifyHealed()).filter((line) => line.includes('again'))).toEqual([
          'm1 reaches m2 on port 2380 again',
          'm2 reaches m1 on port 2380 again',
        ]);
      });
    } finally {
      await other.heal();
    }
    await other.verifyHealed();
    expect(await rulesEverywhere()).toEqual(before);
  });

  test('rejects a fast revert if the kernel cannot reset connections', async () => {
    const before = await rulesEverywhere();
    await expect(partition([m1], [without('ss -KHtn', m2)]).prepare('t0')).rejects.toThrow(
      'The kernel under m2 cannot reset connections: `ss -K` needs CONFIG_INET_DIAG_DESTROY. Leave the reconnect to TCP with `--set heal=natural`.',
    );
    await partition([m1], [without('ss -KHtn', m2)], { heal: 'natural' }).prepare('t0');
    expect(await rulesEverywhere()).toEqual(before);
  });

  test('rejects an empty side', () => {
    expect(() => partition([m1, m2], [])).toThrow(
      'A partition needs members on both sides, but got m1 and m2 on the first and no members on the second: name other members, or start a larger cluster with `--members`.',
    );
    expect(() => partition([], [m1])).toThrow('got no members on the first and m1 on the second');
  });

  test.for([
    ['first', 'both'],
    ['last', 'both'],
    ['first', 'inbound'],
  ] as const)(
    'that shares a link with a later one can be reverted %s (%s)',
    async ([order, direction]) => {
      const before = await rulesEverywhere();
      await whileInjected(partition([m1], [m2, m3], { direction }), async (older) => {
        await whileInjected(partition([m2], [m1, m3]), async (newer) => {
          expect(await newer.verify()).toContainEqual(
            expect.stringMatching(
              /^m2 → m1: [1-9]\d* packets dropped .*before: cut by another fault/,
            ),
          );
          const [one, other] = order === 'first' ? [older, newer] : [newer, older];
          await one.verifyActive('last');
          await one.heal();
          expect(await one.verifyHealed()).toContain('m1 → m2: another fault still cuts this link');
          await other.verifyActive('last');
          await other.heal();
          expect((await other.verifyHealed()).join()).toMatch(
            /m2 reaches m1( and m3)? on port 2380 again/,
          );
        });
      });
      expect(await rulesEverywhere()).toEqual(before);
    },
  );

  test('can be reverted by hand, and then again by drill', async () => {
    const before = await rulesEverywhere();
    await whileInjected(partition([m1], [m2, m3]), async (prepared) => {
      for (const command of prepared.commands.heal) execFileSync('sh', ['-c', command]);
      expect(await rulesEverywhere()).toEqual(before);
      await prepared.heal();
      await prepared.verifyHealed();
    });
  });
});

describe('a partition is not verified if', () => {
  test('all its rules are missing', async () => {
    await whileInjected(partition([m1], [m2]), async (prepared, own) => {
      for (const member of [m1, m2]) await member.session.must(removeChain(own));
      await expect(prepared.verify()).rejects.toThrow(FaultNotVerified);
      await expect(prepared.verify()).rejects.toThrow(/^m[12] still reaches m[12]:2380$/);
      await expect(prepared.verifyActive()).rejects.toThrow(FaultNotVerified);
    });
  });

  test('only the jump to its chain is missing', async () => {
    await whileInjected(partition([m1], [m2]), async (prepared, own) => {
      await m2.session.must(`iptables -D ${jump(own)}`);
      const reason = `the firewall rules of ${own} are missing on m2`;
      await expect(prepared.verifyActive()).rejects.toThrow(new FaultNotVerified(reason));
      await expect(prepared.verify()).rejects.toThrow(new FaultNotVerified(reason));
    });
  });

  test('one of two rules is missing', async () => {
    await whileInjected(partition([m1], [m2, m3]), async (prepared, own) => {
      await m1.session.must(
        `iptables -D DRILL_${own}_IN -s ${m3.address}/32 -p tcp --dport 2380 -j DROP`,
      );
      const reason = 'a firewall rule for packets from m3 is missing on m1';
      await expect(prepared.verifyActive()).rejects.toThrow(new FaultNotVerified(reason));
      await expect(prepared.verify()).rejects.toThrow(new FaultNotVerified(reason));
    });
  });

  test.each([
    ['every packet', () => 'INPUT -j ACCEPT', () => '-A INPUT -j ACCEPT'],
    [
      'connection attempts',
      () => `INPUT -s ${m1.address}/32 -p tcp --dport 2380 -j ACCEPT`,
      () => `-A INPUT -s ${m1.address}/32 -p tcp -m tcp --dport 2380 -j ACCEPT`,
    ],
    [
      'responses on existing connections',
      () => `INPUT -s ${m1.address}/32 -p tcp --sport 2380 -j ACCEPT`,
      () => `-A INPUT -s ${m1.address}/32 -p tcp -m tcp --sport 2380 -j ACCEPT`,
    ],
    [
      'the network of the member',
      () => `INPUT -s ${m1.address}/16 -m conntrack --ctstate ESTABLISHED -j ACCEPT`,
      () => expect.stringContaining('/16 -m conntrack --ctstate ESTABLISHED -j ACCEPT'),
    ],
  ])('another rule first accepts %s', async (_, rule, saved) => {
    await whileInjected(partition([m1], [m2]), async (prepared) => {
      await prepared.verify();
      await m2.session.must(`iptables -I ${rule()}`);
      try {
        const over =
          /^another firewall rule on m2 accepts packets before t\d+ can drop them: `(.*)`$/;
        for (const look of [() => prepared.verifyActive(), () => prepared.verify()]) {
          const error = await look().catch((thrown: unknown) => thrown);
          expect(error).toBeInstanceOf(FaultNotVerified);
          expect(over.exec((error as Error).message)?.[1]).toEqual(saved());
        }
      } finally {
        await m2.session.must(`iptables -D ${rule()}`);
      }
      await prepared.verifyActive('last');
    });
  });

  test('no packet reaches its rules, which only the last check notices', async () => {
    await whileInjected(partition([m1], [m2]), async (prepared) => {
      await prepared.verifyActive('last');
      const rule = `PREROUTING -s ${m1.address}/32 -p tcp --dport 2380 -j DROP`;
      await m2.session.must(`iptables -t mangle -I ${rule}`);
      try {
        await prepared.verifyActive('cheap');
        await expect(prepared.verifyActive('last')).rejects.toThrow(
          new FaultNotVerified('the rules on m2 did not see the connection attempt of m1'),
        );
      } finally {
        await m2.session.must(`iptables -t mangle -D ${rule}`);
      }
    });
  });

  test('but ignores other rules that drop packets or accept unrelated ones', async () => {
    const harmless = [
      'INPUT -s 192.0.2.0/24 -j ACCEPT',
      'INPUT -p udp -j ACCEPT',
      `INPUT -s ${m1.address}/32 -j DROP`,
      'INPUT -j HARMLESS',
    ];
    await m2.session.must('iptables -N HARMLESS; iptables -A HARMLESS -j RETURN');
    try {
      await whileInjected(partition([m1], [m2]), async (prepared) => {
        for (const rule of harmless) await m2.session.must(`iptables -I ${rule}`);
        await prepared.verifyActive();
        await m2.session.must('iptables -A HARMLESS -j ACCEPT');
        await expect(prepared.verifyActive()).rejects.toThrow(/`-A INPUT -j HARMLESS`$/);
      });
    } finally {
      for (const rule of harmless) await m2.session.run(`iptables -D ${rule}`);
      await m2.session.run('iptables -F HARMLESS; iptables -X HARMLESS');
    }
  });

  test('a link was already down before', async () => {
    const foreign = `INPUT -s ${m1.address}/32 -p tcp --dport 2380 -j DROP`;
    await m2.session.must(`iptables -A ${foreign}`);
    try {
      await whileInjected(partition([m1], [m2]), async (prepared) => {
        await expect(prepared.verify()).rejects.toThrow(
          new FaultNotVerified('m1 could not reach m2:2380 before the cut either'),
        );
        await prepared.heal();
        // The link was down before, so it may still be down.
        await prepared.verifyHealed();
      });
    } finally {
      await m2.session.must(`iptables -D ${foreign}`);
    }
  });
});

describe('the life cycle of a partition', () => {
  test('records every phase, and reverts once', async () => {
    const since = started.events.length;
    {
      await using fault = await started.cluster.inject(partition([m1], [m2, m3]));
      expect(await undosOf(m1)).toEqual([fault.id]);
      await fault.heal();
    }
    expect(typesOf(since)).toEqual([
      'fault.injecting',
      'fault.injected',
      'fault.proved',
      'fault.healing',
      'fault.healed',
    ]);
    expect(
      started.events.slice(since).find(({ type }) => type === 'fault.injecting'),
    ).toMatchObject({
      name: 'partition',
      title: 'Cut off m1 from m2 and m3 (peer traffic)',
      targets: ['m1', 'm2', 'm3'],
      undo: 'leased',
      parameters: { scope: 'peer', direction: 'both', heal: 'fast' },
      cut: {
        links: [
          ['m1', 'm2'],
          ['m1', 'm3'],
          ['m2', 'm1'],
          ['m3', 'm1'],
        ],
        scope: 'peer',
      },
    });
    expect(await undosOf(m1)).toEqual([]);
  });

  test('reports missing rules once, and still reverts', async () => {
    const since = started.events.length;
    const fault = await started.cluster.inject(partition([m1], [m2]));
    await m2.session.must(removeChain(fault.id));
    await fault.heal();
    expect(typesOf(since)).toEqual([
      'fault.injecting',
      'fault.injected',
      'fault.proved',
      'fault.unproved',
      'fault.healing',
      'fault.healed',
    ]);
    const reason = `the firewall rules of ${fault.id} are missing on m2`;
    expect(started.events.slice(since)).toContainEqual(
      expect.objectContaining({ type: 'fault.unproved', fault: fault.id, reason }),
    );
  });

  test('an undo fails if it cannot read the rules', async () => {
    const fault = await started.cluster.inject(partition([m1], [m2]));
    const failing = `iptables() { return 4; }\n${removeChain(fault.id)}`;
    expect((await m2.session.run(failing)).code).not.toBe(0);
    await fault.heal();
  });

  test('is reverted automatically when its time is up', async () => {
    const before = await rulesEverywhere();
    const since = started.events.length;
    const fault = await started.cluster.inject(partition([m1], [m2]));
    await expireFault(m2.session, fault.id);
    expect(await m2.session.run(`iptables -nL DRILL_${fault.id}_IN`)).toMatchObject({ code: 1 });
    await fault.heal();
    const types = typesOf(since);
    expect(types).toContain('fault.unproved');
    expect(types.slice(-3)).toEqual(['fault.healing', 'fault.lease-expired', 'fault.healed']);
    expect(await rulesEverywhere()).toEqual(before);
  });
});

async function undosOf(member: Member): Promise<string[]> {
  const listed = await member.session.must('ls /run/drill/runner/undo');
  return listed.split('\n').filter((name) => name !== '');
}

/** A member whose kernel ignores `command`. */
const without = (command: string, member: Member): Member => ({
  ...member,
  session: {
    ...member.session,
    must: (script, deadlineMs) =>
      member.session.must(script.replaceAll(command, 'true'), deadlineMs),
  },
});

const jump = (fault: string): string =>
  `INPUT -m comment --comment drill:${fault} -j DRILL_${fault}_IN`;

const typesOf = (since: number): string[] =>
  started.events
    .slice(since)
    .map(({ type }) => type)
    .filter((type) => type.startsWith('fault.'));

const seen = (from: string, to: string): RegExp =>
  new RegExp(
    `^${from} → ${to}: [1-9]\\d* packets dropped at ${to}, connection to ${to}:2380 fails \\(before: succeeded\\)$`,
  );
