import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { acceptedBugs } from '../../src/matrix/accepted-bugs.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const read = (changed: string) => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'accepted.yaml');
  const entry = ['check: durable', "versions: '>=3.5.16'", 'reason: known', 'expires: 2027-06-30'];
  const name = changed.split(':', 1)[0];
  writeFileSync(
    path,
    `- ${[...entry.filter((line) => !line.startsWith(`${name}:`)), changed].join('\n  ')}\n`,
  );
  return acceptedBugs(path);
};

test('reads an entry', () => {
  expect(read('drills: [pause]')).toEqual([
    {
      check: 'durable',
      versions: '>=3.5.16',
      reason: 'known',
      expires: '2027-06-30',
      drills: ['pause'],
      intermittent: false,
    },
  ]);
});

test.for(['18667', "'#18667'", 'https://github.com/etcd-io/etcd/issues/18667'])(
  'reads the issue %s',
  (issue) => {
    expect(read(`issue: ${issue}`)).toMatchObject([{ issue: '18667' }]);
  },
);

test('an entry may take the fields of another one', () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'accepted.yaml');
  const first = "&first { check: durable, versions: '*', reason: known, expires: 2027-06-30 }";
  writeFileSync(path, `- ${first}\n- { <<: *first, check: converges }\n`);
  expect(acceptedBugs(path)[1]).toMatchObject({ check: 'converges', reason: 'known' });
});

test.for([
  'https://github.com/etcd-io/etcd/issues/15247#issuecomment-1',
  'https://github.com/etcd-io/etcd/issues/15247/',
  'etcd-io/etcd#15247',
])('takes the issue from %s', (issue) => {
  expect(read(`issue: ${issue}`)).toMatchObject([{ issue: '15247' }]);
});

test('names a misspelled field, not the one that it lacks', () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'accepted.yaml');
  writeFileSync(path, "- { check: durable, version: '*', reason: known, expires: 2027-06-30 }");
  expect(() => acceptedBugs(path)).toThrow('did you mean `versions`');
});

test('rejects an entry that would cover everything', () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'accepted.yaml');
  writeFileSync(path, "- { versions: '*', reason: known, expires: 2027-06-30 }\n");
  expect(() => acceptedBugs(path)).toThrow('name what it covers with `check`, `issue` or `drills`');
});

test.each([
  ['check: durabel', 'there is no check `durabel`: did you mean `durable`?'],
  ['check: xyz', 'there is no check `xyz`. The `run.json` of a run has the names of its checks.'],
  ['version: 3.7.3', 'has no field `version`, did you mean `versions`'],
  ['versions: newest', 'is not a range of versions'],
  ['expires: soon', 'accepted.0.expires is "soon"'],
])('rejects `%s`', (changed, message) => {
  expect(() => read(changed)).toThrow(message);
});
