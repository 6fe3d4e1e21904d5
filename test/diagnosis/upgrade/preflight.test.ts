import minorOf from 'semver/functions/minor.js';
import { describe, expect, test } from 'vitest';
import { factsOf } from '../../../src/cluster/external/machines.ts';
import {
  type FlatMember,
  type FlatState,
  migrateState,
} from '../../../src/diagnosis/migrate-state.ts';
import type { Trial } from '../../../src/etcd/trial.ts';
import * as checks from '../../../src/diagnosis/upgrade/preflight.ts';
import * as doubts from '../../../src/diagnosis/upgrade/unchecked.ts';

// The flat format describes a cluster in the fewest words.
const preflight = (state: FlatState, to: string) => checks.preflight(migrateState(state), to);
const preflightWarnings = (state: FlatState, to: string) =>
  checks.preflightWarnings(migrateState(state), to);
const uncheckedFacts = (state: FlatState, to: string) =>
  doubts.uncheckedFacts(migrateState(state), to);

const member = (name: string, changed: Partial<FlatMember> = {}): FlatMember => ({
  name,
  version: '3.6.16',
  storageVersion: '3.6.0',
  isLearner: false,
  wasLearner: 'unknown',
  dbSizeBytes: 1000,
  quotaBytes: 10_000,
  snapshotIndex: 900,
  ...changed,
});

const cluster = (
  changed: Partial<FlatState> = {},
  eachMember: Partial<FlatMember> = {},
): FlatState => ({
  clusterVersion: '3.6.0',
  oldEntriesUpTo: 500,
  alarms: [],
  revision: 8122,
  compactTo: 8122,
  members: ['m1', 'm2', 'm3'].map((name) => member(name, eachMember)),
  ...changed,
});

/** A cluster on 3.5, whose members have no storage version yet. */
const of35 = (version: string, eachMember: Partial<FlatMember> = {}): FlatState => {
  const { storageVersion: _, quotaBytes: __, ...rest } = member('', { version, ...eachMember });
  const members = ['m1', 'm2', 'm3'].map((name) => ({ ...rest, name }));
  return { ...cluster(), clusterVersion: '3.5.0', members };
};

/** A cluster that runs this release of 3.4. */
const of34 = (version: string, clusterVersion = '3.4.0'): FlatState => ({
  ...of35(version),
  clusterVersion,
});

const alone = (facts: FlatState): FlatState => ({
  ...facts,
  members: facts.members.slice(0, 1),
});

const v = (version: string): Partial<FlatMember> => ({ version });
const unknownLog = { oldEntriesUpTo: 'unknown' } as const;

describe('allows', () => {
  test.each<[string, FlatState, string]>([
    ['a patch release', cluster(), '3.6.17'],
    ['the next minor version, if no member would replay old entries', cluster(), '3.7.3'],
    ['3.7 for a cluster created with 3.6', cluster({ oldEntriesUpTo: 0 }), '3.7.3'],
    ['3.6 from the first 3.5 release that the guide allows', of35('3.5.32'), '3.6.16'],
    ['3.7 from the first 3.6 release that the guide allows', cluster({}, v('3.6.11')), '3.7.4'],
    ['3.7 from 3.6 with old log entries that it skips', cluster({ ...unknownLog }), '3.7.4'],
    ['the first 3.5 release without avoidable data loss', of34('3.4.23'), '3.5.23'],
    ['3.5 from 3.4 without authentication', { ...of34('3.4.23'), hasAuth: false }, '3.5.35'],
    ['3.4 from 3.5, if its members can join newer ones', of35('3.5.35'), '3.4.45'],
    ['3.4 from 3.3 with authentication', { ...of34('3.3.27', '3.3.0'), hasAuth: true }, '3.4.45'],
    ['a release whose only data losses are in all of 3.5', of35('3.5.36'), '3.5.35'],
    ['a database without a quota', cluster({}, { quotaBytes: -1 }), '3.6.17'],
    [
      'a patch release while the storage version follows an upgrade',
      cluster({}, { storageVersion: '3.5.0' }),
      '3.6.17',
    ],
    [
      'a member back to 3.5 while others are still on 3.5',
      {
        ...of35('3.5.35'),
        members: [member('m1', { storageVersion: '3.5.0' }), ...of35('3.5.35').members.slice(1)],
      },
      '3.5.35',
    ],
    [
      'the target version of a downgrade',
      cluster({ downgradesTo: '3.6.0' }, { version: '3.7.3' }),
      '3.6.16',
    ],
    [
      'a patch release of 3.7',
      cluster(
        { clusterVersion: '3.7.0', ...unknownLog },
        { version: '3.7.2', storageVersion: '3.7.0', snapshotIndex: 'unknown' },
      ),
      '3.7.3',
    ],
    ['a flag that the version supports', cluster({}, { flags: ['--pre-vote=true'] }), '3.7.3'],
    ['an experimental flag on 3.6', of35('3.5.35', { flags: ['--experimental-x=1'] }), '3.6.16'],
  ])('%s', (_, facts, to) => {
    expect(preflight(facts, to)).toEqual([]);
  });
});

const stillIn35 =
  'this one still can delete the keys of leases that were kept alive, after the leader was paused; it leaves members with different data after a transaction that writes and reads a compacted revision; it can lose keys in a compaction to the very transaction that deleted and rewrote them';
const stillIn34 = stillIn35.replace(
  'revision; ',
  '$&it can leave members with different data after `--force-new-cluster`; ',
);

