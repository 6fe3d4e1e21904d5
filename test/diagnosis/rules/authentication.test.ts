import { expect, test } from 'vitest';
import { agoMs, findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const certified = { hasAuth: false, needsCertificate: true };
const plain = (flag: string) => ({ machine: { settings: { [flag]: 'http://0.0.0.0:1' } } });

test.for<Case>([
  ['logins', {}, 'passed'],
  ['certificates', certified, 'passed'],
  [
    'certificates, with unread ports',
    { ...certified, all: { machine: { unseen: 'no `--on`' } } },
    'unseen machine',
  ],
  [
    'certificates, with an edited file',
    { ...certified, m2: { machine: { fileChangedAtMs: agoMs(0) } } },
    'unseen config-file',
  ],
  ['logins and certificates, with the gateway', { needsCertificate: true }, 'warning open-gateway'],
  [
    'logins and certificates, without the gateway',
    { needsCertificate: true, all: { machine: { settings: { 'enable-grpc-gateway': 'false' } } } },
    'passed',
  ],
  [
    'logins and certificates, with a repaired gateway',
    { needsCertificate: true, all: { status: { version: '3.7.6' } } },
    'passed',
  ],
  ['neither', { hasAuth: false, needsCertificate: false }, 'warning open'],
  ['no answer to a login', { hasAuth: 'unknown' }, 'unseen access'],
  [
    'a plain port beside certificates',
    { ...certified, m2: plain('listen-client-urls') },
    'warning open-port',
  ],
  [
    'a plain peer port of 3.5',
    { ...certified, m2: { ...plain('listen-peer-urls'), status: { version: '3.5.35' } } },
    'warning open-peer-port',
  ],
  ['an open v2 API', { withOpenV2: ['m2'], needsCertificate: false }, 'warning open-v2'],
  [
    'a release whose login can be bypassed',
    { all: { status: { version: '3.5.16' } } },
    'warning bypassed-login',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('authentication', changes)).toEqual(expected);
});

test('names the members that need no certificate', () => {
  expect(
    findingOf('authentication', { hasAuth: false, needsCertificate: false, openMembers: ['m3'] }),
  ).toMatchObject({ why: 'whoever reaches a client port of m3 may read and delete everything' });
});
