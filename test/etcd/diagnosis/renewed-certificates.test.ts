import { expect, test } from 'vitest';
import { diagnose } from '../../../src/etcd/diagnosis/diagnose.ts';

/** `NAME:KEY` of each issuer in the chain; `new` if it was renewed, and `signed` if by an authority in `--cacert`. */
function diagnosed(
  peers: readonly string[],
  commandLine: string[] = [],
  authorityBeginsMs = 0,
  version = '3.6.16',
) {
  const members = peers.map((_, index) => ({
    name: `m${index + 1}`,
    version,
    isLearner: false,
    wasLearner: false,
    dbSizeBytes: 0,
    snapshotIndex: 0,
    startedAtMs: 1000,
    commandLine,
  }));
  const certificates = peers.map((text, index) => ({
    whose: `the peer certificate of m${index + 1}`,
    beginsAt: new Date(
      text.includes('early') ? '2027-01-02' : text.includes('new') ? 3000 : 0,
    ).toISOString(),
    endsAt: `${text.includes('expired') ? 2026 : 2099}-01-01T00:00:00.000Z`,
    ...(text.includes('signed') && { isSigned: true }),
    ...(text.includes('rotating') && { isInRotation: true }),
    ...(text.includes('sha1') && { hasSha1: true }),
    ...(text.includes('flawed') && { chainFlaw: 'is flawed' }),
    commonName: text.includes('stranger') ? 'stranger' : 'peer',
    issuers: Array.from(text.matchAll(/(\w+):(\w+)?/g), ([, name = '', keyId]) => ({
      name,
      keyId,
    })),
  }));
  const authority = {
    whose: 'the certificate of the authority',
    beginsAt: new Date(authorityBeginsMs).toISOString(),
    endsAt: '2099-01-01T00:00:00.000Z',
  };
  const known = { clusterVersion: '3.6.0', oldEntriesUpTo: 0, alarms: [], revision: 1 };
  const state = {
    ...known,
    takenAt: '2027-01-01T00:00:00.000Z',
    members,
    certificates: [...certificates, authority],
  };
  const { findings, unseen } = diagnose(state, ['certificates']);
  return { refused: findings.map(({ member }) => member), unseen: unseen[0]?.what ?? '' };
}

test.each([
  ['the same authority', ['ca:1', 'new ca:1'], []],
  ['a tool that signs with SHA-1', ['ca:1', 'new sha1 ca:1'], ['m2']],
  ['a chain that Go refuses', ['ca:1', 'new flawed a:2 ca:1'], ['m2']],
  ['such a chain, with which a member started', ['flawed ca:1', 'new flawed ca:1'], []],
  ['another authority', ['ca:1', 'new other:2', 'new other:2'], ['m2', 'm3']],
  ['an authority with the same name', ['ca:1', 'new ca:2'], ['m2']],
  ['a tool that leaves out the key', ['ca:1', 'new ca:'], []],
  ['another intermediate authority', ['a:2 ca:1', 'new b:3 ca:1'], []],
  ['an intermediate authority that is not sent along', ['a:2 ca:1', 'new a:2'], ['m2']],
  ['an intermediate authority that members trust', ['a:2', 'new a:2 ca:1'], []],
  ['an authority whose clock is a day ahead', ['ca:1', 'early ca:1'], ['m2']],
  ['a new authority that only `--cacert` has', ['ca:1', 'new signed ca:2'], ['m2']],
  ['the second authority in `--cacert`', ['signed ca:1', 'new signed ca:2'], []],
  ['a second authority that all members list', ['ca:1', 'new rotating ca:2'], []],
  ['an authority with which a member started', ['ca:1', 'ca:2', 'new ca:2'], []],
  ['two authorities, one in `--cacert`', ['new signed ca:1', 'new ca:2'], ['m2']],
])('a renewal by %s', (_, peers, refused) => {
  expect(diagnosed(peers).refused).toEqual(refused);
});

test('a shared SHA-1 signature is doubtful once no setting allows it', () => {
  const peers = ['sha1 ca:1', 'new sha1 ca:1'];
  expect(diagnosed(peers, [], 0, '3.5.16').refused).toEqual([]);
  expect(diagnosed(peers)).toEqual({ refused: ['m2'], unseen: expect.stringContaining('SHA-1') });
  expect(diagnosed(['sha1 rotating ca:1', 'sha1 rotating ca:2']).unseen).toContain('SHA-1');
  expect(diagnosed(['sha1 flawed ca:1', 'sha1 ca:1']).unseen).toContain('which is flawed');
});