describe('rejects an upgrade', () => {
  test.each<[string, FlatState, string, string, string]>([
    [
      'never-started',
      cluster({
        listed: [
          { id: '8e9e', name: '', peerUrls: ['http://m4:2380'], clientUrls: [], isLearner: false },
        ],
      }),
      '3.6.16',
      'the member 8e9e was added at http://m4:2380, but has never started, and counts for the quorum',
      'Start it with empty data and WAL directories and `--initial-cluster-state existing --initial-cluster NAME=http://m4:2380`, where NAME is its `--name`. If it stops again, read its log. Or remove it: `etcdctl member remove 8e9e`.',
    ],
    [
      'peer-address',
      cluster({
        listed: ['m1', 'm2', 'm3'].map((name) => ({
          id: name,
          name,
          peerUrls: [`http://${name}:2380`],
          clientUrls: [],
          isLearner: false,
        })),
        members: [
          member('m1', { id: 'm1', reaches: ['m2', 'm3'] }),
          member('m2', { id: 'm2', reaches: ['m1'] }),
          member('m3', { id: 'm3', reaches: ['m1'] }),
        ],
      }),
      '3.6.16',
      'm2 and m3 cannot connect to each other: if m1 fails, nobody can write',
      'Check the network and the firewalls between the peer ports of m2 and m3. If these are fine, another member may have a longer `--raft-read-timeout` in a variable or file: `--on` checks this.',
    ],
    [
      'downgrade-left-enabled',
      cluster({ downgradesTo: '3.5.0' }),
      '3.6.17',
      'a downgrade to 3.5.0 is still enabled',
      'Run `etcdctl downgrade cancel`, with `etcdctl` 3.6 or later. It may time out although it worked, so check again.',
    ],
    [
      'v2-data',
      { ...of35('3.5.35'), v2Keys: 'some' },
      '3.6.16',
      'the store of the v2 API has keys, with which 3.6.16 does not start',
      'Let programs that use them, such as Patroni with `etcd:`, use the API v3 (`etcd3:`). Only then delete them with `ETCDCTL_API=2 etcdctl --endpoints URL rm --recursive KEY` (of 3.5 or older). If `ETCDCTL_API=2 etcdctl user list` or `role list` shows any but the role root, remove them. If that needs a login, first run `auth disable` as root, which opens the v2 API to every client. Restart each member without `--enable-v2`, but with `--snapshot-count=100` (in place of `ETCD_SNAPSHOT_COUNT`, if that is set) until it has written a snapshot, which takes 100 writes, and look with `etcdutl check v2store --data-dir DIR` of etcd 3.5 (3.5.32 or later) on each host. Then confirm with `--v2store-checked`, which has no effect while a member serves keys.',
    ],
    // github.com/patroni/patroni/issues/3279
    [
      'v2-data',
      { ...of34('3.3.27', '3.3.0'), v2Keys: 'some' },
      '3.4.45',
      'the store of the v2 API has keys, and 3.4.45 serves that API only with `--enable-v2`',
      'Let programs that use them, such as Patroni with `etcd:`, use the API v3 (`etcd3:`), or start every member on 3.4.45 with this flag. Then confirm with `--v2store-checked`.',
    ],
    [
      'v2-data',
      { ...of34('3.3.27', '3.3.0'), v2Keys: 'unread' },
      '3.4.45',
      'the store of the v2 API could not be read. It may have keys, and 3.4.45 serves that API only with `--enable-v2`',
      'Let programs that use them, such as Patroni with `etcd:`, use the API v3 (`etcd3:`), or start every member on 3.4.45 with this flag. Then confirm with `--v2store-checked`.',
    ],
    [
      'v2-data',
      { ...of35('3.5.35'), v2Keys: 'unknown' },
      '3.6.16',
      'the store of the v2 API may have data, with which 3.6.16 does not start',
      'Run `etcdutl check v2store --data-dir DIR` of etcd 3.5 (3.5.32 or later) on the host of each member. If it finds data in WAL records, restart the member without `--enable-v2`, but with `--snapshot-count=100` (in place of `ETCD_SNAPSHOT_COUNT`, if that is set) until it has written a snapshot, which takes 100 writes. If it finds keys in the store, start all members with `--enable-v2`, and run this command again: it says how to remove them. Then confirm with `--v2store-checked`.',
    ],
    [
      'skipped-minor',
      of35('3.5.35'),
      '3.7.3',
      '3.7.3 is 2 minor versions above the cluster version 3.5.0; etcd upgrades one at a time',
      'Upgrade every member to 3.6.18, and wait until the cluster version is 3.6.0.',
    ],
    [
      'downgrade-not-enabled',
      cluster(),
      '3.5.35',
      'the cluster version is 3.6.0, and no downgrade is enabled',
      'Run `etcdctl downgrade enable 3.5`, and wait until the cluster version is 3.5.0.',
    ],
    [
      'downgrade-not-enabled',
      cluster({ downgradesTo: '3.5.0' }),
      '3.5.35',
      'a downgrade to 3.5.0 is enabled, but the cluster version is still 3.6.0',
      'Wait until the cluster version is 3.5.0.',
    ],
    [
      'downgrade-not-enabled',
      cluster({ clusterVersion: '3.7.0' }, { storageVersion: '3.7.0' }),
      '3.5.35',
      '3.5.35 is 2 minor versions below the cluster version 3.7.0; etcd downgrades one at a time',
      'Downgrade to 3.6.18.',
    ],
    [
      'downgrade-not-enabled',
      of34('3.4.45'),
      '3.3.27',
      'etcd cannot downgrade from 3.4.0 to 3.3.27',
      'Restore a snapshot from before the upgrade.',
    ],
    [
      'auth-entries',
      { ...of34('3.4.45'), hasAuth: true },
      '3.5.36',
      "authentication is on, and members of 3.4 and 3.5 cannot read each other's log entries about users (https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/)",
      'Turn it off with `etcdctl auth disable`, and on again when every member runs 3.5.',
    ],
    [
      'auth-entries',
      { ...of35('3.5.36'), hasAuth: 'unknown' },
      '3.4.45',
      "authentication may be on, and members of 3.4 and 3.5 cannot read each other's log entries about users (https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/)",
      'Turn it off with `etcdctl auth disable`, and delete all users.',
    ],
    [
      'minimum-release',
      cluster({}, v('3.6.10')),
      '3.7.4',
      'm1 runs 3.6.10, m2 runs 3.6.10, m3 runs 3.6.10, and etcd requires 3.6.11 or later before 3.7 (https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/)',
      'Upgrade every member to 3.6.18.',
    ],
    [
      'minimum-release',
      of35('3.5.31'),
      '3.6.17',
      'm1 runs 3.5.31, m2 runs 3.5.31, m3 runs 3.5.31, and etcd requires 3.5.32 or later before 3.6 (https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/)',
      'Upgrade every member to 3.5.37.',
    ],
    [
      'storage-version',
      cluster({ members: [member('m1', { storageVersion: '3.7.0' }), member('m2')] }),
      '3.6.16',
      'the storage version of m1 is 3.7.0, and the cluster version is 3.6.0',
      'Wait until both are 3.6.0.',
    ],
    [
      'known-data-loss',
      of34('3.4.23'),
      '3.5.2',
      '3.5.2 can leave members with different data after a restart if leases have negative ids (https://github.com/etcd-io/etcd/issues/13676), and can leave members with different data after a SIGKILL under load (https://github.com/etcd-io/etcd/issues/13766), and can leave members with different data after one recovered from a snapshot (https://github.com/etcd-io/etcd/issues/14648), and can leave members with different data after a crash during a defragmentation (https://github.com/etcd-io/etcd/issues/14733), and can leave members with different data after `--force-new-cluster` (https://github.com/etcd-io/etcd/issues/20055), and can corrupt a member that catches up from a snapshot during a defragmentation (https://github.com/etcd-io/etcd/issues/20271)',
      `Choose 3.5.37 instead. No release of 3.5 is without such flaws: ${stillIn35}.`,
    ],
    [
      'known-data-loss',
      alone(of34('3.4.23')),
      '3.5.4',
      '3.5.4 can lose acknowledged writes of a single-member cluster (https://github.com/etcd-io/etcd/issues/14370), and can leave members with different data after one recovered from a snapshot (https://github.com/etcd-io/etcd/issues/14648), and can leave members with different data after a crash during a defragmentation (https://github.com/etcd-io/etcd/issues/14733), and can leave members with different data after `--force-new-cluster` (https://github.com/etcd-io/etcd/issues/20055), and can corrupt a member that catches up from a snapshot during a defragmentation (https://github.com/etcd-io/etcd/issues/20271)',
      `Choose 3.5.37 instead. No release of 3.5 is without such flaws: ${stillIn35}.`,
    ],
    [
      'known-data-loss',
      alone(of34('3.3.25', '3.3.0')),
      '3.4.20',
      '3.4.20 can leave members with different data after a restart (https://github.com/etcd-io/etcd/issues/14355), and can lose acknowledged writes of a single-member cluster (https://github.com/etcd-io/etcd/issues/14370), and can leave members with different data after one recovered from a snapshot (https://github.com/etcd-io/etcd/issues/14648), and can corrupt a member that catches up from a snapshot during a defragmentation (https://github.com/etcd-io/etcd/issues/20271)',
      `Choose 3.4.45 instead. No release of 3.4 is without such flaws: ${stillIn34}.`,
    ],
    [
      'promoted-learners',
      of35('3.5.16'),
      '3.6.16',
      'members that were promoted from learners (the member list does not show which) become learners again after an upgrade from 3.5.16 to 3.6.16, and members that were removed can come back and cost the quorum',
      'Upgrade every member to 3.5.37, then restart each one again.',
    ],
    [
      'promoted-learners',
      of35('3.5.25', { wasLearner: true }),
      '3.6.16',
      'promoted learners (m1, m2, m3) become learners again after an upgrade from 3.5.25 to 3.6.16, and members that were removed can come back and cost the quorum',
      'Upgrade every member to 3.5.37, then restart each one again.',
    ],
    [
      'old-entries',
      cluster({ members: [member('m1'), member('m2', { snapshotIndex: 499 }), member('m3')] }),
      '3.7.3',
      '3.7.3 panics on log entries from before 3.6, which m2 would replay (up to entry 500)',
      'Choose 3.7.4 or later. Or, once the cluster version is 3.6.0, restart each member on 3.6 with `--snapshot-count=100` (in place of `ETCD_SNAPSHOT_COUNT`, if that is set), then make more than 100 writes, wait for a new `saved snapshot to disk` in each log (those at the start are of old entries), and confirm with `--snapshots-written`. If no member ever ran 3.5, not even in a canceled downgrade, there are no such entries: confirm it, too.',
    ],
    [
      'old-entries',
      cluster({ oldEntriesUpTo: 'unknown' }, { snapshotIndex: 'unknown' }),
      '3.7.3',
      '3.7.3 panics on log entries from before 3.6, which m1, m2, m3 may replay',
      'Choose 3.7.4 or later. Or, once the cluster version is 3.6.0, restart each member on 3.6 with `--snapshot-count=100` (in place of `ETCD_SNAPSHOT_COUNT`, if that is set), then make more than 100 writes, wait for a new `saved snapshot to disk` in each log (those at the start are of old entries), and confirm with `--snapshots-written`. If no member ever ran 3.5, not even in a canceled downgrade, there are no such entries: confirm it, too.',
    ],
    [
      'old-entries',
      cluster(
        { clusterVersion: '3.7.0', ...unknownLog },
        { version: '3.7.4', storageVersion: '3.7.0', snapshotIndex: 'unknown' },
      ),
      '3.7.3',
      '3.7.3 panics on log entries from before 3.6, which m1, m2, m3 may replay',
      'Choose 3.7.4 or later. Or, before the change, restart each member with `--snapshot-count=100` (in place of `ETCD_SNAPSHOT_COUNT`, if that is set), then make more than 100 writes, wait for a new `saved snapshot to disk` in each log (those at the start are of old entries), and confirm with `--snapshots-written`. If no member ever ran 3.5, not even in a canceled downgrade, there are no such entries: confirm it, too.',
    ],
    [
      'storage-version',
      cluster({ members: [member('m1', { storageVersion: '3.5.0' }), member('m2')] }),
      '3.7.3',
      'the storage version of m1 is 3.5.0, and the cluster version is 3.6.0',
      'Wait until both are 3.6.0.',
    ],
    [
      'unhealthy-member',
      cluster({
        members: [
          member('m1', { version: '', unhealthy: 'it does not answer' }),
          member('m2', { reaches: [] }),
        ],
      }),
      '3.6.17',
      'm1 is not healthy (it does not answer)',
      expect.stringMatching(/^Start m1, and read its log/),
    ],
    [
      'active-alarm',
      cluster({ alarms: [{ alarm: 'NOSPACE', memberId: 'ab' }] }, { dbSizeBytes: 9900 }),
      '3.6.17',
      'the alarm NOSPACE is active: the database is full, and etcd refuses writes',
      expect.stringContaining(
        'free space in this order: `etcdctl compact 8122 --physical --command-timeout 10m`, `etcdctl defrag --command-timeout 10m`, `etcdctl alarm disarm`.',
      ),
    ],
    [
      'learner',
      cluster({ members: [member('m1', { isLearner: true, id: 'ab' })] }),
      '3.6.17',
      'm1 is a learner, which does not vote, and refuses to hash its values for a comparison',
      'Promote it once it is in sync, or remove it: `etcdctl member promote ab`.',
    ],
    [
      'space',
      cluster({ members: [member('m1', { dbSizeBytes: 9000, id: 'ab' })] }),
      '3.6.17',
      'the database of m1 uses 90% of its quota of 9.8 KiB: nobody can write once it is full',
      'A defragmentation needs room for a copy of 8.8 KiB on the disk of each member, or etcd crashes: check that with `df`. Free space in this order, or restart all members with a larger `--quota-backend-bytes` (inside their `--config-file` or as `ETCD_…` variables, if they are set up that way): `etcdctl compact 8122 --physical --command-timeout 10m`, `etcdctl defrag --command-timeout 10m`.',
    ],
    [
      'certificates',
      cluster({
        takenAt: '2026-01-10T00:00:00.000Z',
        certificates: [
          { whose: 'the peer certificate of m1', endsAt: '2026-01-09T00:00:00.000Z' },
          { whose: 'the certificate of m1', endsAt: '2026-01-20T00:00:00.000Z' },
        ],
      }),
      '3.6.17',
      'the peer certificate of m1 has expired (2026-01-09)',
      'Renew it.',
    ],
    [
      'removed-flags',
      cluster({ members: [member('m1', { flags: ['--experimental-initial-corrupt-check'] })] }),
      '3.7.3',
      'm1 is started with `--experimental-initial-corrupt-check`, which 3.7.3 does not support',
      'Remove the flag, or replace it: most keep their name without `experimental-`, and some became `--feature-gates`.',
    ],
    [
      'removed-flags',
      alone(of35('3.5.35', { flags: ['--enable-v2'] })),
      '3.6.16',
      'm1 is started with `--enable-v2`, which 3.6.16 does not support',
      'Remove the flag, once no program uses the v2 API, as Patroni does with `etcd:`.',
    ],
    [
      'removed-flags',
      alone(of35('3.5.35', { commandLine: ['--name', '--proxy'] })),
      '3.6.16',
      'm1 is started with `--proxy`, which 3.6.16 does not support',
      'Remove the flag, or replace it with one that `etcd --help` of 3.6.16 lists.',
    ],
  ])('by %s, as %#', (rule, facts, to, why, first) => {
    expect(preflight(facts, to)).toEqual([{ rule, why, first }]);
  });

  // github.com/canonical/k8s-snap/pull/2795
  test('while a member does not start, because it runs the older version already', () => {
    const members = [
      member('m1'),
      member('m2'),
      member('m3', { version: '', storageVersion: undefined }),
    ];
    expect(preflight(cluster({ members }), '3.5.35')).toMatchObject([
      { rule: 'unhealthy-member' },
      {
        rule: 'downgrade-not-enabled',
        why: 'the cluster version is 3.6.0, and no downgrade is enabled',
        first:
          'Start m3 with etcd 3.6, run `etcdctl downgrade enable 3.5`, and wait until the cluster version is 3.5.0.',
      },
    ]);
  });

  test('to a release of 3.4 that cannot join members of 3.5', () => {
    expect(preflight(of35('3.5.35'), '3.4.31')).toContainEqual({
      rule: 'downgrade-not-enabled',
      why: '3.4.31 cannot join members of 3.5; etcd requires 3.4.32 or later',
      first: 'Choose 3.4.45 instead.',
    });
  });

  test.each([
    ['3.4.45', '--ca-file=/ca.pem'],
    ['3.5.36', '--debug'],
    ['3.5.36', '-log-output=stderr'],
    ['3.5.36', '--log-package-levels=etcdserver=DEBUG'],
    ['3.5.36', '--experimental-backend-bbolt-freelist-type=map'],
    ['3.5.36', '--logger=capnslog'],
    ['3.6.17', '--proxy-read-timeout=5'],
    ['3.7.4', '--discovery-proxy=http://proxy'],
  ])('to %s with the flag %s', (to, flag) => {
    const before = `3.${minorOf(to) - 1}.0`;
    const facts = { ...of35('3.5.36'), clusterVersion: before };
    const started = (flags: string[]) =>
      preflight({ ...facts, members: [{ ...facts.members[0]!, flags }] }, to).filter(
        ({ rule }) => rule === 'removed-flags',
      );
    expect(started([flag])).toHaveLength(1);
    expect(started(['--logger=zap', '--log-outputs=stderr', '--discovery-srv=x'])).toEqual([]);
  });

  test('for every reason that applies, in the order in which people must act', () => {
    const facts = of35('3.5.16', { unhealthy: 'no leader', flags: ['--enable-v2=true'] });
    expect(preflight(facts, '3.7.3').map(({ rule }) => rule)).toEqual([
      'unhealthy-member',
      'unhealthy-member',
      'unhealthy-member',
      'promoted-learners',
      'removed-flags',
      'removed-flags',
      'removed-flags',
      'skipped-minor',
    ]);
  });
});

