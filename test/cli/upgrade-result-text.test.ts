import { expect, test } from 'vitest';
import { resultJson } from '../../src/cli/upgrade/result-json.ts';
import * as result from '../../src/cli/upgrade/result-text.ts';
import * as diagnosis from '../../src/diagnosis/diagnose.ts';
import {
  type FlatMember,
  type FlatState,
  migrateState,
} from '../../src/diagnosis/migrate-state.ts';
import { drillHere } from '../fixtures/drill.ts';

const started = { state: 'started', memberId: '1', revision: 1 } as const;
const tried = { trials: { m1: started, m2: started, m3: started } };

// The flat format describes a cluster in the fewest words.
const flat =
  <Rest extends unknown[], T>(
    judge: (state: ReturnType<typeof migrateState>, ...rest: Rest) => T,
  ) =>
  (state: FlatState, ...rest: Rest): T =>
    judge({ ...migrateState(state), ...tried }, ...rest);
const [resultCode, resultText] = [flat(result.resultCode), flat(result.resultText)];
const diagnose = flat(diagnosis.diagnose);

const member = (name: string, version = '3.6.17'): FlatMember => ({
  name,
  id: name,
  version,
  isLeader: name === 'm1',
  isLearner: name === 'learner',
  wasLearner: false,
  dbSizeBytes: 0,
  quotaBytes: 2 ** 31,
  snapshotIndex: 0,
  commandLine: ['--name'],
  reaches: ['m1', 'm2', 'm3'],
  differsFrom: [],
  hash: 7,
});

/** A healthy cluster that was read without `--on`. */
function facts(clusterVersion: string, each: Partial<FlatMember> = {}): FlatState {
  const names = ['m1', 'm2', 'm3'];
  const urls = { peerUrls: ['http://m:2380'], clientUrls: ['http://m:2379'] };
  return {
    takenAt: '2027-01-01T00:00:00Z',
    clusterVersion,
    oldEntriesUpTo: 0,
    members: names.map((name) => ({ ...member(name, clusterVersion), ...each })),
    listed: names.map((name) => ({ id: name, name, ...urls, isLearner: false })),
    strangers: [],
    certificates: [],
    alarms: [],
    revision: 9,
    hasAuth: false,
  };
}

const withMachines = { flags: ['--name'], settings: {} };
const peer = { whose: 'the peer certificate of m1', endsAt: '2036-01-01T00:00:00Z' };
const on35 = (change: Partial<FlatState>) => ({ ...facts('3.5.0'), ...change });
const unhashed = (each: Partial<FlatMember>) => facts('3.5.0', { hash: undefined, ...each });
const onlyFromLeader = (others: Partial<FlatMember>) =>
  on35({ members: facts('3.5.0', others).members.with(0, member('m1', '3.5.0')) });
const renewed = { ...peer, isSigned: true, beginsAt: '2026-06-01T00:00:00Z' };
const startedIn = (month: string): FlatState => ({
  ...facts('3.5.0', { startedAtMs: Date.parse(month) }),
  certificates: [
    renewed,
    { ...renewed, whose: 'the peer certificate of m2', beginsAt: '2020-01-01' },
  ],
});
/** As with `--listen-client-http-urls`. */
const withoutHttp = { quotaBytes: undefined, reaches: undefined, commandLine: undefined };

