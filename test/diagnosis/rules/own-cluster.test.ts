import { expect, test } from 'vitest';
import { member, verdict, type Case } from '../../fixtures/cluster-state.ts';

const set = (settings: Record<string, string>) => ({ machine: { settings } });

test.for<Case>([
  ['members that join', {}, 'passed'],
  ['a single member', { members: [member('m1', set({}))] }, 'passed'],
  [
    'one that names only itself',
    { m1: set({ 'initial-cluster': 'm1=http://a:1,m1=http://b:1' }) },
    'warning would-start-alone m1',
  ],
  [
    'one that names all',
    { m1: set({ 'initial-cluster': 'm1=http://a:1,m2=http://b:1' }) },
    'passed',
  ],
  ['discovery', { m1: set({ 'discovery-srv': 'example.test' }) }, 'passed'],
  [
    'a server of k3s that joins none',
    { m1: { machine: { joins: 'no' } } },
    'warning would-start-alone m1',
  ],
  ['a server that may join', { m1: { machine: { joins: 'unknown' } } }, 'unseen joining'],
  ['unread settings', { m1: { machine: { unseen: 'no access' } } }, 'unseen machine'],
  [
    '`--force-new-cluster` as a flag',
    { m1: { machine: { unseen: 'no access' }, commandLine: ['--force-new-cluster=true'] } },
    'failure forced m1',
  ],
  [
    '`--force-new-cluster` in an edited unit',
    { m1: { machine: { isForcedNext: true } } },
    'failure forced m1',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('own-cluster', changes)).toEqual(expected);
});
