import { expect, test } from 'vitest';
import { strandedMembers } from '../../../src/diagnosis/data/unserved.ts';
import type { Disk, MemberFolder } from '../../../src/diagnosis/state/disk.ts';
import { verdict } from '../../fixtures/cluster-state.ts';

const folder = (changes: Partial<MemberFolder> = {}): MemberFolder => ({
  path: '/data/member',
  clusterId: 'a',
  beginsEmpty: true,
  firstRequestAtMs: 2000,
  changedAtMs: 9000,
  ...changes,
});
const disk = (name: string, own: MemberFolder, others: MemberFolder[] = []): Disk => ({
  name,
  serves: name !== 'm3',
  folders: { value: { own, others } },
});
const restored = { clusterId: 'b', beginsEmpty: false, firstRequestAtMs: 1000, keys: 250 };

test.for<[string, Partial<MemberFolder>, Partial<MemberFolder>, boolean]>([
  ['restored data, although its member keeps restarting', {}, restored, true],
  ['older data with the same cluster id', {}, { firstRequestAtMs: 1000 }, true],
  ['data without keys', {}, { ...restored, keys: 0 }, false],
  ['a member of the same cluster that is down', {}, { changedAtMs: 3000 }, false],
  ['a member that has started alone later', {}, { clusterId: 'b', firstRequestAtMs: 3000 }, false],
  ['a host that a restore left out', restored, { firstRequestAtMs: 500, changedAtMs: 600 }, false],
])('whether the cluster began without %s', ([, live, own, isStranded]) => {
  const disks = [disk('m1', folder(live)), disk('m2', folder(live)), disk('m3', folder(own))];
  expect(strandedMembers(disks).map(({ name }) => name)).toEqual(isStranded ? ['m3'] : []);
});

test.for<[string, Partial<MemberFolder>, string]>([
  ['older data with more keys', { changedAtMs: 1000, keys: 250 }, 'failure overlooked-data m1'],
  ['older data that cannot be counted', { changedAtMs: 1000 }, 'failure overlooked-data m1'],
  ['older data with fewer keys', { changedAtMs: 1000, keys: 2 }, 'passed'],
  ['the folder of another running member', { keys: 250 }, 'passed'],
])('beside the data folder: %s', ([, other, expected]) => {
  const disks = [disk('m1', folder({ keys: 3 }), [folder(other)])];
  expect(verdict('data-files', { disks })).toEqual([expected]);
});

test('a disk that was not read is no pass', () => {
  const disks = [{ name: 'm1', serves: true, folders: { unseen: 'No route.' } }];
  expect(verdict('data-files', { disks })).toEqual(['unseen disks']);
});
