import { expect, test } from 'vitest';
import { initialCluster, readMembers } from '../../../src/backup/restore/planned-member.ts';

test('parses members and formats them for `--initial-cluster`', () => {
  const members = readMembers([
    'm1=http://10.0.0.1:2380=/var/lib/etcd/',
    'm2=https://10.0.0.2:2380,https://[fd00::2]:2380',
  ]);
  expect(members).toEqual([
    { name: 'm1', peerUrls: ['http://10.0.0.1:2380'], dataDir: '/var/lib/etcd' },
    { name: 'm2', peerUrls: ['https://10.0.0.2:2380', 'https://[fd00::2]:2380'] },
  ]);
  expect(initialCluster(members)).toBe(
    'm1=http://10.0.0.1:2380,m2=https://10.0.0.2:2380,m2=https://[fd00::2]:2380',
  );
});

test('accepts members as they are typed in `--initial-cluster`', () => {
  expect(
    readMembers(['n 1=http://a:2380=/d/1, n2=http://b:2380,n2=http://c:2380,http://d:2380=/d/2']),
  ).toEqual([
    { name: 'n 1', peerUrls: ['http://a:2380'], dataDir: '/d/1' },
    { name: 'n2', peerUrls: ['http://b:2380', 'http://c:2380', 'http://d:2380'], dataDir: '/d/2' },
  ]);
});

const expected =
  'expected NAME=PEER-URL=DATA-DIR, for example m1=http://10.0.0.1:2380=/var/lib/etcd, without =DATA-DIR for a member on another host.';

test.each<[string[], string]>([
  [['=http://a:2380=/d'], `\`--member =http://a:2380=/d\` has no name: ${expected}`],
  [['m1=a:2380=/d'], `\`--member m1=a:2380=/d\` has the peer address "a:2380": ${expected}`],
  [
    ['m1=http://fd00::1:2380=/d'],
    '`--member m1=http://fd00::1:2380=/d` has an IPv6 address without brackets: write http://[fd00::1]:2380.',
  ],
  [['m1'], `\`--member m1\` has the peer address "": ${expected}`],
  [
    ['m1=http://a:2380/x=/d'],
    `\`--member m1=http://a:2380/x=/d\` has the peer address "http://a:2380/x": ${expected}`,
  ],
  [
    ['m1=http://a:2380=data'],
    `\`--member m1=http://a:2380=data\` has the data directory "data", which is not an absolute path: ${expected}`,
  ],
  [
    ['m1=http://a:2380=/1', 'm1=http://b:2380=/2'],
    'The name m1 is used twice, for m1 at http://a:2380 and for m1 at http://b:2380: each member needs its own.',
  ],
  [
    ['m1=http://a:2380=/1', 'm2=http://a:2380=/2'],
    'The peer address http://a:2380 is used twice, for m1 at http://a:2380 and for m2 at http://a:2380: each member needs its own.',
  ],
  [
    ['m1=http://LocalHost:2380=/1', 'm2=https://127.0.0.1:2380=/2'],
    'The port 127.0.0.1:2380 is used twice, for m1 at http://LocalHost:2380 and for m2 at https://127.0.0.1:2380: each member needs its own.',
  ],
  [
    ['m1=http://a:2380=/1', 'm2=http://b:2380=/1/'],
    'The directory /1 is used twice, for m1 at http://a:2380 and for m2 at http://b:2380: each member needs its own.',
  ],
  [
    ['m1=http://a:2380'],
    'No `--member` has a data directory, so nothing would be restored on this host: write `--member NAME=PEER-URL=DATA-DIR` for those that live here.',
  ],
  [
    [],
    'A restore creates a new cluster, so name all its members: write `--member NAME=PEER-URL=DATA-DIR` for each on this host, and `--member NAME=PEER-URL` for each on another.',
  ],
])('rejects the members %j', (texts, message) => {
  expect(() => readMembers(texts)).toThrow(message);
});

const here = ['m1=http://a:2380=/d', 'm2=http://b:2380'];
const expectedLog =
  'expected NAME=WAL-DIR, for example m1=/var/lib/etcd-wal, for a `--member` with a data directory on this host.';

test('uses a separate WAL directory if one is given', () => {
  expect(readMembers(here, ['m1=/wal=1/'])[0]).toMatchObject({ dataDir: '/d', walDir: '/wal=1' });
  expect(readMembers(here)[0]).not.toHaveProperty('walDir');
});

test.each<[string[], string]>([
  [['/wal'], `\`--wal-dir /wal\` names no member that is restored here ("/wal"): ${expectedLog}`],
  [
    ['m2=/wal'],
    `\`--wal-dir m2=/wal\` names no member that is restored here ("m2"): ${expectedLog}`,
  ],
  [['m1=wal'], `\`--wal-dir m1=wal\` has "wal", which is not an absolute path: ${expectedLog}`],
  [['m1=/d/wal'], 'Restore without it, then move /d/member/wal to /d/wal before etcd starts.'],
  [['m1=/d/member/wal'], 'Restore without it: that is where the log goes anyway.'],
  [['m1=/1', 'm1=/2'], `\`--wal-dir m1=/2\` is the second of m1: ${expectedLog}`],
  [
    ['m1=/d'],
    'The directory /d is used twice, for m1 at http://a:2380 and for m1 at http://a:2380: each member needs its own.',
  ],
])('rejects the WAL directories %j', (texts, message) => {
  expect(() => readMembers(here, texts)).toThrow(message);
});

test('refuses a WAL directory that contains the data directory', () => {
  expect(() => readMembers(['m1=http://10.0.0.1:2380=/ssd/data'], ['m1=/ssd'])).toThrow(
    'contains the data directory',
  );
});

test('refuses a data directory inside another', () => {
  const members = (second: string) => ['m1=http://a:1=/d', `m2=http://a:2=${second}`];
  expect(() => readMembers(members('/d/m2'))).toThrow('/d/m2 lies in /d');
  expect(readMembers(members('/d2'))).toHaveLength(2);
});
