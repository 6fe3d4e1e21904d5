import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { versionChangesOf } from '../../../src/report/model/changes.ts';
import { runOf } from '../../fixtures/run-builder.ts';

const changed = (member: string, from: string, to: string): JournalEvent => ({
  type: 'observation',
  t: 1000,
  name: 'version',
  member,
  data: { from, to },
});

test('lists versions in the order of the changes', () => {
  const events = [
    changed('m1', '3.5.35', '3.6.16'),
    changed('m2', '3.5.35', '3.6.16'),
    changed('m1', '3.6.16', '3.6.16'),
    changed('m1', '3.6.16', '3.7.3'),
  ];
  expect(versionChangesOf(runOf({ events }))).toBe(
    'm1 was changed from etcd 3.5.35 to 3.6.16 to 3.7.3; m2 was changed from etcd 3.5.35 to 3.6.16',
  );
});

test('names who changed back, if not all did', () => {
  const events = [
    changed('m2', '3.5.35', '3.6.16'),
    changed('m3', '3.5.35', '3.6.16'),
    changed('m2', '3.6.16', '3.5.35'),
  ];
  expect(versionChangesOf(runOf({ events }))).toBe(
    'm2 was changed from etcd 3.5.35 to 3.6.16 and back; m3 was changed from etcd 3.5.35 to 3.6.16',
  );
});

test('includes a change back to an earlier version', () => {
  const events = [
    changed('m1', '3.5.35', '3.6.16'),
    changed('m1', '3.6.16', '3.5.35'),
    changed('m1', '3.5.35', '3.6.16'),
  ];
  expect(versionChangesOf(runOf({ events: events.slice(0, 2) }))).toBe(
    'm1 was changed from etcd 3.5.35 to 3.6.16 and back',
  );
  expect(versionChangesOf(runOf({ events }))).toBe(
    'm1 was changed from etcd 3.5.35 to 3.6.16 with a rollback on the way',
  );
});

test('ends with the version that a member ended with', () => {
  const events = [
    changed('m1', '3.5.35', '3.6.16'),
    changed('m1', '3.6.16', '3.7.3'),
    changed('m1', '3.7.3', '3.6.16'),
  ];
  expect(versionChangesOf(runOf({ events }))).toMatch(/to 3\.7\.3 and back to 3\.6\.16$/);
  events.push(changed('m1', '3.6.16', '3.7.3'));
  expect(versionChangesOf(runOf({ events }))).toMatch(/to 3\.7\.3 with a rollback on the way$/);
});

test('names members with the same changes together', () => {
  const events = [changed('m2', '3.5.35', '3.6.16'), changed('m1', '3.5.35', '3.6.16')];
  expect(versionChangesOf(runOf({ events }))).toBe(
    'm1 and m2 were changed from etcd 3.5.35 to 3.6.16',
  );
});

test('ignores a restart with the same version', () => {
  expect(versionChangesOf(runOf({ events: [changed('m1', '3.6.16', '3.6.16')] }))).toBeUndefined();
  expect(versionChangesOf(runOf({}))).toBeUndefined();
});