test.each([
  ['3.5.35', ['m1 is started with `--feature-gates`, which 3.5.35 does not support']],
  ['3.6.17', []],
])('a flag that came with 3.6 and a change to %s', (to, whys) => {
  const commandLine = ['--name', '--discovery-srv', '--feature-gates'];
  const refusals = preflight(cluster({ members: [member('m1', { commandLine })] }), to);
  expect(refusals.filter(({ rule }) => rule === 'removed-flags').map(({ why }) => why)).toEqual(
    whys,
  );
});

test.each([
  ['--socket-reuse-port', '3.4.45', 1],
  ['--v2-deprecation=write-only', '3.4.45', 1],
  ['--tls-min-version', '3.4.45', 0],
  ['--socket-reuse-port', '3.5.36', 0],
])('%s on 3.5, and a change to %s: %i refusals', (flag, to, count) => {
  const refusals = preflight(alone(of35('3.5.35', { commandLine: [flag] })), to);
  expect(refusals.filter(({ rule }) => rule === 'removed-flags')).toHaveLength(count);
});

test.each([
  ['--discovery-fallback=proxy', 1],
  ['--discovery-fallback=exit', 0],
  ['--auto-compaction-mode=', 1],
  ['--auto-compaction-mode=periodic', 0],
])('%s on the command line, and an upgrade to 3.6: %i refusals', (flag, count) => {
  for (const flags of [undefined, [flag.replace(/=.*/, '')]]) {
    const members = [member('m1', { commandLine: [flag], flags })];
    const refusals = preflight(cluster({ members }), '3.6.16');
    expect(refusals.filter(({ rule }) => rule === 'removed-flags')).toHaveLength(count);
  }
});

