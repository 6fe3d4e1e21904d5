import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import { reset } from '../../../src/faults/network/reset.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';
import { lines } from '../../fixtures/lines.ts';

let started: TestMembers;
let m1: Member, m2: Member, m3: Member;
beforeAll(async () => {
  started = await startMembers({}, { name: 'reset' });
  [m1, m2, m3] = started.cluster.members as [Member, Member, Member];
});
afterAll(() => started?.[Symbol.asyncDispose]());

describe('a reset', () => {
  test.each(['peer', 'client'] as const)(
    'closes %s connections, which are then reopened',
    async (scope) => {
      // Opens a client connection that can be reset.
      await m1.admin.status();
      const prepared = await reset([m1], [m2, m3], { scope }).prepare('reset1');
      await prepared.inject();
      const [evidence = ''] = await prepared.verify();
      const port = scope === 'peer' ? 2380 : 2379;
      expect(evidence).toMatch(new RegExp(`^m1: [1-9]\\d* connections reset \\(.*:${port}`));
      await prepared.heal();
      expect(await prepared.verifyHealed()).toEqual([
        expect.stringMatching(/^m1: [1-9]\d* connections are open again$/),
      ]);
      await started.cluster.converges({ within: '30s' });
    },
  );

  test('is not verified if no connection was reset', async () => {
    const deaf = without('ss -KHtn', 'true', m1);
    // Only the command of the fault is replaced, not the test of the kernel before it.
    const prepared = await reset([deaf], [m2, m3]).prepare('reset2');
    await prepared.inject();
    await expect(prepared.verify()).rejects.toThrow(
      new FaultNotVerified('no connection of m1 was reset'),
    );
  });

  test('is not verified if a connection survived', async () => {
    const lying = without('ss -KHtn', 'ss -Htn', m1);
    const prepared = await reset([lying], [m2, m3]).prepare('reset3');
    await prepared.inject();
    await expect(prepared.verify()).rejects.toThrow(/^the connection .* of m1 is still open$/);
  });

  test('is rejected if the kernel cannot reset connections', async () => {
    const before = await peersOf(m1);
    expect(before).not.toEqual([]);
    const deaf = without('; ss -KHtn', '; true', m1);
    await expect(reset([deaf], [m2]).prepare('reset4')).rejects.toThrow(
      'The kernel under m1 cannot reset connections: `ss -K` needs CONFIG_INET_DIAG_DESTROY. Cut the link with `partition` instead.',
    );
    // A reset would close all of them. etcd opens and closes some at any moment, to probe its peers.
    expect((await peersOf(m1)).filter((each) => before.includes(each))).not.toEqual([]);
  });

  test('needs members and peers', () => {
    expect(() => reset([m1], [])).toThrow(
      'A reset needs members and their peers, but got 1 members and 0 peers.',
    );
  });
});

/** The connections that a member has opened to m2. */
const peersOf = async ({ session }: Member): Promise<string[]> =>
  lines(
    await session.must(
      `ss -Htn state established 'dst ${m2.address} and dport = 2380' | awk '{print $3, $4}'`,
    ),
  );

/** A member whose shell runs `instead` for `command`, except in the test of the kernel. */
const without = (command: string, instead: string, member: Member): Member => ({
  ...member,
  session: {
    ...member.session,
    must: (script, deadlineMs) => {
      const trial = script.startsWith('bash -c') && !command.startsWith(';');
      return member.session.must(trial ? script : script.replaceAll(command, instead), deadlineMs);
    },
  },
});