test.each<[string, FlatState]>([
  ['the variables and configuration files', facts('3.5.0')],
  ['the flags of m1, m2 and m3', facts('3.5.0', withoutHttp)],
  ['it is in no named volume', facts('3.6.0', { ...withMachines, hasNoVolume: true })],
  ['could not read the settings and files', facts('3.6.0', { hasUnreadMachine: true })],
  ['a downgrade to 3.4 is still enabled', on35({ isDowngradeUnknown: true })],
  ['same values, because that needs the role root', { ...unhashed({}), lacksRoot: true }],
  ['same values, because no answer', unhashed({ notHashed: 'no answer' })],
  ['the data of the members', unhashed({ differsFrom: undefined, dbSizeBytes: 2 ** 29 })],
  ['the quota of m2 and m3', onlyFromLeader({ quotaBytes: undefined })],
  ['the connection between m2 and m3', onlyFromLeader({ reaches: undefined })],
  ['where their ports can be reached', on35({ certificates: [{ whose: peer.whose }] })],
  [
    'when the authority',
    on35({ certificates: [{ ...peer, whose: 'the certificate of m1' }, peer] }),
  ],
  [
    'trust a renewed authority',
    on35({
      certificates: [
        { whose: 'the certificate of a root authority', endsAt: '2026-01-01', isCopy: true },
      ],
    }),
  ],
  ['accept the renewed peer certificates of m1:', startedIn('2026-05')],
  ['`--peer-crl-file` of m1', facts('3.5.0', { commandLine: ['--peer-crl-file=a'] })],
  ['what has changed in etcd 3.6.99', facts('3.6.0', { version: '3.6.99' })],
  [
    'whether m1 has ever started with its peer certificate',
    on35({ certificates: [{ ...peer, isSigned: true, isForServersOnly: true }] }),
  ],
])('the verdict is unknown until a fact that can block is confirmed: %s', (what, state) => {
  const [verdict, ...rest] = resultText(state, '3.6.17', []).split('\n');
  expect(verdict).toMatch(/^Unknown whether it is safe to change to 3\.6\.17: /);
  expect(rest.filter((line) => line.startsWith('Not checked: ')).join()).toContain(what);
  expect(resultCode(state, '3.6.17', [])).toBe(2);
  expect(resultCode(state, '3.6.17', [], ['another'])).toBe(2);

  const names = Array.from(rest.join().matchAll(/`--checked (\S+)`/g), ([, name = '']) => name);
  const confirmed = resultText(state, '3.6.17', [], names);
  expect(confirmed).toMatch(/^Safe to change to 3\.6\.17, as far as checked and confirmed: /);
  expect(confirmed).toContain(`Confirmed with \`--checked ${names[0]}\`, not checked by drill: `);
  expect(resultCode(state, '3.6.17', [], names)).toBe(0);
});

test('a confirmation covers neither another doubt about certificates, nor a refusal', () => {
  const state = startedIn('2026-05');
  expect(resultCode(state, '3.6.17', [], ['certificate-ports', 'certificates'])).toBe(2);
  const refusal = { rule: 'space', why: 'it is full', first: 'Free space.' };
  expect(resultCode(state, '3.6.17', [refusal], ['space', 'renewed-certificates'])).toBe(1);
});

test.each<[string, FlatState]>([
  ['whether a variable or file sets `force-new-cluster`', facts('3.5.0')],
  ['when the authority', on35({ certificates: [peer] })],
  ['of m1 and m2 were replaced since their start', startedIn('2026-07')],
  ['no metrics: `--on` with hosts or containers reads it', facts('3.5.0', withoutHttp)],
  ['the connections of the members', facts('3.5.0', withoutHttp)],
  [
    'the certificates in `--peer-client-cert-file`',
    { ...facts('3.5.0', { commandLine: ['--peer-client-cert-file'] }), certificates: [peer] },
  ],
  ['the data of the members', unhashed({ version: '3.3.27', differsFrom: undefined })],
  ['hashing more than 256 MiB', unhashed({ dbSizeBytes: 2 ** 29 })],
  ['has been compacted', unhashed({ notHashed: 'required revision has been compacted' })],
  [
    'm2 and m3, while members run different minor versions',
    on35({ members: [member('m1'), member('m2'), member('m3', '3.5.36')] }),
  ],
])('a healthy cluster is safe as far as checked: %s', (what, state) => {
  expect(resultText(state, '3.6.17', [], ['flags'])).toContain(what);
  expect(resultCode(state, '3.6.17', [], ['flags'])).toBe(0);
});

test('says that the trial had stand-ins, even if everything was read', () => {
  const text = resultText(facts('3.6.0', { ...withMachines, nextStart: 'same' }), '3.6.17', []);
  expect(text).toMatch(/^Safe to change to 3\.6\.17, as far as checked: every member is healthy/);
  expect(text.match(/^Not checked.*/gm)).toEqual([
    'Not checked: the addresses, key files and permissions of m1, m2 and m3: 3.6.17 started with their settings, but with stand-ins for these. Change one member first.',
  ]);
});

test('settings that were read, but not tried, leave the verdict unknown', () => {
  const state = migrateState(facts('3.6.0', withMachines));
  expect(result.resultCode(state, '3.6.17', [])).toBe(2);
  expect(result.resultCode(state, '3.6.17', [], ['start'])).toBe(0);
});

test('a single member needs no peer certificate', () => {
  const state = on35({ members: [member('m1')], certificates: [{ whose: peer.whose }] });
  expect(resultCode(state, '3.6.17', [], ['flags'])).toBe(0);
  expect(diagnose(state, ['certificates']).passed).toMatchObject([
    { why: 'no announced address uses a certificate' },
  ]);
});

