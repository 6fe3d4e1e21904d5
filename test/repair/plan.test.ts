import { expect, test } from 'vitest';
import type { MemberStatus } from '../../src/etcd/admin-answers.ts';
import { withFlags } from '../../src/etcd/settings.ts';
import { assumedSite } from '../../src/repair/restore/assumed-hosts.ts';
import { planRestore } from '../../src/repair/restore/plan.ts';
import type { Plan } from '../../src/repair/restore/state.ts';
import { requireReach, type Site } from '../../src/repair/restore/survey.ts';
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
    abandon: false,
    waysOut: () => [],
  });

test('the revision starts far beyond that of the running cluster, and of an earlier restore', () => {
  const status = { revision: 9e13 } as MemberStatus;
  const plan = planFor(sites.map((site) => ({ ...site, status })));
  expect(plan.revision).toBe(9e13 + 1e9);
  const restores = [{ plan, marks: ['placed', 'finished'], beganAtMs: 0 }];
  expect(planFor(sites.map((site) => ({ ...site, restores })))).toMatchObject({
    revision: 9e13 + 2e9,
  });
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
