import { expect, test } from 'vitest';
import type { Disk } from '../../../src/diagnosis/state/disk.ts';
import { judgeDifference, mayLackData, whyUnseen } from '../../../src/repair/replace/judge-data.ts';
import type { Standing } from '../../../src/repair/replace/read-standing.ts';
import { cluster, listed, member } from '../../fixtures/cluster-state.ts';

const names = ['m1', 'm2', 'm3', 'm4', 'm5'];

/** Five members that m1 leads, of which the `wrong` ones differ from all others. */
function judge(replaced: string, wrong: readonly string[]) {
  const members = names.map((name) => {
    const others = wrong.includes(name) ? names.filter((each) => each !== name) : wrong;
    return member(name, { data: { differsFrom: others.map((each) => `${each}-id`) } });
  });
  const { id, name, isLearner } = listed(replaced);
  const entry = { id, name, isLearner, peerUrls: [], clientUrls: [] };
  const { objections, odd } = judgeDifference(cluster({ members }), { entry }, { summary: '' });
  return { refusals: objections.map(({ code }) => code), odd };
}

test('replaces no right member while a wrong one stays', () => {
  expect(judge('m3', ['m2']).refusals).toEqual(['minority']);
});

test('replaces one of two wrong members while a right one leads', () => {
  expect(judge('m3', ['m2', 'm3'])).toEqual({ refusals: [], odd: ['m2-id'] });
});

test('replaces no other member while a wrong one leads', () => {
  expect(judge('m3', ['m1', 'm3']).refusals).toEqual(['minority']);
});

const unseen = (name: string): Disk => ({
  name,
  serves: name !== 'm3',
  folders: { unseen: `${name} took more than 20 s.` },
});

function seen(name: string, beginsEmpty = true): Disk {
  const own = { path: '/data/member', clusterId: 'aa', beginsEmpty, changedAtMs: 1000 };
  return { ...unseen(name), folders: { value: { own, others: [] } } };
}

test('needs the disk of the member, and that of one voter', () => {
  expect(whyUnseen([unseen('m3'), seen('m1'), seen('m2')])).toBe('m3 took more than 20 s');
  expect(whyUnseen([seen('m3'), unseen('m1'), unseen('m2')])).toBe('m1 took more than 20 s');
  expect(whyUnseen([seen('m3'), unseen('m1'), seen('m2')])).toBeUndefined();
});

test('a broken disk forbids no replacement if the log of a voter does not begin empty', () => {
  const standing = { voters: [{ status: { revision: 9, raftIndex: 20 } }] } as unknown as Standing;
  expect(mayLackData(standing, [unseen('m3'), seen('m1'), seen('m2', false)])).toBe(false);
  expect(mayLackData(standing, [unseen('m3'), seen('m1'), unseen('m2')])).toBe(true);
  expect(mayLackData(standing, [seen('m3', false), unseen('m1'), unseen('m2')])).toBe(true);
});
