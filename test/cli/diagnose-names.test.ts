import { expect, test } from 'vitest';
import { checkNames } from '../../src/cli/diagnose/check-names.ts';
import type { Attendance, Attendee } from '../../src/cluster/external/read-attendance.ts';

const listed = ['m1', 'm2', 'm3'].map((name) => ({ id: name, name }));
const unreachable = {
  name: 'etdc-3',
  address: 'etdc-3:2379',
  error: 'no answer',
  machine: { unseen: 'Could not resolve etdc-3.' },
};

const answering = (...ids: string[]): Attendance => ({
  answers: ids.map((memberId) => ({ status: { memberId }, listed }) as unknown as Attendee),
  alone: [],
  silent: [],
});

test('warns if members are left out', () => {
  expect(checkNames(answering('m1'), 1)).toContain('has 3 members, but `--on` names only 1');
  expect(checkNames(answering('m1', 'm2', 'm3'), 3)).toBeUndefined();
});

test('a host that cannot be reached is mistyped only if every member answers elsewhere', () => {
  expect(checkNames({ ...answering('m1', 'm2'), silent: [unreachable] }, 3)).toBeUndefined();
  expect(() => checkNames({ ...answering('m1', 'm2', 'm3'), silent: [unreachable] }, 4)).toThrow(
    'Could not resolve etdc-3.',
  );
});

test('a host that cannot be reached is not called mistyped if no member tells the member list', () => {
  expect(checkNames({ ...answering(), silent: [unreachable] }, 1)).toBeUndefined();
});
