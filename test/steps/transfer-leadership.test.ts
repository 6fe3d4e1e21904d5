import { afterEach, expect, test, vi } from 'vitest';
import { transferLeadership } from '../../src/steps/transfer-leadership.ts';
import type { Member } from '../../src/cluster/member.ts';
import { exitCode } from '../../src/lib/errors.ts';

afterEach(() => {
  vi.useRealTimers();
});

/** m1 leads. Each answer to MoveLeader is the new leader, or `late` for a timeout. */
function cluster(...answers: readonly ('m1' | 'm2' | 'm3' | 'late')[]) {
  let leading = 'm1';
  let asked = 0;
  const asks: string[] = [];
  const members: Record<string, Member> = {};
  for (const name of ['m1', 'm2', 'm3'])
    members[name] = {
      name,
      admin: {
        status: async () => ({ memberId: name, leader: leading }),
        moveLeader: async (to: string) => {
          asks.push(`${name} to ${to}`);
          const answer = answers[asked++] ?? 'late';
          if (answer === 'late') throw new Error('deadline exceeded');
          leading = answer;
        },
      },
    } as unknown as Member;
  const view = () => ({ leader: leading, term: 2 });
  const member = (name: string): Member => members[name] as Member;
  const [m1, m2] = [members['m1'], members['m2']] as [Member, Member];
  return { asks, m1, m2, cluster: { view, member } };
}

test('sends one request if that is enough', async () => {
  const { asks, m2, cluster: three } = cluster('m2');
  expect(await transferLeadership(three, m2)).toEqual({ asked: 1 });
  expect(asks).toEqual(['m1 to m2']);
});

test('retries after a failed transfer, and asks the current leader', async () => {
  const { asks, m2, cluster: three } = cluster('late', 'm3', 'm2');
  expect(await transferLeadership(three, m2)).toEqual({ asked: 3 });
  expect(asks).toEqual(['m1 to m2', 'm1 to m2', 'm3 to m2']);
});

test('sends no request if the member already leads', async () => {
  const { asks, m1, cluster: three } = cluster();
  expect(await transferLeadership(three, m1)).toEqual({ asked: 0 });
  expect(asks).toEqual([]);
});

test('accepts any other leader with `from`', async () => {
  const { asks, m1, m2, cluster: three } = cluster('m3');
  expect(await transferLeadership(three, m2, { from: m1 })).toEqual({ asked: 1 });
  expect(asks).toEqual(['m1 to m2']);
});

test.for([
  [false, exitCode.violated],
  [true, exitCode.inconclusive],
] as const)(
  'after a timeout, with a shared cluster (%s), exits with %d',
  async ([isShared, code]) => {
    vi.useFakeTimers();
    const { m2, cluster: three } = cluster();
    const refused = expect(
      transferLeadership({ ...three, isShared }, m2, { code: exitCode.violated }),
    ).rejects.toMatchObject({
      message: 'Timed out after 10 s waiting for m2 to become leader: deadline exceeded',
      code,
    });
    await vi.advanceTimersByTimeAsync(10_000);
    await refused;
  },
);

test('waits without a request while there is no leader', async () => {
  vi.useFakeTimers();
  const { asks, m2, cluster: three } = cluster();
  const view = () => ({ leader: null, term: 3 });
  const refused = expect(transferLeadership({ ...three, view }, m2)).rejects.toMatchObject({
    message: 'Timed out after 10 s waiting for m2 to become leader',
    code: exitCode.inconclusive,
  });
  await vi.advanceTimersByTimeAsync(10_000);
  await refused;
  expect(asks).toEqual([]);
});
