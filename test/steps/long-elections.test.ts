import { afterEach, expect, test, vi } from 'vitest';
import { clusterOf } from '../../src/cluster/cluster.ts';
import { awaitFirstLeader } from '../../src/cluster/first-leader.ts';
import { asRootByCertificate } from '../../src/steps/root-by-certificate.ts';
import { awaitLag } from '../../src/steps/await-lag.ts';
import { firstWrite, fullHealth } from '../../src/steps/full-service.ts';
import { transferLeadership } from '../../src/steps/transfer-leadership.ts';

afterEach(() => {
  vi.useRealTimers();
});

/** Three members without a leader. An election may take 16 s longer than with etcd's defaults. */
const timeouts = { heartbeatMs: 100, electionMs: 5000 };
const members = ['m1', 'm2', 'm3'].map((name) => ({
  name,
  state: 'running',
  admin: { status: async () => ({ revision: 7 }) },
  health: async () => ({ healthy: false }),
}));
const m1 = members[0] as never;
const view = () => ({ leader: null, term: 3, reachable: true });
const observer = { majority: view, view };
const { signal } = new AbortController();
const membership = { present: () => members };
const cluster = clusterOf({ members, observer, membership, signal, timeouts } as never);
const client = () => ({ perform: async () => ({ status: 'failed' }) }) as never;

const authority = { clientWith: () => Promise.resolve(undefined) } as never;
const secured = { ...cluster, authority };
const unreached = { name: 'm1', application: { member: 'm1', address: '127.0.0.1:1' } } as never;
const fail = () => Promise.reject(new Error('it was accepted'));

test.each<[string, number, () => Promise<unknown>]>([
  ['a leader', 21, () => cluster.leader()],
  ['the first leader', 46, () => awaitFirstLeader([m1], observer as never, { signal, timeouts })],
  ['a write that the isolated m1 lacks', 31, () => awaitLag({ cluster }, m1)],
  ['a write through m1', 46, () => firstWrite({ cluster, client }, m1)],
  ['every member to become healthy', 46, () => fullHealth({ cluster })],
  ['m1 to accept the certificate of root', 36, () => asRootByCertificate(secured, unreached, fail)],
  ['m1 to become leader', 26, () => transferLeadership(cluster, m1)],
])('the wait for %s grows with the election timeout', async (subject, seconds, wait) => {
  vi.useFakeTimers();
  const ended = wait().catch(String);
  await vi.advanceTimersByTimeAsync(seconds * 1000);
  expect(await ended).toContain(`Timed out after ${seconds} s waiting for ${subject}`);
});
