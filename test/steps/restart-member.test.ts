import { expect, test } from 'vitest';
import type { Cluster } from '../../src/cluster/cluster.ts';
import type { Member } from '../../src/cluster/member.ts';
import leaderTransfer from '../../src/scenarios/leader-transfer.ts';
import { restartMember } from '../../src/steps/restart-member.ts';
import type { Stage } from '../../src/run/stage.ts';

/** m3 leads; m1 is a learner, which etcd accepts as no leader. */
function stageWithLearner() {
  let leading = 'm3';
  const asked: string[] = [];
  const members = ['m1', 'm2', 'm3'].map((name) => ({
    name,
    state: 'running',
    health: async () => ({ healthy: true }),
    stop: async () => undefined,
    start: async () => undefined,
    admin: {
      status: async () => ({ memberId: name, leader: leading }),
      async moveLeader(to: string) {
        asked.push(to);
        if (to === 'm1') throw new Error('etcdserver: bad leader transferee');
        leading = to;
      },
    },
  })) as unknown as Member[];
  const member = (wanted: string) => members.find(({ name }) => name === wanted) as Member;
  const cluster = {
    members,
    member,
    present: () => members,
    voters: () => members.slice(1),
    except: (...others: Member[]) => members.filter((each) => !others.includes(each)),
    view: () => ({ leader: leading, term: 2 }),
    leader: async () => member(leading),
    converges: async () => undefined,
  } as unknown as Cluster;
  const stage = {
    cluster,
    step: (_: unknown, body: () => Promise<unknown>) => body(),
    load: { run: async () => undefined },
    trigger: () => undefined,
    nowMs: () => 0,
  } as unknown as Stage;
  return { stage, asked, leader: member('m3') };
}

test('a leader that is restarted hands over to a voter, not to a learner', async () => {
  const { stage, asked, leader } = stageWithLearner();
  await restartMember(stage, leader);
  expect(asked).toEqual(['m2']);
});

test('`leader-transfer` leaves learners out', async () => {
  const { stage, asked } = stageWithLearner();
  const parameters = { how: 'move', pace: 1, rounds: 2 };
  type Given = Parameters<typeof leaderTransfer.timeline>[0];
  await leaderTransfer.timeline({ ...stage, parameters } as unknown as Given);
  expect(asked).toEqual(['m2', 'm3']);
});
