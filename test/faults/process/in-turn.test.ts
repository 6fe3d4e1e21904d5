import { expect, test } from 'vitest';
import type { Member, MemberState } from '../../../src/cluster/member.ts';
import { kill } from '../../../src/faults/process/kill.ts';
import { prepareFault } from '../../fixtures/fault-phases.ts';

/** What happens when the first members of a cluster are started again in turn. */
async function inTurn(killed: number, voters: number): Promise<string> {
  const done: string[] = [];
  const listed = Array.from({ length: voters + 1 }, (_, at) => ({ isLearner: at === voters }));
  const members = Array.from({ length: killed }, (_, at) => {
    const member = {
      name: `m${at + 1}`,
      state: 'running' as MemberState,
      kill: async () => void (member.state = 'killed'),
      async start() {
        member.state = 'running';
        done.push(member.name);
      },
      session: { must: async () => '7 S' },
      admin: { memberList: async () => listed, status: async () => done.push('wait') },
    };
    return member as unknown as Member;
  });
  const phases = await prepareFault(kill(members, { back: 'in-turn' }));
  await phases.inject();
  await phases.heal();
  return done.join(' ');
}

test.each([
  [2, 3, 'm1 wait m2 wait'],
  [3, 3, 'm1 m2 wait m3 wait'],
  [3, 4, 'm1 m2 wait m3 wait'],
])('with %i of %i members killed, it waits only for those with a majority', async (...given) => {
  const [killed, voters, order] = given;
  expect(await inTurn(killed, voters)).toBe(order);
});