test('blocks a downgrade by two minor versions while the first one is only enabled', () => {
  const enabled = cluster({ clusterVersion: '3.5.0' }, { storageVersion: '3.5.0' });
  expect(preflight(enabled, '3.4.45').map(({ why }) => why)).toContain(
    '3.4.45 is more than one minor version below m1, m2 and m3; etcd downgrades one at a time',
  );
});

test.each([
  ['true', 3],
  ['false', 0],
])('with `--force-new-cluster=%s`, %i members must not restart', (value, count) => {
  const state = cluster({}, { settings: { 'force-new-cluster': value } });
  expect(preflight(state, '3.7.3').filter(({ rule }) => rule === 'own-cluster')).toHaveLength(
    count,
  );
});

test.each([
  ['3.7.3', 1, 0],
  ['3.6.17', 0, 1],
])('no member reaches m3, and a change to %s: %i refusals, %i warnings', (to, refused, warned) => {
  const names = ['m1', 'm2', 'm3'];
  const state = cluster({
    listed: names.map((name) => ({
      id: name,
      name,
      peerUrls: [`http://${name}:2380`],
      clientUrls: [],
      isLearner: false,
    })),
    members: names.map((id) =>
      member(id, { id, reaches: ['m1', 'm2'].filter((other) => other !== id) }),
    ),
  });
  const found = { rule: 'peer-address', why: expect.stringContaining('can connect to m3') };
  expect(preflight(state, to)).toMatchObject(Array.from({ length: refused }, () => found));
  expect(preflightWarnings(state, to)).toMatchObject(Array.from({ length: warned }, () => found));
});

