import { expect, test } from 'vitest';
import type { MemberStatus } from '../../src/etcd/admin-answers.ts';
import { withFlags } from '../../src/etcd/settings.ts';
import { assumedSite } from '../../src/repair/restore/assumed-hosts.ts';
import { planRestore } from '../../src/repair/restore/plan.ts';
import type { Mark, Plan } from '../../src/repair/restore/state.ts';
import { requireReach, type Site } from '../../src/repair/restore/survey.ts';
import { undoSteps } from '../../src/repair/restore/undo-steps.ts';
import { summary } from '../fixtures/rehearsal.ts';

const servers = ['m1', 'm2', 'm3'].map((name) => ({
  name,
  host: name,
  peerUrls: [`http://${name}:2380`],
  told: undefined,
}));
const sites = servers.map((server) =>
  assumedSite(server, { unit: 'etcd.service', dataFolder: '/data' }),
);
const members = servers.map(({ name, peerUrls }) => ({
  id: name,
  name,
  peerUrls,
  clientUrls: [],
  isLearner: false,
}));
const surveyOf = (found: readonly Site[]) => ({ sites: found, unreachable: [], listed: [] });

const planFor = (found: readonly Site[], changes = {}, version = '3.6.0'): Plan =>
  planRestore({ summary: { ...summary, members, ...changes } }, surveyOf(found), [version], {
    bump: undefined,
    newAddresses: false,
    oldClusterStopped: false,
  });

/** The members, each with these marks of a restore. */
const after = (plan: Plan, ...marks: Mark[][]): Site[] =>
  sites.map((site, index) => ({
    ...site,
    restores: marks[index] ? [{ plan, marks: marks[index], beganAtMs: 0 }] : [],
  }));

const placed: Mark[] = ['staged', 'aside', 'placed'];
const finished: Mark[] = [...placed, 'finished'];

test('the revision starts far beyond that of the running cluster, and of an earlier restore', () => {
  const status = { revision: 9e13 } as MemberStatus;
  const plan = planFor(sites.map((site) => ({ ...site, status })));
  expect(plan.revision).toBe(9e13 + 1e9);
  expect(planFor(after(plan, finished, finished, finished))).toMatchObject({
    revision: 9e13 + 2e9,
  });
});

test('an unfinished restore goes on, and gives way to another file unless it is half in place', () => {
  const plan = planFor(sites);
  const other = { sha256: 'other' };
  expect(planFor(after(plan, finished, finished, placed))).toBe(plan);
  expect(planFor(after(plan, ['staged'], []), other).id).not.toBe(plan.id);
  expect(() => planFor(after(plan, placed, placed, ['staged']), other)).toThrow('is unfinished');
  expect(() => planFor(after(plan, placed, placed))).toThrow('m3 has lost its files');
});

test('refuses what would not become the cluster of the backup', () => {
  expect(() => planFor(sites, {}, '3.5.9')).toThrow('etcd 3.5.9 cannot raise the revision');
  const elsewhere = [{ ...members[0], peerUrls: ['http://other:2380'] }];
  expect(() => planFor(sites, { members: elsewhere })).toThrow('run again with `--new-addresses`');
  const invocation = withFlags(['--force-new-cluster']);
  const forced = sites.map((site) => ({
    ...site,
    host: { ...site.host, member: { ...site.host.member, invocation } },
  }));
  expect(() => planFor(forced)).toThrow('m1 has `--force-new-cluster`');
});

test('needs a majority of the hosts, and every member in the cluster file', () => {
  const unreachable = ['m2', 'm3'].map((host) => ({ host, reason: 'No route.', answers: false }));
  expect(() => requireReach({ ...surveyOf(sites.slice(0, 1)), unreachable }, true)).toThrow(
    'only 1 of 3 hosts',
  );
  expect(() => planFor(sites.slice(0, 2))).toThrow('also has m3');
  expect(() => planFor(sites, { members: members.slice(0, 2) })).toThrow(
    'm3 is at http://m3:2380, where the backup has no member',
  );
});

test('the old cluster is the survivor, not a member that leads alone on an empty disk', () => {
  const statuses = [
    { revision: 80, leader: '1', clusterId: 'empty' },
    undefined,
    { revision: 1577, clusterId: 'old' },
  ];
  const { old } = planFor(
    sites.map((site, index) => ({ ...site, status: statuses[index] as MemberStatus })),
  );
  expect(old).toMatchObject({ clusterId: 'old', withLeader: [] });
});

test('an undo starts only members with old data, and refuses if that was deleted', () => {
  const plan = planFor(
    sites.map((site) => ({ ...site, entries: site.name === 'm3' ? ['member'] : [] })),
  );
  plan.old.running.push('m2', 'm3');
  const restored = after(plan, finished, finished, finished);
  const undo = (found: Site[]) =>
    undoSteps(plan, surveyOf(found), { file: 'a.yaml', program: 'drill', saveTo: 'x' });
  expect(() => undo(restored)).toThrow('The old data of m3');
  const steps = undo(restored.map((site) => ({ ...site, entries: [`member.before-${plan.id}`] })));
  const hostsIn = (step: string) => steps.find(({ id }) => id === step)?.commands?.length;
  expect([hostsIn('stop'), hostsIn('start')]).toEqual([3, 1]);
});
