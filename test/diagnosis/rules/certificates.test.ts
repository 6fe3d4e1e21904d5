import { expect, test } from 'vitest';
import {
  cluster,
  dayMs,
  findingOf,
  inDays,
  peerCertificates,
  verdict,
  type Case,
} from '../../fixtures/cluster-state.ts';
import { refusedPeers } from '../../../src/diagnosis/peer-certificates.ts';
import type { Certificate } from '../../../src/diagnosis/state.ts';

const m2 = (changes: Partial<Certificate>) => ({ certificates: peerCertificates(changes) });
const renewed = (changes: Partial<Certificate>) => m2({ beginsAt: inDays(-1), ...changes });
const also = (other: Certificate) => ({ certificates: [...peerCertificates(), other] });
const server = (changes: Partial<Certificate>) =>
  also({ role: 'server', member: 'm1', endsAt: inDays(99), isSigned: true, ...changes });
const untried = 'unseen renewed-certificates';

test.for<Case>([
  ['no TLS', {}, 'passed'],
  ['valid ones', m2({}), 'passed'],
  ['one that expires in 12 days', m2({ endsAt: inDays(12) }), 'warning expires'],
  ['one that expires today', m2({ endsAt: inDays(0.5) }), 'failure expires'],
  [
    'one that a tool renews daily',
    m2({ endsAt: inDays(0.5), lifetimeMs: dayMs }),
    'warning expires',
  ],
  [
    'one that the tool has not renewed',
    m2({ endsAt: inDays(0.1), lifetimeMs: dayMs }),
    'failure expires',
  ],
  ['one of `--auto-tls`', m2({ endsAt: inDays(-1), isAutomatic: true }), 'warning expires'],
  [
    'that of the client',
    also({ role: 'client', endsAt: inDays(-1), isSigned: true }),
    'failure client-expires',
  ],
  [
    'a spare authority that ends soon',
    also({ role: 'spare-authority', endsAt: inDays(-3) }),
    'warning expires',
  ],
  [
    'a spare authority that ended long ago',
    also({ role: 'spare-authority', endsAt: inDays(-300) }),
    'passed',
  ],
  [
    'an old copy of an authority',
    also({ role: 'copy', endsAt: inDays(-1) }),
    'warning expires',
    'unseen expired-authority',
  ],
  [
    'an authority that is newer than the members',
    also({ role: 'authority', beginsAt: inDays(-1), endsAt: inDays(99) }),
    'unseen renewed-authority',
  ],
  ['a closed peer port', m2({ endsAt: undefined }), 'unseen certificate-ports'],
  ['one that etcd cannot load', m2({ endsAt: undefined, isUnusable: true }), 'failure unusable'],
  ['one for another address', m2({ onlyFor: 'DNS:m1' }), 'failure other-address m2'],
  ['one for clients only', m2({ isForClientsOnly: true }), 'failure clients-only m2'],
  [
    'a server certificate for clients only',
    server({ isForClientsOnly: true }),
    'failure clients-only m1',
  ],
  ['a server certificate of tomorrow', server({ beginsAt: inDays(1) }), 'failure not-yet-valid m1'],
  ['a server certificate with SHA-1', server({ hasSha1: true }), 'warning sha1 m1'],
  [
    'a server certificate with a flawed chain',
    server({ chainFlaw: 'is flawed' }),
    'failure flawed-chain m1',
  ],
  ['a rare feature', m2({ rareFeature: 'name constraints' }), 'unseen rare-certificates'],
  ['a renewal', renewed({}), untried],
  [
    'a renewal for servers only',
    renewed({ isForServersOnly: true }),
    'failure servers-only m2',
    untried,
  ],
  ['a renewal with SHA-1', renewed({ hasSha1: true }), 'failure sha1 m2', untried],
  [
    'a renewal with a flawed chain',
    renewed({ chainFlaw: 'is flawed' }),
    'failure flawed-chain m2',
    untried,
  ],
  [
    'a renewal by another authority',
    renewed({ isSigned: false }),
    'failure other-authority m2',
    'unseen hidden-peer-authority',
    untried,
  ],
  [
    'a renewal with a name that is not allowed',
    { ...renewed({ commonName: 'other' }), all: { commandLine: ['--peer-cert-allowed-cn=peer'] } },
    'failure name-not-allowed m2',
    untried,
  ],
  ['an old one for servers only', m2({ isForServersOnly: true }), 'unseen doubtful-certificates'],
  [
    'a revocation list',
    { ...m2({}), m1: { commandLine: ['--peer-crl-file=a'] } },
    'unseen revoked-certificates',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('certificates', changes)).toEqual(expected);
});

test('says when a certificate expires', () => {
  expect(findingOf('certificates', m2({ endsAt: inDays(12) }))).toMatchObject({
    why: 'the peer certificate of m2 expires in 12 days (2026-01-22)',
    remedy: 'Renew it',
  });
});

const byAuthority = (keyId: string) => ({ isSigned: undefined, issuers: [{ name: 'ca', keyId }] });
const rotated = peerCertificates().map((each) => ({
  ...each,
  ...(each.member === 'm2' ? { beginsAt: inDays(-1), ...byAuthority('2') } : byAuthority('1')),
}));

test.for<Case>([
  ['valid certificates', m2({})],
  ['an expired one', m2({ endsAt: inDays(-1) }), 'expired'],
  [
    'an expired authority',
    also({ role: 'authority', isOfPeers: true, endsAt: inDays(-1) }),
    'expired',
  ],
  ['one for another address', m2({ onlyFor: 'DNS:m1' }), 'other-address'],
  [
    'a renewal by an authority that members may not trust',
    { certificates: rotated },
    'other-authority',
  ],
])('faults on a cluster with %s are refused for these reasons', ([, changes, ...codes]) => {
  expect(refusedPeers(cluster(changes)).map(({ code }) => code)).toEqual(codes);
});
