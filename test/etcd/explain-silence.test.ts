import { expect, test } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import type { Tls } from '../../src/etcd/connection.ts';
import { remedyFor } from '../../src/etcd/explain-silence.ts';

const target = { member: 'm1', address: '10.0.0.1:2379' };

// github.com/etcd-io/etcd/issues/10287
test('a member that accepts connections but answers nobody may wait for a quorum', () => {
  for (const error of ['no connection within 3000 ms', 'no answer within 3000 ms'])
    expect(remedyFor({ target, error })).toMatch(
      /start the others, at the same addresses as before.*wrong or link-local.*peer certificates may have expired, be those of another member.*lost for good, or have new addresses.*`drill rescue`/,
    );
});

// github.com/rancher/rancher/issues/24679
test('members that are silent to an expired certificate may have expired ones', async () => {
  const { issue } = await createAuthority('etcd-ca');
  const [notBefore, notAfter] = [new Date('2019-01-01'), new Date('2020-01-01')];
  const old = await issue({ commonName: 'root', validity: { notBefore, notAfter } });
  const valid = await issue({ commonName: 'root' });
  for (const error of ['no connection within 3000 ms', 'alert bad certificate']) {
    const remedyWith = (tls: Tls) => remedyFor({ target: { ...target, tls }, error });
    expect(remedyWith(old)).toMatch(/`--cert` has expired.*Renew each: with kubeadm/);
    expect(remedyWith(valid)).not.toContain('`--cert` has expired');
  }
});

// github.com/etcd-io/etcd/issues/12146
test('a port that others cannot reach may serve only its own machine', () => {
  const remedyAt = (address: string) =>
    remedyFor({ target: { ...target, address }, error: `connect ECONNREFUSED ${address}` });
  expect(remedyAt('10.0.0.1:2379')).toContain('By default it serves only its own machine');
  // github.com/etcd-io/etcd/issues/12237
  expect(remedyAt('127.0.0.1:2379')).toMatch(
    /read its log\. If its data is damaged.*`drill rescue`, and restore that\.$/,
  );
});

test('a name that works only elsewhere needs another address', () => {
  const error = 'getaddrinfo ENOTFOUND etcd-0.etcd.default.svc.cluster.local';
  expect(remedyFor({ target, error })).toContain('does not know that name. Name each member');
});

// github.com/etcd-io/etcd/issues/13134
test('a member that refuses every login must be restarted', () => {
  for (const error of ['etcdserver: invalid auth token', 'auth: invalid auth token (gRPC code 2)'])
    expect(remedyFor({ target, error })).toMatch(/^Restart it: a member that joined/);
});

// github.com/etcd-io/etcd/issues/10642
test('a port for metrics needs no TLS, but another port', () => {
  expect(remedyFor({ target, error: 'Protocol error' })).toMatch(/only metrics.*usually 2379/);
  const error = 'connection closed before the HTTP/2 handshake';
  expect(remedyFor({ target, error })).toMatch(/may need TLS.*`--listen-client-http-urls`/);
});

// github.com/etcd-io/etcd/issues/10643
test('a port without TLS that SRV records announce with TLS is named in full', () => {
  const error = 'Client network socket disconnected before secure TLS connection was established';
  expect(remedyFor({ target, error })).toContain('write `http://10.0.0.1:2379` in `--endpoints`');
});

test('each mistake with TLS has its own advice', async () => {
  const { ca, issue } = await createAuthority('etcd-ca');
  const forServers = await issue({ commonName: 'root', usage: 'server' });
  const remedy = (error: string, tls?: Tls) =>
    remedyFor({ target: { ...target, ...(tls && { tls }) }, error });
  expect(remedy('alert bad certificate', forServers)).toContain('`--cert` is for servers only');
  expect(remedy('alert certificate required', { ca })).toContain('add `--cert` and `--key`');
  expect(remedy('closed before an answer')).toContain('write `https://`');
  expect(remedy('unable to verify the first certificate', { ca })).toContain('Another authority');
});

// github.com/bitnami/charts/issues/1278
test('a certificate that etcd made itself has no authority to name', () => {
  const remedyOf = (error: string) => remedyFor({ target, error });
  expect(remedyOf('self-signed certificate')).toMatch(/`--auto-tls`.*`--insecure-skip-tls-verify`/);
  expect(remedyOf('self-signed certificate in certificate chain')).toContain('Another authority');
});

// github.com/kubernetes/kubeadm/issues/1783
test('an expired authority is not cured by new certificates', async () => {
  const { ca, issue } = await createAuthority('etcd-ca');
  const validity = { notBefore: new Date('2019-01-01'), notAfter: new Date('2020-01-01') };
  const { cert: old } = await issue({ commonName: 'old', validity });
  const remedyWith = (file: Buffer) =>
    remedyFor({ target: { ...target, tls: { ca: file } }, error: 'certificate has expired' });
  expect(remedyWith(old)).toContain('The authority in `--cacert` has expired');
  expect(remedyWith(Buffer.concat([old, ca]))).toContain('Renew its certificate');
});

// github.com/kubernetes-sigs/cluster-api/issues/4304
test('a certificate that is not valid yet points to a wrong clock', async () => {
  const { issue } = await createAuthority('etcd-ca');
  const validity = { notBefore: new Date('2098-01-01'), notAfter: new Date('2099-01-01') };
  const early = await issue({ commonName: 'root', validity });
  const valid = await issue({ commonName: 'root' });
  for (const [tls, error] of [
    [early, 'alert bad certificate'],
    [valid, 'ssl/tls alert certificate expired'],
    [valid, 'certificate is not yet valid'],
  ] as const)
    expect(remedyFor({ target: { ...target, tls }, error })).toContain('Check the clocks');
});

// github.com/etcd-io/etcd/issues/11786
test('members that were all changed to TLS at once need no restore', () => {
  const remedy = remedyFor({ target, error: 'no connection within 3000 ms' });
  expect(remedy).toContain('go back to `http://`');
});

test.for([
  ['Protocol error', true],
  ['tlsv13 alert certificate required', false],
] as const)('after "%s", the port may be that for peers: %s', ([said, mayBe]) => {
  const peer = { ...target, tls: {} };
  expect(remedyFor({ target: peer, error: new Error(said) })?.includes('for peers')).toBe(mayBe);
});
