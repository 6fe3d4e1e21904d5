import { expect, test } from 'vitest';
import { resultText } from '../../src/cli/upgrade/result-text.ts';
import { drillHere } from '../fixtures/drill.ts';

const facts = (clusterVersion: string) => ({
  clusterVersion,
  oldEntriesUpTo: 0,
  members: [],
  alarms: [],
  revision: 9,
  hasAuth: false,
});
const unchecked = (to: string, flags: string, except = '') =>
  `Not checked: the flags of the members, which etcd does not report. ${to} does not start with ${flags}, and ignores them as \`ETCD_…\` variables${except}: check how each member is started.`;

test('lists the flags that the new version lacks, because it cannot check them', () => {
  expect(resultText(facts('3.6.0'), '3.7.3', []).split('\n').slice(0, 2)).toEqual([
    'Safe to change to 3.7.3: every member is healthy, and the cluster version is 3.6.0.',
    unchecked('3.7.3', '`--discovery`, `--discovery-proxy`, `--experimental-*`'),
  ]);
  const refusal = { rule: 'unwell', why: 'm1 is a learner', first: 'Promote m1, or remove it.' };
  expect(resultText(facts('3.5.0'), '3.6.16', [refusal]).split('\n').slice(0, 4)).toEqual([
    'Not safe to change to 3.6.16:',
    '  unwell: m1 is a learner.',
    '    First: Promote m1, or remove it.',
    unchecked(
      '3.6.16',
      '`--auto-compaction-mode=`, `--discovery-fallback=proxy`, `--enable-v2`, `--experimental-enable-v2v3`, `--proxy`, `--proxy-*`, `--v2-deprecation=not-yet`',
      ', but not those with a value',
    ),
  ]);
});

test('says that a recommended command needs the user root', () => {
  const refusal = { rule: 'auth', why: 'it is on', first: 'Run `etcdctl auth disable`.' };
  const text = (lacksRoot: boolean) =>
    resultText({ ...facts('3.5.0'), lacksRoot }, '3.6.16', [refusal]);
  expect(text(true)).toContain('need the user root: first set `ETCDCTL_USER` to `root`');
  expect(text(false)).not.toContain('root');
});

test('does not mention flags if the new version has them all', () => {
  for (const to of ['3.7.3', '3.6.17'])
    expect(resultText(facts('3.7.0'), to, [])).not.toContain('Not checked');
});

const member = (name: string, version = '3.6.17') => ({
  name,
  version,
  isLearner: name === 'learner',
  wasLearner: false,
  dbSizeBytes: 0,
  snapshotIndex: 0,
});

test('names what the new version ignores or refuses, if the flags are known', () => {
  const variable = 'ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK';
  const flags = ['--experimental-x', variable, 'ETCD_NAME', 'experimental-memory-mlock', 'name'];
  const text = resultText(
    { ...facts('3.6.0'), members: [{ ...member('m1'), flags }] },
    '3.7.4',
    [],
  );
  expect(text).toContain(
    `3.7.4 ignores \`${variable}\` and \`experimental-memory-mlock\`: remove or replace them, or their settings are lost.`,
  );
  expect(text).not.toContain('Not checked');
});

test('says that the space was not checked if a member tells no quota', () => {
  const text = (quotaBytes?: number) => {
    const told = { ...member('m1'), id: '1', ...(quotaBytes !== undefined && { quotaBytes }) };
    return resultText({ ...facts('3.5.0'), members: [told] }, '3.5.36', []);
  };
  expect(text()).toContain('Not checked: how full the databases are, because m1 did not tell');
  expect(text(1e9)).not.toContain('how full the databases are');
});

test('names the certificates that it could not read', () => {
  const text = (endsAt?: string, isSigned?: boolean) => {
    const certificates = [
      { whose: 'the peer certificate of m1', isSigned, ...(endsAt && { endsAt }) },
    ];
    return resultText({ ...facts('3.7.0'), certificates }, '3.7.4', []);
  };
  expect(text()).toContain(
    'Not checked: the peer certificate of m1, whose ports cannot be reached',
  );
  expect(text('2036-01-01T00:00:00Z', true)).not.toContain('Not checked');
  expect(text('2036-01-01T00:00:00Z', false)).toContain('Not checked: when the authority');
});

test('says that it does not know whether the followers reach each other', () => {
  const listed = ['m1', 'm2', 'm3'].map((name) => ({
    id: name,
    name,
    peerUrls: [`http://${name}:2380`],
    clientUrls: [],
    isLearner: false,
  }));
  const members = listed.map(({ id, name }) => ({ ...member(name), id }));
  expect(resultText({ ...facts('3.6.0'), listed, members }, '3.6.17', [])).toContain(
    'Not checked: the connections between members. If followers cannot reach each other, nobody',
  );
});

test('says that flags of the newer version were not checked before a downgrade', () => {
  const downgrade = { ...facts('3.5.0'), downgradesTo: '3.5.0', members: [member('m1')] };
  expect(resultText(downgrade, '3.5.36', [])).toContain(
    unchecked('3.5.36', 'flags that came later, such as `--feature-gates` in 3.6'),
  );
});