test('lists the reasons against a change, and the flags that the new version lacks', () => {
  const refusal = { rule: 'unwell', why: 'm1 is a learner', first: 'Promote m1, or remove it.' };
  expect(resultText(facts('3.6.0'), '3.7.3', [refusal]).split('\n').slice(0, 4)).toEqual([
    'Not safe to change to 3.7.3:',
    '  unwell: m1 is a learner.',
    '    First: Promote m1, or remove it.',
    'Not checked: the variables and configuration files of the members, which etcd does not report. 3.7.3 does not start with `--discovery`, `--discovery-proxy`, `--experimental-*`, and ignores them as `ETCD_…` variables. `--on` checks this. If you checked this yourself, confirm with `--checked flags`.',
  ]);
  expect(resultCode(facts('3.6.0'), '3.7.3', [refusal])).toBe(1);
});

test('says that a recommended command needs the user root', () => {
  const refusal = { rule: 'auth', why: 'it is on', first: 'Run `etcdctl auth disable`.' };
  const text = (lacksRoot: boolean) =>
    resultText({ ...facts('3.5.0'), lacksRoot }, '3.6.16', [refusal]);
  expect(text(true)).toContain('need the user root: first set `ETCDCTL_USER` to `root`');
  expect(text(false)).not.toContain('root');
});

test('does not mention flags if the new version has them all', () => {
  expect(resultText(facts('3.7.0'), '3.7.3', [])).not.toContain('does not start with');
});

test('names what the new version ignores or refuses, if the flags are known', () => {
  const variable = 'ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK';
  const flags = ['--experimental-x', variable, 'ETCD_NAME', 'experimental-memory-mlock', 'name'];
  const text = resultText(facts('3.6.0', { flags, settings: {} }), '3.7.4', []);
  expect(text).toContain(
    `3.7.4 ignores \`${variable}\` and \`experimental-memory-mlock\`: remove or replace them, or their settings are lost.`,
  );
  expect(text).not.toContain('which etcd does not report');
});

test('says that flags of the newer version were not checked before a downgrade', () => {
  const downgrade = { ...facts('3.5.0'), downgradesTo: '3.5.0', members: [member('m1')] };
  expect(resultText(downgrade, '3.5.36', [])).toContain(
    '3.5.36 does not start with later flags such as `--',
  );
});