test.each([
  [{ commandLine: ['--v2-deprecation=write-only-skip-check'] }, '3.6.12', 1],
  [{ commandLine: ['--v2-deprecation=write-only-skip-check'] }, '3.6.13', 0],
  [{ commandLine: ['--v2-deprecation=write-only-skip-check'] }, '3.5.31', 1],
  [{ commandLine: ['--v2-deprecation=write-only-skip-check'] }, '3.7.0', 0],
  [{ commandLine: ['--v2-deprecation=write-only'] }, '3.6.12', 0],
  ...(['true', 'false'] as const).map((value): [Partial<FlatMember>, string, number] => [
    factsOf({
      command: [],
      environment: [
        'ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION=true',
        'ETCD_LISTEN_PEER_URLS=https://a:2380',
        `ETCD_PEER_CLIENT_CERT_AUTH=${value}`,
      ],
    }),
    '3.7.4',
    Number(value === 'true'),
  ]),
  [{ flags: ['discovery'], settings: { discovery: '' } }, '3.7.4', 0],
  [
    { flags: ['ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION', '--peer-trusted-ca-file'] },
    '3.7.4',
    1,
  ],
  [
    { flags: ['ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION', '--peer-auto-tls'] },
    '3.7.4',
    0,
  ],
  [
    {
      flags: ['ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION', '--peer-trusted-ca-file'],
      settings: { 'listen-peer-urls': 'http://a:2380' },
    },
    '3.7.4',
    0,
  ],
  [
    { flags: ['ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION', '--peer-trusted-ca-file'] },
    '3.6.17',
    0,
  ],
  [{ flags: ['peer-skip-client-san-verification', 'peer-trusted-ca-file'] }, '3.7.4', 0],
  [
    {
      version: '3.7.3',
      flags: ['ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION', '--peer-trusted-ca-file'],
    },
    '3.7.4',
    0,
  ],
  [
    {
      version: '3.5.35',
      flags: ['ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION', 'ETCD_PEER_CLIENT_CERT_AUTH'],
    },
    '3.5.36',
    0,
  ],
  [
    { flags: ['ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION', 'ETCD_PEER_CLIENT_CERT_AUTH'] },
    '3.5.36',
    1,
  ],
])('%j, and a change to %s: %i refusals', (started, to, count) => {
  const refusals = preflight(cluster({ members: [member('m1', started)] }), to);
  expect(refusals.filter(({ rule }) => /removed-flags|lost-settings/.test(rule))).toHaveLength(
    count,
  );
});

