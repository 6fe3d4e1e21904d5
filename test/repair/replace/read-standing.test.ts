import { expect, test } from 'vitest';
import type { FoundMember } from '../../../src/etcd/find-members.ts';
import { standingIn } from '../../../src/repair/replace/read-standing.ts';

/** A letter for each of m1, m2 …: `u` is up, `d` is down, `c` is cut off, `l` is a learner, `-` is not listed, and `s` runs although it is not. */
function standing(
  states: string,
  member = { name: 'm1', peerUrls: ['http://m1:2380'] },
  version = '3.7.5',
) {
  const all = states.split('').map((state, index) => {
    const name = `m${index + 1}`;
    const info = {
      id: `${index + 1}a`,
      name,
      peerUrls: [`http://${name}:2380`],
      clientUrls: [],
      isLearner: state === 'l',
    };
    return { state, name, info, status: { version, ...(state !== 'c' && { leader: '2a' }) } };
  });
  const members = all.filter(({ state }) => 'ucls'.includes(state));
  const cluster = {
    listed: all.filter(({ state }) => !'-s'.includes(state)).map(({ info }) => info),
    members: members as unknown as FoundMember[],
    behind: new Map(
      members.filter(({ name }) => name !== 'm1').map(({ name, info }) => [name, [info.id]]),
    ),
  };
  const { entry, voters } = standingIn(cluster, member, '`diagnose`');
  return [entry?.id, voters.length];
}

test.for([
  ['duu', '1a', 2],
  ['uuu', '1a', 2],
  ['luu', '1a', 2],
  ['uu', '1a', 1],
  ['-uu', undefined, 2],
  ['-u', undefined, 1],
] as const)('replaces m1 in the cluster %s', ([states, id, voters]) => {
  expect(standing(states)).toEqual([id, voters]);
});

test.for([
  ['uud', 'would cost the quorum: without it, only 1 of 3 members work. Repair m3 first'],
  ['uuc', 'would cost the quorum'],
  ['uuudd', 'would cost the quorum'],
  ['duuud', '`etcdctl member remove 5a`'],
  ['-us', 'The member at m3 runs, but the leader does not list it'],
  ['duul', 'm4 is a learner'],
])('refuses to replace m1 in the cluster %s', ([states = '', why]) => {
  expect(() => standing(states)).toThrow(why);
});

test('finds a member that has moved by its name', () => {
  expect(standing('duu', { name: 'm1', peerUrls: ['http://new:2380'] })).toEqual(['1a', 2]);
});

test('does not remove another member whose settings were copied', () => {
  expect(() => standing('duu', { name: 'm1', peerUrls: ['http://m2:2380'] })).toThrow(
    'answers at m2',
  );
});

test('refuses a release without learners', () => {
  expect(() => standing('duu', undefined, '3.3.25')).toThrow('has no learners');
});