test('says that a cluster without a spare member stops while one restarts', () => {
  const stops = (...names: string[]) => {
    const members = names.map((name) => member(name));
    return /No client can write .*/.exec(resultText({ ...facts('3.6.0'), members }, '3.6.17', []));
  };
  expect(stops('m1', 'm2', 'learner')?.[0]).toContain('while a member restarts');
  expect(stops('m1')?.[0]).toContain('while the only voter restarts');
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

test('calls a flaw open if only an older minor version has its fix', () => {
  expect(resultText(facts('3.7.0'), '3.7.5', [])).toContain(
    '; open: https://github.com/etcd-io/etcd/issues/22652',
  );
});

test.each([
  ['3.7.0', '3.8.0', '3.7.5'],
  ['3.7.0', '3.7.9', '3.7.5'],
  ['3.5.0', '3.5.99', '3.5.37'],
])('does not call the change from %s to the unknown %s safe', (cluster, to, newest) => {
  const text = resultText(facts(cluster), to, []);
  expect(text).toMatch(/^Unknown whether it is safe/);
  expect(text).toContain(`the newest release that this version of drill knows is ${newest}.`);
  expect(resultCode(facts(cluster), to, [])).toBe(2);
  expect(resultCode(facts(cluster), to, [], [`etcd-${to}`, 'flags'])).toBe(0);
});

test('names the flag that members of 3.4 need to join newer ones', () => {
  const needed = 'Start every member on 3.4.45 with `--next-cluster-version-compatible`';
  expect(resultText(facts('3.5.0'), '3.4.45', [])).toContain(needed);
  const midway = { ...facts('3.5.0'), clusterVersion: '3.4.0' };
  expect(resultText(midway, '3.4.45', [])).toContain(needed);
  expect(resultText(midway, '3.4.45', [])).toContain('To roll back an upgrade');
  expect(resultText(facts('3.5.0'), '3.4.45', [])).not.toContain('To roll back an upgrade');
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

test.each<[Partial<FlatMember>, boolean]>([
  [{ commandLine: ['--peer-crl-file=a.crl'] }, true],
  [{ commandLine: ['--client-crl-file=a.crl'] }, true],
  [{ ...withMachines, settings: { 'peer-crl-file': 'a.crl' } }, true],
  [{ commandLine: ['--peer-crl-file='] }, false],
  [withMachines, false],
])('members with %j leave revocation unchecked: %s', (each, isUnchecked) => {
  const state = { ...facts('3.6.0', each), certificates: [{ ...peer, isSigned: true }] };
  expect(diagnose(state, ['certificates']).passed).toHaveLength(isUnchecked ? 0 : 1);
  expect(/Not checked: .* revoked/.test(resultText(state, '3.6.17', []))).toBe(isUnchecked);
  expect(resultCode(state, '3.6.17', [])).toBe(0);
});

test.each([
  [true, 1],
  [false, 0],
])(
  '`--client-cert-file` is unchecked if clients need a certificate: %s',
  (needsCertificate, count) => {
    const members = facts('3.6.0', { ...withMachines, settings: { 'client-cert-file': 'a.pem' } });
    const state = { ...members, needsCertificate, certificates: [{ ...peer, isSigned: true }] };
    expect(diagnose(state, ['certificates']).unseen).toHaveLength(count);
    expect(resultCode(state, '3.6.17', [])).toBe(0);
  },
);

test('a unit that was edited after the start of its member leaves the verdict unknown', () => {
  const codeWith = (unitChangedAtMs: number, checked: string[] = []) => {
    const own = { settings: {}, flags: [], startedAtMs: 60_000, unitChangedAtMs };
    return resultCode(facts('3.5.35', own), '3.5.36', [], checked);
  };
  expect([codeWith(59_000), codeWith(90_000), codeWith(90_000, ['unit-files'])]).toEqual([0, 2, 0]);
});

test.for([
  ['same', 0, false],
  ['other', 2, false],
  [undefined, 0, true],
] as const)('exits for a next start that is %s with %i', ([nextStart, code, isTold]) => {
  const state = facts('3.5.35', { settings: {}, flags: [], ...(nextStart && { nextStart }) });
  expect(resultCode(state, '3.5.36', [])).toBe(code);
  expect(resultText(state, '3.5.36', []).includes('those of the running etcd')).toBe(isTold);
});

test('a configuration file that was edited after the start leaves the verdict unknown', () => {
  const codeWith = (fileChangedAtMs: number, checked: string[] = []) => {
    const own = { settings: {}, flags: [], startedAtMs: 60_000, fileChangedAtMs };
    return resultCode(facts('3.5.35', own), '3.5.36', [], checked);
  };
  expect([codeWith(59_000), codeWith(90_000), codeWith(90_000, ['config-file'])]).toEqual([
    0, 2, 0,
  ]);
});

test.each([
  ['3.3.25', {}, true],
  ['3.3.25', { 'client-cert-auth': 'true' }, false],
  ['3.3.25', { 'listen-client-urls': 'http://a:2379' }, false],
  ['3.4.23', {}, false],
])('with an authority for clients, %s and %j, 3.4 may lock them out: %s', (version, more, may) => {
  const settings = { 'listen-client-urls': 'https://a:2379', ...more };
  const state = facts('3.3.0', { version, settings, flags: ['--trusted-ca-file'] });
  expect(resultText(state, '3.4.45', []).includes('`--checked client-certificates`')).toBe(may);
});

test('the JSON has the result, what blocks the change, and what was not checked', async () => {
  const json = flat(resultJson);
  const open = json(facts('3.5.0'), '3.6.16', [], []);
  const names = open.unchecked.filter((each) => each.needsConfirmation).map(({ name }) => name);
  expect(open).toMatchObject({ result: 'unknown', to: '3.6.16', clusterVersion: '3.5.0' });
  expect(json(facts('3.5.0'), '3.6.16', [], names).result).toBe('safe');
  const blockers = [{ rule: 'skipped-minor', why: 'it skips 3.6', first: 'Upgrade to 3.6.' }];
  expect(json(facts('3.5.0'), '3.7.5', blockers, names)).toMatchObject({
    result: 'blocked',
    blockers,
  });
  const { exitCode, stdout } = await drillHere(['upgrade', 'check', '--to', '4.0.0', '--json']);
  expect([exitCode, JSON.parse(stdout).result]).toEqual([2, 'unknown']);
});