test.each([
  ['3.3.25', ['ETCD_PEER_CERT_FILE=a', 'ETCD_PEER_CA_FILE=ca'], undefined, 1],
  ['3.3.25', ['ETCD_CERT_FILE=a', 'ETCD_CA_FILE=ca'], undefined, 1],
  ['3.3.25', ['ETCD_CERT_FILE=a', 'ETCD_CA_FILE=ca', 'ETCD_TRUSTED_CA_FILE=ca'], undefined, 0],
  ['3.3.25', ['ETCD_PEER_CA_FILE=ca'], undefined, 0],
  ['3.4.23', ['ETCD_PEER_CERT_FILE=a', 'ETCD_PEER_CA_FILE=ca'], undefined, 0],
  ['3.3.25', [], { 'client-transport-security': { 'cert-file': 'a', 'ca-file': 'ca' } }, 1],
  ['3.3.25', [], { 'peer-transport-security': { 'cert-file': 'a', 'ca-file': 'ca' } }, 1],
  ['3.5.35', ['ETCD_PEER_CERT_FILE=a', 'ETCD_PEER_CLIENT_CERT_FILE=b'], undefined, 1],
  ['3.5.35', ['ETCD_V2_DEPRECATION=write-only'], undefined, 0],
  [
    '3.3.25',
    ['ETCD_PEER_CERT_FILE=a', 'ETCD_PEER_CA_FILE=ca', 'ETCD_LISTEN_PEER_URLS=http://a:1'],
    undefined,
    0,
  ],
] as const)(
  '%s with %j and the file %j, and a change to 3.4',
  (version, variables, file, count) => {
    const inFile = file && { file: { ...file, 'enable-grpc-gateway': true } };
    const facts = factsOf({ command: [], environment: [...variables], ...inFile });
    const refusals = preflight(
      cluster({ members: [member('m1', { ...facts, version })] }),
      '3.4.45',
    );
    expect(refusals.filter(({ rule }) => rule === 'lost-settings')).toHaveLength(count);
  },
);

test('only warns if the client certificate expires soon, because many last just hours', () => {
  const certificates = [{ whose: 'the client certificate', endsAt: '2027-01-01T08:00:00.000Z' }];
  const state = cluster({ certificates, takenAt: '2027-01-01T00:00:00.000Z' });
  expect(preflight(state, '3.6.17')).toEqual([]);
  expect(preflightWarnings(state, '3.6.17')).toHaveLength(1);
});

test.each([
  ['3.6.17', {}, ['downgrade-not-enabled']],
  ['3.6.17', { downgradesTo: '3.6.0' }, []],
  ['3.6.17', { members: [member('m1'), member('m2', { version: '3.7.3' })] }, []],
  ['3.7.4', {}, []],
])('right after the last member was upgraded, a change to %s with %j', (to, change, rules) => {
  const state = { ...cluster({}, { version: '3.7.3' }), ...change };
  expect(preflight(state, to).map(({ rule }) => rule)).toEqual(rules);
});

test.each([
  [true, '3.4.45', ['auth-entries']],
  ['unknown', '3.4.45', ['auth-entries']],
  [false, '3.4.45', []],
  [true, '3.5.36', []],
] as const)('without authentication, users (%s) and %s give %j', (hasUsers, to, rules) => {
  const state = { ...of35('3.5.35'), hasAuth: false, hasUsers };
  expect(preflight(state, to).map(({ rule }) => rule)).toEqual(rules);
});

test('peer certificates with SHA-1 block a change, unless the member has no peers', () => {
  const certificates = [{ whose: 'the peer certificate of m1', hasSha1: true }];
  const state = { ...of34('3.3.27', '3.3.0'), certificates };
  expect(preflight(state, '3.4.45')).toMatchObject([{ rule: 'sha1-certificates' }]);
  expect(preflight(alone(state), '3.4.45')).toEqual([]);
});

test.each([
  ['3.5.22', 'the peer certificate of m1', 0, true],
  ['3.5.23', 'the peer certificate of m1', 0, false],
  ['3.5.23', 'the peer certificate of m1', 9000, true],
  ['3.5.22', 'the certificate of m1', 0, false],
])(
  'with a member on %s, SHA-1 in %s from %d ms on blocks: %s',
  (version, whose, beginsMs, blocks) => {
    const certificates = [{ whose, hasSha1: true, beginsAt: new Date(beginsMs).toISOString() }];
    const state = of35('3.5.23', { startedAtMs: 1000 });
    const members = state.members.with(2, { ...state.members[2]!, version });
    const found = preflight({ ...state, members, certificates }, '3.5.36');
    expect(found.some(({ rule }) => rule === 'sha1-certificates')).toBe(blocks);
  },
);

test.each([
  ['the client certificate', { hasSha1: true }, true, ['sha1-certificates']],
  ['the client certificate', { hasSha1: true }, false, []],
  ['the client certificate', { hasNegativeSerial: true }, true, ['negative-serials']],
  ['the certificate of the authority', { hasNegativeSerial: true }, true, ['negative-serials']],
  ['the certificate of m1', { hasNegativeSerial: true }, false, ['negative-serials']],
])('%s with %j, if clients need one: %s', (whose, flaw, needsCertificate, rules) => {
  const state = { ...alone(of35('3.5.16')), needsCertificate, certificates: [{ whose, ...flaw }] };
  expect(preflight(state, '3.5.36').map(({ rule }) => rule)).toEqual(rules);
});

test.each([
  ['3.5.14', ['allowed-names']],
  ['3.5.15', []],
])('an allowed name with a comma on %s', (version, rules) => {
  const state = of35(version, { commandLine: ['--peer-cert-allowed-cn=Acme, Inc.'] });
  const certificates = [{ whose: 'the peer certificate of m1', commonName: 'Acme, Inc.' }];
  expect(preflight({ ...state, certificates }, '3.5.36').map(({ rule }) => rule)).toEqual(rules);
});

test.each([
  ['--peer-crl-file=ca.crl', '3.6.17', 1],
  ['--client-crl-file=ca.crl', '3.6.17', 1],
  ['--peer-crl-file=', '3.6.17', 0],
  ['--peer-crl-file=ca.crl', '3.5.36', 0],
])('%s before a change to %s leaves %i doubts', (flag, to, count) => {
  const facts = uncheckedFacts(of35('3.5.35', { commandLine: [flag] }), to);
  expect(facts.filter(({ what, isUsual }) => !isUsual && what.includes('DER'))).toHaveLength(count);
});