test('says what no port shows', () => {
  const [all, one] = [
    ['new signed ca:1', 'new signed ca:1'],
    ['signed ca:1', 'new signed ca:1'],
  ];
  expect(diagnosed(one).unseen).toContain('accept the renewed peer certificates of m2:');
  expect(diagnosed(['signed ca:1', 'signed ca:1']).unseen).toBe('');
  expect(diagnosed(one, [], 3000).unseen).toContain('the authority that m1 and m2 trust expires');
  expect(diagnosed(all).unseen).toContain('accept the renewed peer certificates of m1 and m2');
  expect(diagnosed(one, ['--peer-client-cert-file']).unseen).toContain('which no port shows');
});

test('does not pass a certificate of another authority that may be installed after the start', () => {
  const { refused, unseen } = diagnosed(['signed ca:1', 'signed ca:1', 'other:2']);
  expect(refused).toEqual([]);
  expect(unseen).toContain('whether m3 has ever started with its peer certificate');
  expect(unseen).not.toContain('m1');
});

test('does not pass a common name that other members refuse', () => {
  const allowing = (names: string, second: string) =>
    diagnosed(['signed ca:1', second], [`--peer-cert-allowed-cn=${names}`]);
  expect(allowing('peer', 'new stranger signed ca:1').refused).toEqual(['m2']);
  expect(allowing('peer', 'stranger signed ca:1').unseen).toContain('whether m2 has ever started');
  expect(allowing('peer,stranger', 'stranger signed ca:1')).toEqual({ refused: [], unseen: '' });
});

test.each([
  [
    true,
    ['when the authority of the client certificate expires: add it to the file in `--cacert`'],
  ],
  [false, []],
])(
  'an unknown authority of clients, if they need a certificate: %s',
  (needsCertificate, unseen) => {
    const state = {
      clusterVersion: '3.6.0',
      oldEntriesUpTo: 0,
      alarms: [],
      revision: 1,
      takenAt: '2027-01-01T00:00:00.000Z',
      members: [],
      needsCertificate,
      certificates: [{ whose: 'the client certificate', endsAt: '2099-01-01', isSigned: false }],
    };
    expect(diagnose(state, ['certificates']).unseen.map(({ what }) => what)).toEqual(unseen);
  },
);

test.each([
  [{ needsCertificate: true }, 'failure'],
  [{ needsCertificate: false, openMembers: ['m2'] }, 'failure'],
  [{}, 'failure'],
  [{ needsCertificate: false }, 'warning'],
])('an expired client certificate with %j is a %s', (access, severity) => {
  const state = {
    clusterVersion: '3.6.0',
    oldEntriesUpTo: 0,
    alarms: [],
    revision: 1,
    takenAt: '2027-01-01T00:00:00.000Z',
    members: [],
    ...access,
    certificates: [{ whose: 'the client certificate', endsAt: '2026-01-01' }],
  };
  expect(diagnose(state, ['certificates']).findings).toMatchObject([{ severity }]);
});

test.for([
  [3000, true, 1],
  [0, true, 0],
  [3000, false, 0],
] as const)(
  'a single member that started at 1000, with an authority from %d; it verifies clients: %s',
  ([beginsMs, needsCertificate, count]) => {
    const member = {
      name: 'm1',
      version: '3.6.16',
      isLearner: false,
      wasLearner: false,
      dbSizeBytes: 0,
      snapshotIndex: 0,
      startedAtMs: 1000,
    };
    const endsAt = '2099-01-01T00:00:00.000Z';
    const certificates = [
      { whose: 'the client certificate', endsAt },
      {
        whose: 'the certificate of the authority',
        beginsAt: new Date(beginsMs).toISOString(),
        endsAt,
      },
    ];
    const known = {
      clusterVersion: '3.6.0',
      oldEntriesUpTo: 0,
      alarms: [],
      revision: 1,
      takenAt: '2027-01-01T00:00:00.000Z',
    };
    const state = { ...known, members: [member], certificates, needsCertificate };
    expect(diagnose(state, ['certificates']).unseen).toHaveLength(count);
  },
);

test.for([
  ['signed ca:1', 'new expired signed ca:1'],
  ['expired signed ca:1', 'new signed ca:1'],
])('advises no restart while a peer certificate has expired: %s, %s', (peers) => {
  const { refused, unseen } = diagnosed(peers);
  expect(refused).toHaveLength(1);
  expect(unseen).toBe('');
});
