import { expect, test } from 'vitest';
import minorOf from 'semver/functions/minor.js';
import { defaultEtcdVersion } from '../../../src/docker/images/etcd-versions.ts';
import type { FlawId } from '../../../src/etcd/releases/known-flaws.ts';
import {
  bestRelease,
  fixesOf,
  flawsOf,
  hasFlaw,
  isKnownRelease,
} from '../../../src/etcd/releases/releases.ts';

const cluster = { members: ['m1', 'm2', 'm3'], hasAuth: true } as const;

/** By etcd's changelogs: a release with the flaw, and the next one, which lacks it. */
test.each<[FlawId, string, string]>([
  ['14648', '3.4.21', '3.4.22'],
  ['15090', '3.5.6', '3.5.7'],
  ['15247', '3.5.12', '3.5.13'],
  ['17612', '3.4.30', '3.4.31'],
  ['17612', '3.5.12', '3.5.13'],
  ['18667', '3.6.17', '3.7.0'],
  ['18799', '3.5.16', '3.5.17'],
  ['19179', '3.4.35', '3.4.36'],
  ['19179', '3.5.17', '3.5.18'],
  ['20055', '3.5.21', '3.5.22'],
  ['20055', '3.6.0', '3.6.1'],
  ['20271', '3.4.37', '3.4.38'],
  ['20271', '3.5.22', '3.5.23'],
  ['20271', '3.6.4', '3.6.5'],
  ['21516', '3.4.42', '3.4.43'],
  ['21516', '3.5.28', '3.5.29'],
  ['21516', '3.6.9', '3.6.10'],
  ['22386', '3.5.35', '3.5.36'],
  ['GHSA-3wh4-j44w-pg92', '3.5.31', '3.5.32'],
  ['GHSA-3wh4-j44w-pg92', '3.6.12', '3.6.13'],
  ['log entries of 3.5', '3.7.3', '3.7.4'],
])('flaw %s ends between %s and %s', (id, last, fixed) => {
  expect(hasFlaw(last, id)).toBe(true);
  expect(hasFlaw(fixed, id)).toBe(false);
});

test.each<[string, FlawId]>([
  ['3.3.27', '18667'],
  ['3.4.45', '18667'],
  ['3.3.27', 'GHSA-xg4h-6gfc-h4m8'],
  ['3.4.45', 'GHSA-xg4h-6gfc-h4m8'],
  ['3.3.27', '22386'],
  // It came back.
  ['3.5.16', '15247'],
  ['3.7.5', '15247'],
  ['3.4.45', '22376'],
  ['3.5.16', '22376'],
  ['3.7.4', '22376'],
])('etcd %s has flaw %s', (version, id) => {
  expect(hasFlaw(version, id)).toBe(true);
});

test('names the releases that fix a flaw, unless it came back', () => {
  expect(fixesOf('20271')).toEqual(['3.4.38', '3.5.23', '3.6.5']);
  expect(fixesOf('18667')).toEqual(['3.7.0']);
  expect(fixesOf('15247')).toEqual([]);
});

test('lists only flaws that concern the cluster', () => {
  const losses = (members: readonly string[], hasAuth: boolean) =>
    flawsOf('3.5.4', { members, hasAuth }).map(({ id }) => id);
  expect(losses(['m1'], false)).toContain('14370');
  expect(losses(['m1', 'm2', 'm3'], false)).not.toContain('14370');
  expect(losses(['m1'], true)).toContain('14648');
  expect(losses(['m1'], false)).not.toContain('14648');
});

test('chooses the release with the fewest flaws, and tells which losses are left', () => {
  const best = (minor: number) => {
    const found = bestRelease(minor, cluster);
    return [found?.release, ...(found?.losses ?? []).map(({ id }) => id)];
  };
  // 3.4.33 can lose data in fewer ways, but lacks seven fixes.
  expect(best(4)).toEqual(['3.4.45', '15247', '18667', '20055', '22376']);
  expect(best(7)).toEqual(['3.7.5', '15247', '22376']);
  expect(bestRelease(8, cluster)).toBeUndefined();
});

test('knows the releases up to the newest one of each minor version', () => {
  expect(['3.3.0', '3.5.37', '3.6.18', '3.7.5'].filter(isKnownRelease)).toHaveLength(4);
  const unknown = ['3.2.32', '3.5.99', '3.7.6', '3.8.0', '3.8.0-alpha.0', '3.7.0-rc.0', '4.7.0'];
  expect(unknown.filter(isKnownRelease)).toEqual([]);
});

test.for([
  ['22652', ['3.5.36']],
  ['22655', ['3.5.36', '3.6.17', '3.7.4']],
  ['22999', ['3.5.37', '3.6.18', '3.7.5']],
  ['23024', ['3.5.37', '3.6.18', '3.7.5']],
  ['23150', ['3.5.38', '3.6.19', '3.7.6']],
  ['23079', ['3.5.37', '3.6.18', '3.7.5']],
] as const)('knows where %s is fixed', ([id, fixes]) => {
  expect(fixesOf(id)).toEqual(fixes);
});

test('the default is the release that drill advises', () => {
  expect(bestRelease(minorOf(defaultEtcdVersion), cluster)?.release).toBe(defaultEtcdVersion);
  expect(bestRelease(minorOf(defaultEtcdVersion) + 1, cluster)).toBeUndefined();
});