test.each([
  ['3.5.16', [false]],
  ['3.5.24', []],
])('a negative serial number in the bundle of authorities, from %s', (version, areUsual) => {
  const whose = 'the certificate of the authority';
  const certificates = [{ whose, endsAt: '2099-01-01', hasNegativeSerialInFile: true }];
  const facts = uncheckedFacts({ ...of35(version, {}), certificates }, '3.5.35');
  expect(
    facts.filter(({ what }) => what.includes('negative serial')).map(({ isUsual }) => isUsual),
  ).toEqual(areUsual);
});

test.each([
  ['3.5.16', '2099-01-01', true],
  ['3.5.35', '2099-01-01', false],
  ['3.5.16', undefined, false],
])(
  'from %s, a newer Go may refuse a certificate that ends on %s: %s',
  (version, endsAt, isSaid) => {
    const certificates = [{ whose: 'the certificate of m1', ...(endsAt && { endsAt }) }];
    const facts = uncheckedFacts({ ...of35(version, {}), certificates }, '3.5.35');
    expect(facts.some(({ name }) => name === 'new-go')).toBe(isSaid);
  },
);

/** The ids are those of a real cluster of 3.5.35 that never changed its members. */
function withIds(first: string) {
  const state = of35('3.5.35');
  const ids = [first, '7ff3e5512bd3764', 'b9f36fc78b5244d'];
  const members = state.members.map((each, index) => ({ ...each, id: ids[index] }));
  return { ...state, members, clusterId: '384a4c613ef9fb5d' };
}

test.each([
  ['three members', of35('3.5.35'), '3.6.16', 1],
  ['the first members of the cluster', withIds('b84976dd000307df'), '3.6.16', 0],
  ['a member that joined later', withIds('d387c6e1874d0c6a'), '3.6.16', 1],
  ['a patch release', of35('3.5.35'), '3.5.36', 0],
  ['a single member', alone(of35('3.5.35')), '3.6.16', 0],
  ['members that never were learners', of35('3.5.35', { wasLearner: false }), '3.6.16', 0],
  ['a release that is blocked for it', of35('3.5.16'), '3.6.16', 0],
  ['members on 3.6', cluster(), '3.6.17', 0],
])('says that it cannot see old promotions: %s', (_, state, to, count) => {
  const facts = uncheckedFacts(state, to).filter(({ name }) => name === 'promoted-learners');
  expect(facts).toMatchObject(Array.from({ length: count }, () => ({ isUsual: false })));
});

test.each([
  ['b84976dd000307df', false],
  ['d387c6e1874d0c6a', true],
])('speaks of promoted learners only if a member joined later: %s', (first, isSaid) => {
  const state = withIds(first);
  const members = state.members.map((each) => ({ ...each, version: '3.5.16' }));
  const found = preflight({ ...state, members }, '3.6.16').find(
    ({ rule }) => rule === 'promoted-learners',
  );
  expect(found?.why.includes('learners')).toBe(isSaid);
});

test('an expired peer certificate blocks a change, unless the member has no peers', () => {
  const certificates = [{ whose: 'the peer certificate of m1', endsAt: '2026-01-01' }];
  const state = cluster({ certificates, takenAt: '2027-01-01' });
  expect(preflight(state, '3.6.17')).toMatchObject([{ rule: 'certificates' }]);
  expect(preflight(alone(state), '3.6.17')).toEqual([]);
  expect(preflightWarnings(alone(state), '3.6.17')).toHaveLength(1);
});

test('does not cancel a downgrade from 3.6 whose last member is down', () => {
  const state = of35('3.5.35');
  const rulesWith = (members: FlatState['members']) =>
    preflight({ ...state, members, downgradesTo: '3.4.0' }, '3.5.35').map(({ rule }) => rule);
  expect(rulesWith(state.members)).toEqual(['downgrade-left-enabled']);
  const down = { ...state.members[0]!, version: '', unhealthy: 'down' };
  expect(rulesWith(state.members.with(0, down))).toEqual(['unhealthy-member']);
});

test('a certificate with a rare extension leaves the verdict unknown', () => {
  const certificates = [{ whose: 'the certificate of m1', hasRepeatedPolicy: true }];
  expect(uncheckedFacts({ ...alone(of35('3.5.22')), certificates }, '3.5.36')).toContainEqual(
    expect.objectContaining({ name: 'rare-certificates', isUsual: false }),
  );
});

test.for([
  ['unknown', '3.4.45', 1],
  ['none', '3.4.45', 0],
  ['unknown', '3.3.27', 0],
] as const)('with %s v2 keys on 3.3, a change to %s names hidden ones', ([v2Keys, to, count]) => {
  const facts = uncheckedFacts(cluster({ ...of34('3.3.25', '3.3.0'), v2Keys }), to);
  expect(facts.filter(({ name }) => name === 'v2-data')).toHaveLength(count);
});

test('data that a restart empties blocks the change, and data in no volume is named', () => {
  const lost = 'its data in /d is on a tmpfs, which a restart would empty';
  expect(preflight(cluster({}, { settings: {}, lost }), '3.6.17')).toContainEqual(
    expect.objectContaining({ rule: 'volatile-data', why: `m1 would not come back: ${lost}` }),
  );
  const namesOf = (state: FlatState) => uncheckedFacts(state, '3.6.17').map(({ name }) => name);
  expect(namesOf(cluster({}, { settings: {}, hasNoVolume: true }))).toContain('volumes');
  expect(namesOf(cluster())).not.toContain('volumes');
  expect(namesOf(cluster({}, { settings: {}, hidesFiles: true }))).toContain('data-files');
  expect(namesOf(cluster())).toContain('data-files');
  expect(namesOf(cluster({}, { settings: {} }))).not.toContain('data-files');
  expect(namesOf(cluster({}, { settings: {}, doubt: 'a mount is gone' }))).toContain('restart');
  expect(namesOf(cluster())).not.toContain('restart');
});

