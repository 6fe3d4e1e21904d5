import { expect, test } from 'vitest';
import { exerciseOf } from '../../src/training/exercises.ts';

test.for([
  [[], true],
  [['NOSPACE'], false],
  [undefined, false],
] as const)('with the alarms %j, a hint says that there is none: %s', ([alarms, says]) => {
  const now = { running: [], leader: undefined, listed: [], alarms };
  const fitting = exerciseOf('writes-refused').hints.find(({ when }) => when?.(now, {}) ?? true);
  expect(fitting?.say[0]?.startsWith('No alarm')).toBe(says);
});

const all = ['m1', 'm2', 'm3'];
const two = all.slice(0, 2);

test.for([
  ['missing-member', two, [...two, ''], /Delete \S+data\/etcd/],
  ['missing-member', all, all, /member promote/],
  ['lost-quorum', ['m1'], ['m1', ''], /Delete its data\/etcd/],
  ['lost-quorum', two, all, /needs no `member add`/],
  ['all-members-lost', ['m1'], ['m1'], /would lose them/],
  ['different-answers', two, [...two, ''], /was added, but has not started/],
  ['stuck-upgrade', two, all, /version of the member that is down/],
] as const)(
  '%s: with %j running and %j listed, a hint says %s',
  ([name, running, listed, said]) => {
    const now = { running, leader: 'm1', listed, alarms: [] };
    const fitting = exerciseOf(name).hints.find(({ when }) => when?.(now, { down: 'm3' }) ?? true);
    expect(fitting?.say.join('\n')).toMatch(said);
  },
);
