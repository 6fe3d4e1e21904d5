import { expect, test } from 'vitest';
import type { Cluster } from '../../src/cluster/cluster.ts';
import { leaderOf } from '../../src/training/leader.ts';

/** A running member that names `leader`, and whose reads end with `status`. */
const member = (name: string, leader: string, status = 'ok') => ({
  name,
  state: 'running',
  admin: { status: () => Promise.resolve({ memberId: name, leader }) },
  client: { perform: () => Promise.resolve({ status }) },
});

test.for([
  ['a survivor that was forced', [member('m2', 'm2')], 'm2'],
  ['a leader that has just lost its quorum', [member('m2', 'm2', 'unknown')], null],
  ['a follower', [member('m2', 'm1')], null],
  ['two clusters of one', [member('m1', 'm1'), member('m2', 'm2')], null],
] as const)('without a majority, the leader of %s', async ([, members, leader]) => {
  const cluster = { view: () => ({ leader: null, term: 2 }), members } as unknown as Cluster;
  expect(await leaderOf(cluster)).toBe(leader);
});