test('names a member whose machine is unread, and does not ask for `--on` again', () => {
  const toldOf = (state: FlatState) =>
    uncheckedFacts(state, '3.6.17')
      .map(({ what }) => what)
      .join('\n');
  const unread = { settings: undefined, flags: undefined };
  const told = toldOf(cluster({}, { ...unread, hasUnreadMachine: true }));
  expect(told).toContain('would come back from a restart: drill could not read');
  expect(told).not.toContain('`--on` checks');
  expect(toldOf(cluster({}, unread))).toContain('`--on` checks');
  expect(toldOf(cluster({}, unread))).not.toContain('could not read');
});

const checksPeers = {
  'listen-peer-urls': 'https://10.0.0.1:2380',
  'peer-transport-security': { 'trusted-ca-file': 'ca.pem' },
};
test.for([
  ['3.3.25', {}, '3.4.45', 1],
  ['3.3.25', { 'enable-grpc-gateway': false }, '3.4.45', 0],
  ['3.4.23', {}, '3.4.45', 0],
  ['3.6.16', { 'auto-compaction-retention': '1' }, '3.5.35', 1],
  ['3.6.16', { 'auto-compaction-retention': '0' }, '3.5.35', 0],
  [
    '3.6.16',
    { 'auto-compaction-retention': '5m', 'auto-compaction-mode': 'periodic' },
    '3.5.35',
    0,
  ],
  [
    '3.6.16',
    { ...checksPeers, 'experimental-peer-skip-client-san-verification': true },
    '3.5.35',
    1,
  ],
  ['3.6.16', checksPeers, '3.5.35', 0],
] as const)(
  '%s has a file with %j, which %s may read differently',
  ([version, file, to, count]) => {
    const members = [member('m1', { version, ...factsOf({ command: [], environment: [], file }) })];
    const refusals = preflight(cluster({ members }), to);
    expect(refusals.filter(({ rule }) => rule === 'lost-settings')).toHaveLength(count);
  },
);

test.for([
  ['33554432', '3.4.45', true],
  ['33554432', '3.5.35', false],
  ['8388608', '3.4.45', false],
] as const)('requests of up to %s bytes may keep %s from starting: %s', ([size, to, may]) => {
  const members = [member('m1', { commandLine: [`--max-request-bytes=${size}`] })];
  const names = uncheckedFacts(cluster({ members }), to).map(({ name }) => name);
  expect(names.includes('large-requests')).toBe(may);
});

test.for([
  [true, ['peer-address']],
  [false, []],
] as const)(
  'an unreachable member before a patch release; it is a learner: %s',
  ([isLearner, rules]) => {
    const members = [
      member('m1', { id: 'm1', reaches: ['m2'] }),
      member('m2', { id: 'm2', reaches: ['m1'] }),
      member('m3', { id: 'm3', isLearner }),
    ];
    const listed = members.map(({ name, ...each }) => ({
      id: name,
      name,
      isLearner: each.isLearner,
      peerUrls: [`https://${name}:2380`],
      clientUrls: [`https://${name}:2379`],
    }));
    expect(preflight(cluster({ members, listed }), '3.6.17').map(({ rule }) => rule)).toEqual(
      rules,
    );
  },
);

test.for([
  ['3.6.16', 1],
  ['3.5.36', 0],
] as const)('says if clients of 3.5 may lose their port with %s', ([to, count]) => {
  const unchecked = uncheckedFacts(of35('3.5.35'), to);
  expect(unchecked.filter(({ name }) => name === 'old-clients')).toHaveLength(count);
});

test('v2 data blocks no change of members that already run 3.6', () => {
  const rulesOf = (state: FlatState) =>
    preflight({ ...state, clusterVersion: '3.5.0', v2Keys: 'unread' }, '3.6.17').map(
      ({ rule }) => rule,
    );
  expect(rulesOf(cluster())).not.toContain('v2-data');
  expect(rulesOf(of35('3.5.35'))).toContain('v2-data');
});

test.for([
  ['3.6.17', false],
  ['3.7.3', true],
] as const)('stale members matter for a change to %s: %s', ([to, isListed]) => {
  expect(uncheckedFacts(cluster(), to).some(({ name }) => name === 'stale-members')).toBe(isListed);
});

test.for([
  ['3.4.0', '3.5.35', true],
  ['3.5.0', '3.6.17', true],
  ['3.6.0', '3.6.17', false],
  ['3.6.0', '3.7.3', false],
] as const)(
  'a cluster on %s may hide data that is too new for %s: %s',
  ([clusterVersion, to, isListed]) => {
    const names = uncheckedFacts(cluster({ clusterVersion }), to).map(({ name }) => name);
    expect(names.includes('newer-data')).toBe(isListed);
  },
);

test('does not suggest `--on` for files that it could not see with it', () => {
  const facts = uncheckedFacts(cluster({}, { settings: {}, hidesFiles: true }), '3.6.17');
  expect(facts.find(({ name }) => name === 'data-files')?.what).toContain('sees only part');
});

test.for<[Trial, string[], string[]]>([
  [{ state: 'started', memberId: '1', revision: 1 }, [], []],
  [{ state: 'refused', reason: 'no such flag' }, ['refused-start'], []],
  [{ state: 'unknown', reason: 'no Docker' }, [], ['start']],
])('the trial %j blocks by %j, and leaves %j open', ([trial, rules, open]) => {
  const members = [member('m1', { id: '1', settings: {}, flags: [] })];
  const state = { ...migrateState(cluster({ members })), trials: { 1: trial } };
  expect(checks.preflight(state, '3.6.17').map(({ rule }) => rule)).toEqual(rules);
  const unchecked = doubts.uncheckedFacts(state, '3.6.17').filter(({ name }) => name === 'start');
  expect(unchecked).toMatchObject(open.map((name) => ({ name, isUsual: false })));
});