test('says that a cluster without a spare member stops while one restarts', () => {
  const stops = (...names: string[]) => {
    const members = names.map((name) => member(name));
    return /No client can write .*/.exec(resultText({ ...facts('3.6.0'), members }, '3.6.17', []));
  };
  expect(stops('m1', 'm2', 'learner')?.[0]).toContain('while a member restarts');
  expect(stops('m1')?.[0]).toContain('while the only member restarts');
  expect(stops('m1', 'm2', 'm3')).toBeNull();
});

test('names the known flaws that concern the cluster, and where they end', () => {
  const text = (hasAuth: boolean) => resultText({ ...facts('3.6.0'), hasAuth }, '3.6.10', []);
  expect(text(true)).toContain(
    'reveals previous values to users who may not read them; fixed in 3.6.11',
  );
  expect(text(false)).not.toContain('reveals previous values');
  expect(text(false)).toContain(
    'a compacted revision; fixed in 3.7.0: https://github.com/etcd-io/etcd/issues/18667',
  );
  expect(text(false)).toContain('; open: https://github.com/etcd-io/etcd/issues/15247');
});

test.each([
  ['3.7.0', '3.8.0', '3.7.4'],
  ['3.7.0', '3.7.9', '3.7.4'],
  ['3.5.0', '3.5.99', '3.5.36'],
])('does not call the change from %s to the unknown %s safe', (cluster, to, newest) => {
  expect(resultText(facts(cluster), to, [])).toContain(
    `Unknown whether it is safe to change to ${to}: every member is healthy, and the cluster version is ${cluster}, but the newest release that this version of drill knows is ${newest}.`,
  );
});

test('names the flag that members of 3.4 need to join newer ones', () => {
  const needed = 'Start every member on 3.4.45 with `--next-cluster-version-compatible`';
  expect(resultText(facts('3.5.0'), '3.4.45', [])).toContain(needed);
  expect(resultText(facts('3.3.0'), '3.4.45', [])).not.toContain(needed);
  // Releases before 3.4.32 do not know it, and do not start with it.
  expect(resultText(facts('3.5.0'), '3.4.23', [])).not.toContain('Start every member on');
});

test.each(['4.0.0', '2.3.8'])('does not judge a change to etcd %s', async (to) => {
  const words = ['upgrade', 'check', '--endpoints', '127.0.0.1:1', '--to', to];
  expect(await drillHere(words)).toMatchObject({
    exitCode: 2,
    stdout: `Unknown whether it is safe to change to ${to}: this version of drill knows only etcd 3. Read etcd's upgrade guide.`,
  });
});

test.each([
  ['v4.0.1-k3s1', 'change to 4.0.1:'],
  ['4.0.1-0', 'change to 4.0.1:'],
  ['v4.0.1-k3s1-build20250910', 'change to 4.0.1:'],
  ['4.0.1-rc.0', '`--to 4.0.1-rc.0`: expected a full etcd version'],
])('reads the release in the image tag %s', async (to, said) => {
  const words = ['upgrade', 'check', '--endpoints', '127.0.0.1:1', '--to', to];
  const { stdout, stderr } = await drillHere(words);
  expect(stdout + stderr).toContain(said);
});

test('says that only variables and files were not checked if members report their flags', () => {
  const members = [{ ...member('m1'), commandLine: ['--name'] }];
  expect(resultText({ ...facts('3.6.0'), members }, '3.7.4', [])).toContain(
    'Not checked: the variables and configuration files of the members, which etcd does not report.',
  );
});

test('says that it cannot see whether a member would force a new cluster', () => {
  const text = (settings?: Record<string, string>) => {
    const members = ['m1', 'm2', 'm3'].map((name) => ({
      name,
      version: '3.6.16',
      isLearner: false,
      wasLearner: false,
      dbSizeBytes: 0,
      snapshotIndex: 0,
      settings,
    }));
    return resultText({ ...facts('3.6.0'), members }, '3.6.17', []);
  };
  expect(text()).toContain('Not checked: whether a variable or file sets `force-new-cluster`');
  expect(text({})).not.toContain('force-new-cluster');
});

test.each([
  ['ETCD_DISCOVERY_FALLBACK', '3.5.35', '`--discovery-fallback=proxy`'],
  ['ETCD_FEATURE_GATES', '3.7.3', '`--feature-gates=FastLeaseKeepAlive` or'],
  ['feature-gates', '3.7.3', '`--feature-gates=FastLeaseKeepAlive` or'],
])('says that it does not know the value of %s', (name, version, refused) => {
  const members = [{ ...member('m1', version), flags: [name, 'ETCD_NAME'] }];
  expect(resultText({ ...facts('3.6.0'), members }, '3.6.17', [])).toContain(
    `Not checked: the value of \`${name}\`. 3.6.17 does not start with ${refused}`,
  );
});

test('says that a user without the role root cannot see an enabled downgrade', () => {
  const state = { ...facts('3.5.0'), lacksRoot: true };
  expect(resultText({ ...state, isDowngradeUnknown: true }, '3.5.36', [])).toMatch(
    /^Not checked: whether a downgrade to 3.4 is still enabled.* the role root\.$/m,
  );
  expect(resultText(state, '3.5.36', [])).not.toContain('whether a downgrade');
});
