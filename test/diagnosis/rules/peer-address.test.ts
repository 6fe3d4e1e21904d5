import { expect, test } from 'vitest';
import {
  findingOf,
  listed,
  peerCertificates,
  verdict,
  type Case,
} from '../../fixtures/cluster-state.ts';

const reaching = (...names: string[]) => ({
  links: { reaches: names.map((name) => `${name}-id`) },
});
const cut = { m2: reaching('m1'), m3: reaching('m1') };
const alone = { m1: reaching('m2'), m2: reaching('m1') };

test.for<Case>([
  ['connected members', {}, 'passed'],
  ['a cut between followers', cut, 'failure cut'],
  ['a cut that only one end sees', { m2: reaching('m1') }, 'unseen unknown-link'],
  [
    'a cut while the third member restarted',
    { ...cut, m1: { restarted: true } },
    'unseen unknown-link',
  ],
  [
    'a cut with rare heartbeats',
    { ...cut, all: { commandLine: ['--raft-read-timeout=1m'] } },
    'unseen unknown-link',
  ],
  ['different minor versions', { m2: { status: { version: '3.6.16' } } }, 'unseen masked-link'],
  ['no metrics', { all: { links: { unseen: 'none' } } }, 'unseen links'],
  ['a member that nobody can dial', alone, 'warning unreachable m3', 'unseen unknown-link'],
  [
    'a certificate for servers only',
    { m2: reaching(), certificates: peerCertificates({ isForServersOnly: true }) },
    'warning servers-only m2',
    'unseen unknown-link',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('peer-address', changes)).toEqual(expected);
});

test('names the member that must not fail', () => {
  expect(findingOf('peer-address', cut)).toMatchObject({
    why: 'm2 and m3 cannot connect to each other: if m1 fails, nobody can write',
  });
});

test('corrects an address that has changed', () => {
  expect(
    findingOf('peer-address', {
      ...alone,
      listed: [
        listed('m1'),
        listed('m2'),
        listed('m3', {
          peerUrls: ['http://127.0.0.3:2380'],
          clientUrls: ['http://127.0.0.9:2379'],
        }),
      ],
    }),
  ).toMatchObject({
    code: 'moved',
    commands: ['etcdctl member update m3-id --peer-urls=http://127.0.0.9:2380 --endpoints m1:2379'],
  });
});
