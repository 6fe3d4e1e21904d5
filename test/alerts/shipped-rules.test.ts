import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { syntaxError } from '../../src/alerts/promql.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { metricsOf, testsThatMove } from '../../src/alerts/tests.ts';
import { judged } from '../fixtures/alert-tests.ts';

test('drill has a fault for every rule in compose/alerts.yaml', () => {
  const tests = readRules('compose/alerts.yaml').alerts.map(({ name, expr, severity }) => [
    name,
    ...testsThatMove(metricsOf(expr), severity).map(({ id }) => id),
  ]);
  expect(tests).toEqual([
    ['EtcdMemberDown', 'member-down'],
    ['EtcdQuorumLost', 'quorum-lost'],
    ['EtcdLeaderUnstable', 'leader-changes'],
    ['EtcdDiskSlow', 'disk-slow'],
    ['EtcdSpaceLow', 'space-full'],
    ['EtcdRequestsFailing', 'quorum-lost'],
    ['EtcdCertificateExpires', 'certificates'],
    ['EtcdBackupTooOld', 'timers-stopped'],
    ['EtcdChangesBehind', 'timers-stopped'],
    ['EtcdBackupMissing', 'timers-missing'],
    ['EtcdRehearsalTooOld', 'timers-stopped'],
    ['EtcdRehearsalMissing', 'timers-missing'],
  ]);
});

test('no hint or limit of the tests keeps a rule in compose/alerts.yaml from being right', () => {
  const states = readRules('compose/alerts.yaml').alerts.map((rule) => {
    const fault = { startMs: 90_000 - rule.forMs, endMs: 660_000 };
    return judged(rule, { all: { fault } }).state;
  });
  expect(states).toEqual(Array(12).fill('right'));
});

test('the dashboard asks valid questions', () => {
  const { panels } = JSON.parse(readFileSync('compose/dashboard.json', 'utf8')) as {
    panels: { targets: { expr: string }[] }[];
  };
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  expect(queries).toHaveLength(6);
  expect(queries.map(syntaxError)).toEqual(queries.map(() => undefined));
});
