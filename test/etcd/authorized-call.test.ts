import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import {
  AuthenticateResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { snapshot } from '../../src/etcd/snapshot.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

test.each(['etcdserver: invalid auth token', 'auth: invalid auth token'])(
  'logs in again after "%s"',
  async (details) => {
    let logins = 0;
    await using etcd = await startFakeEtcd((method) => {
      if (method === 'Authenticate')
        return answer(AuthenticateResponseSchema, { token: `${++logins}` });
      return logins === 1
        ? { code: 2, details }
        : answer(StatusResponseSchema, {
            header: { memberId: 1n, clusterId: 7n },
            version: '3.3.25',
          });
    });
    const credentials = { user: 'root', password: () => 'secret' };
    await using client = openClient({ member: 'm1', address: etcd.address, credentials });
    expect(await openAdmin(client).status()).toMatchObject({ version: '3.3.25' });
    expect(logins).toBe(2);
  },
);

test.each([
  ['the new token if the member issues one', true, '2'],
  ['the old token if the member has no quorum to issue one', false, '1'],
])('after a timeout, uses %s', async (_, issues, expected) => {
  const never = new Promise<never>(() => undefined);
  let logins = 0;
  let answers = true;
  await using etcd = await startFakeEtcd((method, _request, token = '') => {
    if (method !== 'Authenticate')
      return answers ? answer(StatusResponseSchema, { header: {}, version: token }) : never;
    logins += 1;
    return issues || logins === 1
      ? answer(AuthenticateResponseSchema, { token: `${logins}` })
      : never;
  });
  const credentials = { user: 'root', password: () => 'secret' };
  await using client = openClient({ member: 'm1', address: etcd.address, credentials });
  const admin = openAdmin(client);
  await admin.status();
  answers = false;
  await expect(admin.status(50)).rejects.toThrow('no answer');
  answers = true;
  // Half of the deadline is for the login.
  expect(await admin.status(issues ? 30_000 : 6000)).toMatchObject({ version: expected });
});

test.each([
  ['takes it after the second login', '2', 'data'],
  ['gives up if that token is refused too', '3', 'invalid auth token'],
])('if the token for a snapshot has expired, %s', async (_, accepted, expected) => {
  let logins = 0;
  await using etcd = await startFakeEtcd((method, _request, token) => {
    if (method === 'Authenticate')
      return answer(AuthenticateResponseSchema, { token: `${++logins}` });
    return token === accepted
      ? answer(SnapshotResponseSchema, { blob: Buffer.from('data') })
      : { code: 2, details: 'auth: invalid auth token' };
  });
  const credentials = { user: 'root', password: () => 'secret' };
  await using client = openClient({ member: 'm1', address: etcd.address, credentials });
  const taken = await text(snapshot(client, { idleMs: 30_000 })).catch(String);
  expect(taken).toContain(expected);
  expect(logins).toBe(2);
});

test.for([
  ['a JWT in the background, before it expires', 100, 2],
  ['no JWT of a member whose clock is behind', -100, 1],
] as const)('renews %s', async ([, seconds, expected]) => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const claims = JSON.stringify({ exp: Math.floor(Date.now() / 1000) + seconds });
  const issued = Promise.withResolvers<void>();
  let logins = 0;
  await using etcd = await startFakeEtcd(async (method, _request, token = '') => {
    if (method !== 'Authenticate')
      return answer(StatusResponseSchema, { header: {}, version: token.slice(0, 1) });
    const own = `${++logins}.${Buffer.from(claims).toString('base64url')}.signature`;
    if (logins > 1) await issued.promise;
    return answer(AuthenticateResponseSchema, { token: own });
  });
  const credentials = { user: 'root', password: () => 'secret' };
  await using client = openClient({ member: 'm1', address: etcd.address, credentials });
  const tokenUsed = async () => Number((await openAdmin(client).status()).version);
  await tokenUsed();
  vi.setSystemTime(Date.now() + 80_000);
  expect([await tokenUsed(), await tokenUsed(), logins]).toEqual([1, 1, expected]);
  issued.resolve();
  await expect.poll(tokenUsed).toBe(expected);
});
