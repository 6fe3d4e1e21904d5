import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer as createPlainServer } from 'node:net';
import { connect, createServer } from 'node:tls';
// oxlint-disable-next-line import/no-unassigned-import -- @peculiar/x509 needs it
import 'reflect-metadata';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
} from '@peculiar/x509';
import { expect, test, vi } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { tlsTo } from '../../src/etcd/connection.ts';
import { isFor } from '../../src/diagnosis/certificate-fields.ts';
import { readCertificates, refusedAt } from '../../src/diagnosis/read-certificates.ts';
import {
  automaticCertificate,
  certificateByIntermediate,
  renewedUntil,
} from '../fixtures/intermediate-authority.ts';

test('of several authorities, only the one that signed matters', async () => {
  // They must end at different times, or the test could not tell them apart.
  vi.setSystemTime(Date.now() - 86_400_000);
  const old = await createAuthority('old').finally(() => vi.useRealTimers());
  const current = await createAuthority('current');
  const own = await current.issue({ commonName: 'server', hosts: ['127.0.0.1'] });
  await using server = createServer(own);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ca = Buffer.concat([old.ca, Buffer.from('\n'), current.ca]);
  const endsAt = (pem: Buffer) => new X509Certificate(pem).validToDate.toISOString();
  const authority = (pem: Buffer) => ({
    role: 'authority',
    beginsAt: new X509Certificate(pem).validFromDate.toISOString(),
    endsAt: endsAt(pem),
  });
  expect(await readCertificates([{ member: 'm1', address, tls: { ca, ...own } }])).toMatchObject([
    { role: 'server', endsAt: endsAt(own.cert) },
    { role: 'client', endsAt: endsAt(own.cert) },
    authority(current.ca),
    { ...authority(old.ca), role: 'spare-authority' },
  ]);
  const peerUrls = [`https://${address}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  const away = { ...peer, name: 'm2', peerUrls: ['https://127.0.0.1:1'] };
  expect(await readCertificates([], [peer, away])).toMatchObject([
    {
      role: 'peer',
      beginsAt: new X509Certificate(own.cert).validFromDate.toISOString(),
      endsAt: endsAt(own.cert),
      commonName: 'server',
      issuers: [{ name: new X509Certificate(own.cert).issuer }],
    },
    { role: 'peer' },
  ]);
});

// github.com/etcd-io/etcd/issues/15949
test('finds a peer certificate that was copied from another member', async () => {
  const authority = await createAuthority('etcd');
  const copied = await authority.issue({ commonName: 'm1', hosts: ['10.0.0.1'] });
  await using server = createServer(copied);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  expect(await readCertificates([], [peer])).toMatchObject([{ onlyFor: 'IP Address:10.0.0.1' }]);
  // Only the first address is asked for the certificate.
  const moving = { ...peer, peerUrls: [...peerUrls, 'https://10.0.0.1:2380'] };
  expect((await readCertificates([], [moving]))[0]?.onlyFor).toBeUndefined();
});

test('a common name does not stand for an address, as in Go', async () => {
  const authority = await createAuthority('etcd');
  await using server = createServer(await authority.issue({ commonName: 'localhost' }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://localhost:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  expect(await readCertificates([], [peer])).toMatchObject([
    { onlyFor: 'a common name, which Go ignores' },
  ]);
});

test('finds a port that cannot load its certificate', async () => {
  /** The alert `internal error`, which etcd sends if the key is that of another certificate. */
  const alert = Buffer.from('15030300020250', 'hex');
  await using server = createPlainServer((socket) => socket.once('data', () => socket.end(alert)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  expect(await readCertificates([], [peer])).toEqual([
    { role: 'peer', member: 'm1', isUnusable: true },
  ]);
});

// github.com/etcd-io/etcd/issues/9785
test.each([
  ['server', { isForServersOnly: true }],
  ['client', { isForClientsOnly: true }],
] as const)('finds a peer certificate that is for %ss only', async (usage, found) => {
  const authority = await createAuthority('etcd');
  const own = await authority.issue({ commonName: 'm1', hosts: ['127.0.0.1'], usage });
  await using server = createServer(own);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  expect(await readCertificates([], [peer])).toMatchObject([found]);
});

test('an intermediate authority counts, and is enough to trust a member', async () => {
  const root = await createAuthority('root');
  const endsAt = new Date('2099-01-01');
  const { cert, key, intermediate } = await certificateByIntermediate(root, endsAt);
  const chain = { cert: Buffer.concat([cert, intermediate]), key };
  await using server = createServer(chain);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const address = `127.0.0.1:${port}`;
  const tls = { ca: root.ca, ...chain };
  expect(await readCertificates([{ member: 'm1', address, tls }])).toMatchObject([
    { role: 'server', endsAt: '2100-01-01T00:00:00.000Z' },
    { role: 'client', endsAt: '2100-01-01T00:00:00.000Z' },
    { role: 'intermediate', endsAt: endsAt.toISOString() },
    { role: 'authority' },
  ]);
  // As for etcdctl.
  const socket = connect({ host: '127.0.0.1', port, ...tlsTo(address, { ca: intermediate }) });
  await once(socket, 'secureConnect');
  expect(socket.authorized).toBe(true);
  socket.destroy();
});

// github.com/etcd-io/etcd/issues/13208
test.for([
  ['P-521', true],
  ['P-256', false],
] as const)(
  'a certificate of O=etcd with %s is made by etcd, so its address does not matter: %s',
  async ([curve, is]) => {
    await using server = createServer(await automaticCertificate(curve));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
    const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
    const [found] = await readCertificates([], [peer]);
    expect([found?.isAutomatic === true, found?.onlyFor === undefined]).toEqual([is, is]);
  },
);

test('tells authorities with the same name apart', async () => {
  const [ours, other] = [await createAuthority('etcd-ca'), await createAuthority('etcd-ca')];
  await using server = createServer(await ours.issue({ commonName: 'm1', hosts: ['127.0.0.1'] }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const peerUrls = [`https://${address}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  const readWith = async (ca: Buffer) =>
    (await readCertificates([{ member: 'm1', address, tls: { ca } }], [peer]))[1]?.isSigned;
  expect([await readWith(ours.ca), await readWith(other.ca)]).toEqual([true, false]);
});

// github.com/kubermatic/kubermatic/issues/14443
test('finds a server certificate that is not for the address that its member announces', async () => {
  const authority = await createAuthority('etcd');
  const own = await authority.issue({ commonName: 'm1', hosts: ['localhost'] });
  await using server = createServer(own);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const target = { member: 'm1', address: `localhost:${port}`, tls: { ca: authority.ca } };
  const announcing = (...clientUrls: string[]) =>
    refusedAt(target, { id: '1', name: 'm1', peerUrls: [], clientUrls, isLearner: false });
  const wrong = `https://127.0.0.1:${port}`;
  expect(await announcing(wrong)).toEqual({ refusedAt: wrong });
  expect(await announcing(wrong, `https://localhost:${port}`)).toEqual({});
  const info = { id: '1', name: 'm1', peerUrls: [], clientUrls: [wrong], isLearner: false };
  expect(await refusedAt({ ...target, tls: { rejectUnauthorized: false } }, info)).toEqual({});
  expect(await refusedAt({ member: 'm1', address: '127.0.0.1:1' }, info)).toEqual({
    refusedAt: wrong,
  });
  // The certificate may be that of a proxy.
  expect(await announcing('https://127.0.0.1:1')).toEqual({});
});

test('an authority that was renewed with the same key ends with its newest certificate', async () => {
  const root = await createAuthority('root');
  const own = await root.issue({ commonName: 'server', hosts: ['127.0.0.1'] });
  await using server = createServer(own);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ends = ['2020-01-01T00:00:00.000Z', '2049-01-01T00:00:00.000Z'];
  const ca = Buffer.concat(await Promise.all(ends.map((end) => renewedUntil(root, new Date(end)))));
  expect(await readCertificates([{ member: 'm1', address, tls: { ca } }])).toMatchObject([
    { role: 'server' },
    { role: 'authority', endsAt: ends[1] },
  ]);
});

test.each([
  ['*.etcd', 'etcd-1.etcd', true],
  ['*.Etcd.svc', 'etcd-1.etcd.svc.', true],
  ['*.etcd', 'a.etcd-1.etcd', false],
  ['*.etcd', 'etcd', false],
  ['etcd-*.etcd.svc', 'etcd-1.etcd.svc', false],
])('as in Go, %s is for %s: %s', async (name, host, matches) => {
  const authority = await createAuthority('etcd');
  const { cert } = await authority.issue({ commonName: 'm1', hosts: [name] });
  expect(isFor(new X509Certificate(cert), `https://${host}:2380`)).toBe(matches);
});

test('reads the announced port of a member that was named by a plain one', async () => {
  const authority = await createAuthority('etcd');
  const own = await authority.issue({ commonName: 'm1', hosts: ['127.0.0.1'] });
  await using server = createServer(own);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const clientUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const info = { id: '1', name: 'm1', peerUrls: [], clientUrls, isLearner: false };
  const readAt = (address: string) => readCertificates([{ member: 'm1', address }], [info]);
  const endsAt = new X509Certificate(own.cert).validToDate.toISOString();
  expect(await readAt('127.0.0.1:1')).toMatchObject([{ role: 'server', endsAt }]);
  const address = new URL(clientUrls[0]!).host;
  const unverified = { member: 'm1', address, tls: { rejectUnauthorized: false } } as const;
  expect(await readCertificates([unverified], [info])).toEqual(await readAt('127.0.0.1:1'));
  // The announced address is that of another machine's loopback.
  expect(await readAt('m1.invalid:1')).toEqual([
    { role: 'server', member: 'm1', isUnusable: false },
  ]);
});

test.each([
  ['SHA-1', true],
  ['SHA-256', false],
])('tells whether a certificate with %s has a weak signature', async (hash, hasSha1) => {
  const root = await createAuthority('root');
  const own = await certificateByIntermediate(root, new Date('2099-01-01'), hash);
  await using server = createServer({ ...own, ciphers: 'DEFAULT@SECLEVEL=0' });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  const [found] = await readCertificates([], [peer]);
  expect(found?.hasSha1).toBe(hasSha1);
  const address = new URL(peerUrls[0]!).host;
  expect((await readCertificates([{ member: 'm1', address, tls: {} }]))[0]?.hasSha1).toBe(hasSha1);
  const [, client] = await readCertificates([{ member: 'm1', address: '127.0.0.1:1', tls: own }]);
  expect([client?.role, client?.hasSha1]).toEqual(['client', hasSha1]);
});

/** Of a member that shows this certificate on both ports. */
async function readWithChain(own: { cert: Buffer; key: Buffer }, sent: Buffer[], ca: Buffer[]) {
  await using server = createServer({ key: own.key, cert: [own.cert, ...sent].join('\n') });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const peerUrls = [`https://${address}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  const tls = { ca: Buffer.concat(ca) };
  return (await readCertificates([{ member: 'm1', address, tls }], [peer])).slice(1);
}

test.each([
  ['a member sends the old copy of a renewed authority', true],
  ['an unused authority has the same name', false],
])('nothing has expired if %s', async (_, isSent) => {
  const root = await createAuthority('root');
  const own = await root.issue({ commonName: 'm1', hosts: ['127.0.0.1'] });
  const old = await renewedUntil(isSent ? root : await createAuthority('root'), new Date(1000));
  expect(
    (await readWithChain(own, isSent ? [old] : [], isSent ? [root.ca] : [old, root.ca])).filter(
      ({ role }) => role !== 'spare-authority',
    ),
  ).toMatchObject([
    { isSigned: true },
    { endsAt: new X509Certificate(root.ca).validToDate.toISOString() },
  ]);
});

const mayIssue = new BasicConstraintsExtension(true, 0, true);
const onlyFor = (use: string) => [mayIssue, new ExtendedKeyUsageExtension([use])];

test.each([
  ['a valid chain', 1, [mayIssue], false, /^$/],
  ['a root that allows none', 0, [mayIssue], false, /pathlen/],
  ['such a root, if it is trusted itself', 0, [mayIssue], true, /^$/],
  ['no right to sign', 1, [new BasicConstraintsExtension(false)], false, /CA:TRUE/],
  ['a limit to servers', 1, onlyFor(ExtendedKeyUsage.serverAuth), false, /^servers$/],
  ['a limit to clients', 1, onlyFor(ExtendedKeyUsage.clientAuth), false, /^clients$/],
  ['any use', 1, onlyFor('2.5.29.37.0'), false, /^$/],
])('an intermediate authority with %s', async (_, pathLength, extensions, isTrusted, flaw) => {
  const [root, end] = [await createAuthority('root'), new Date('2049-01-01')];
  const own = await certificateByIntermediate(root, end, 'SHA-256', extensions);
  const ca = [await renewedUntil(root, end, pathLength), ...(isTrusted ? [own.intermediate] : [])];
  const [{ chainFlaw = '', isForServersOnly, isForClientsOnly } = {}] = await readWithChain(
    own,
    [own.intermediate],
    ca,
  );
  expect(
    chainFlaw + (isForServersOnly ? 'servers' : '') + (isForClientsOnly ? 'clients' : ''),
  ).toMatch(flaw);
});

test('a root in a chain is only a copy of the one that members trust', async () => {
  const root = await createAuthority('root');
  const own = await root.issue({ commonName: 'm1', hosts: ['127.0.0.1'] });
  const cert = Buffer.concat([
    own.cert,
    Buffer.from('\n'),
    await renewedUntil(root, new Date(1000)),
  ]);
  await using server = createServer({ ...own, cert });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  const [, copy] = await readCertificates([], [peer]);
  expect(copy).toMatchObject({ role: 'copy' });
});

test('a peer certificate is valid only once its intermediate authority is', async () => {
  const beginsAt = new Date('2098-01-01');
  const root = await createAuthority('root');
  const own = await certificateByIntermediate(
    root,
    new Date('2099-01-01'),
    undefined,
    undefined,
    beginsAt,
  );
  await using server = createServer({ ...own, cert: Buffer.concat([own.cert, own.intermediate]) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peerUrls = [`https://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  const [found] = await readCertificates([], [peer]);
  expect(found?.beginsAt).toBe(beginsAt.toISOString());
});

test.each([
  [1, 86_400_000],
  [90, undefined],
])('tells whether %d days are a short lifetime', async (days, lifetimeMs) => {
  const root = await createAuthority('root');
  const validity = { notBefore: new Date(0), notAfter: new Date(days * 86_400_000) };
  const own = await root.issue({ commonName: 'm1', validity });
  const [, client] = await readCertificates([{ member: 'm1', address: '127.0.0.1:1', tls: own }]);
  expect([client?.role, client?.lifetimeMs]).toEqual(['client', lifetimeMs]);
});

test.each([
  ['comes with the chain', false, 86_400_000],
  ['is trusted, which members read only when they start', true, undefined],
])('the short lifetime of an intermediate authority that %s', async (_, isTrusted, lifetimeMs) => {
  const root = await createAuthority('root');
  const endsAt = new Date(86_400_000);
  const own = await certificateByIntermediate(root, endsAt);
  const ca = isTrusted ? own.intermediate : root.ca;
  const [, intermediate] = await readWithChain(own, [own.intermediate], [ca]);
  expect([intermediate?.endsAt, intermediate?.lifetimeMs]).toEqual([
    endsAt.toISOString(),
    lifetimeMs,
  ]);
});

test('reads the peer certificate of a member that also has a peer URL without TLS', async () => {
  const authority = await createAuthority('etcd');
  await using server = createServer(await authority.issue({ commonName: 'm1' }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const peerUrls = [`http://127.0.0.1:${port}`, `https://127.0.0.1:${port}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  expect(await readCertificates([], [peer])).toMatchObject([{ commonName: 'm1' }]);
});

test.for([
  ['2020-01-01', 'renewed', '2099-06-01'],
  ['2080-01-01', 'future', '2080-01-01'],
  ['2098-02-01', 'future', '2099-06-01'],
] as const)(
  'a port sends an intermediate that ends on %s and a %s one: %s counts',
  async ([end, second, counts]) => {
    const root = await createAuthority('root');
    const own = await certificateByIntermediate(root, new Date(end));
    const cert = Buffer.concat([own.cert, own.intermediate, own[second]]);
    await using server = createServer({ cert, key: own.key });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const ca = await renewedUntil(root, new Date('2100-01-01'));
    const found = await readCertificates([{ member: 'm1', address, tls: { ca } }]);
    expect(found.filter(({ role }) => role === 'intermediate')).toMatchObject([
      { endsAt: `${counts}T00:00:00.000Z` },
    ]);
  },
);

test('an intermediate that a port sends counts, although `--cacert` has a renewed one', async () => {
  const root = await createAuthority('root');
  const own = await certificateByIntermediate(root, new Date('2040-01-01'));
  await using server = createServer({
    cert: Buffer.concat([own.cert, own.intermediate]),
    key: own.key,
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ca = Buffer.concat([own.renewed, root.ca]);
  const found = await readCertificates([{ member: 'm1', address, tls: { ca } }]);
  expect(found.filter(({ role }) => role === 'copy')).toMatchObject([
    { endsAt: '2040-01-01T00:00:00.000Z' },
  ]);
});

test.each([
  ['2039-01-01', '2049'],
  ['2041-01-01', '2040'],
])('an authority that ends in 2040, with a renewal from %s on, ends in %s', async (from, year) => {
  const root = await createAuthority('root');
  await using server = createServer(await root.issue({ commonName: 's', hosts: ['127.0.0.1'] }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ca = Buffer.concat([
    await renewedUntil(root, new Date('2040-01-01')),
    await renewedUntil(root, new Date('2049-01-01'), undefined, new Date(from)),
  ]);
  const [, authority] = await readCertificates([{ member: 'm1', address, tls: { ca } }]);
  expect(authority?.endsAt).toContain(year);
});

test('a renewed root does not count if it allows no intermediate authority', async () => {
  const [root, end] = [await createAuthority('root'), new Date('2049-01-01')];
  const own = await certificateByIntermediate(root, end, 'SHA-256', [mayIssue]);
  const ca = [await renewedUntil(root, new Date('2040-01-01')), await renewedUntil(root, end, 0)];
  const found = await readWithChain(own, [own.intermediate], ca);
  expect(found.find(({ role }) => role === 'authority')).toMatchObject({
    endsAt: '2040-01-01T00:00:00.000Z',
  });
});

test('the renewed root counts, even if an intermediate authority ends before the old one', async () => {
  const root = await createAuthority('root');
  const own = await certificateByIntermediate(root, new Date('2039-01-01'), 'SHA-256', [mayIssue]);
  const ca = await Promise.all(['2040', '2049'].map((year) => renewedUntil(root, new Date(year))));
  const found = await readWithChain(own, [own.intermediate], ca);
  expect(found.filter(({ role }) => role === 'authority')).toMatchObject([
    { endsAt: '2049-01-01T00:00:00.000Z' },
  ]);
});

test('an outdated `--cacert` that signed nothing is not the authority of the cluster', async () => {
  const [root, old] = [await createAuthority('root'), await createAuthority('old')];
  await using server = createServer(await root.issue({ commonName: 's', hosts: ['127.0.0.1'] }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tls = { ca: old.ca, rejectUnauthorized: false } as const;
  expect(await readCertificates([{ member: 'm1', address, tls }])).toMatchObject([
    { role: 'server', isSigned: false },
    { role: 'spare-authority' },
  ]);
});

test('an intermediate authority that only the client sends is part of its certificate', async () => {
  const root = await createAuthority('root');
  const { cert, key, intermediate } = await certificateByIntermediate(root, new Date('2099-01-01'));
  await using server = createServer(await root.issue({ commonName: 's', hosts: ['127.0.0.1'] }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tls = { ca: root.ca, cert: Buffer.concat([cert, intermediate]), key };
  const found = await readCertificates([{ member: 'm1', address, tls }]);
  expect(found.map(({ role }) => role)).toContain('client-issuer');
});

test('tells whether peers rely on an intermediate authority, or only clients', async () => {
  const root = await createAuthority('root');
  const { cert, key, intermediate } = await certificateByIntermediate(root, new Date('2099-01-01'));
  await using server = createServer({ cert: Buffer.concat([cert, intermediate]), key });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const peerUrls = [`https://${address}`];
  const peer = { id: '1', name: 'm1', peerUrls, clientUrls: [], isLearner: false };
  expect((await readCertificates([], [peer]))[1]).toHaveProperty('isOfPeers', true);
  const [, ofClients] = await readCertificates([{ member: 'm1', address, tls: { ca: root.ca } }]);
  expect(ofClients).toMatchObject({ role: 'intermediate' });
  expect(ofClients?.isOfPeers).toBe(false);
});

test('tells when a server certificate begins, if it has not yet', async () => {
  const validity = { notBefore: new Date('2040-01-01'), notAfter: new Date('2041-01-01') };
  const root = await createAuthority('root');
  await using server = createServer(await root.issue({ commonName: 'm1', validity }));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const [found] = await readCertificates([{ member: 'm1', address, tls: { ca: root.ca } }]);
  expect(found?.beginsAt).toBe('2040-01-01T00:00:00.000Z');
});
