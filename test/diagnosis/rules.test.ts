import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { blankMember, blankState } from '../../src/diagnosis/blank-state.ts';
import { diagnose, ruleNames } from '../../src/diagnosis/diagnose.ts';
import { defineRule } from '../../src/diagnosis/rule.ts';
import { type ClusterChanges, cluster, down } from '../fixtures/cluster-state.ts';

test('a healthy cluster passes every rule', () => {
  const { findings, passed, unseen } = diagnose(cluster());
  expect({ findings, unseen }).toEqual({ findings: [], unseen: [] });
  expect(passed.map(({ rule }) => rule)).toEqual(ruleNames);
});

test.for([
  ['../../src/diagnosis/rules', '.ts'],
  ['rules', '.test.ts'],
] as const)('%s has one file for each rule in the list', ([folder, ending]) => {
  const files = readdirSync(new URL(folder, import.meta.url));
  expect(files.toSorted()).toEqual(ruleNames.map((name) => name + ending).toSorted());
});

test('of members that only told their status, rules pass nothing but the member list', () => {
  const members = cluster().members.map(({ name, status }) => ({ ...blankMember(name), status }));
  const state = { ...blankState(members), listed: cluster().listed };
  expect(diagnose(state).passed.map(({ rule }) => rule)).toEqual([
    'active-alarm',
    'unhealthy-member',
    'never-started',
    'stranger',
    'announced-address',
    'space',
    'known-flaws',
    'voters',
    'learner',
    'shared-host',
    'tls',
  ]);
});

const needing = defineRule({
  name: 'needing',
  summary: 'The members that have a watch and a machine',
  needs: ['watch', 'machine'],
  judge: (_, members) => ({ passed: members.map(({ name }) => name).join() }),
});
const unread = { machine: { unseen: 'no access' } };

test.for<[string, ClusterChanges, string | undefined, ...object[]]>([
  ['everything', {}, 'm1,m2,m3'],
  [
    'no watch',
    { watch: { unseen: 'skipped' } },
    undefined,
    { code: 'watch', what: 'what happens over time (skipped)' },
  ],
  [
    'no machine',
    { all: unread },
    undefined,
    { code: 'machine', what: 'the settings and files of the members (no access)' },
  ],
  [
    'two machines',
    { m2: unread },
    'm1,m3',
    { code: 'machine', what: 'the settings and files of m2 (no access)' },
  ],
  ['two members', { m2: down }, 'm1,m3', { code: 'status', what: 'm2 (no answer)' }],
])(
  'a rule judges the members that have what it needs, and names the rest: %s',
  ([, changes, passed, ...gaps]) => {
    expect(needing.judge(cluster(changes))).toEqual({ passed, gaps });
  },
);

test('a slow member is named for its first cause only', () => {
  const syncs = { count: 100, p50Ms: 120, p99Ms: 500 };
  const { findings } = diagnose(cluster({ m2: { activity: { throttled: 0.9, syncs } } }));
  expect(findings).toMatchObject([{ rule: 'starved-cpu', member: 'm2' }]);
});
