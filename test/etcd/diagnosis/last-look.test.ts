import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { BrokenCluster } from '../../../src/etcd/broken-cluster.ts';
import { activityBetween } from '../../../src/etcd/diagnosis/activity.ts';
import { lastLook, withLateEnds } from '../../../src/etcd/diagnosis/last-look.ts';
import { readMetrics } from '../../../src/etcd/diagnosis/read-metrics.ts';
import type { ClusterState } from '../../../src/etcd/diagnosis/state.ts';

async function serving(metrics: () => string) {
  const server = createServer((_, answer) => answer.end(metrics()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return Object.assign(server, { target: { member: 'm1', address } });
}

const commits = 'etcd_disk_backend_commit_duration_seconds_bucket';
const metricsOf = (startedAt: number, longCommits: number): string =>
  `process_start_time_seconds ${startedAt}\n${commits}{le="8.192"} 5\n${commits}{le="+Inf"} ${5 + longCommits}\n`;

test.each([
  ['nothing', metricsOf(100, 0), { hasRestarted: false, activity: { longestCommitMs: 0 } }],
  [
    'a long commit',
    metricsOf(100, 1),
    { hasRestarted: false, activity: { longestCommitMs: 8192 } },
  ],
  ['a restart', metricsOf(Date.now() / 1000 + 3600, 0), { hasRestarted: true, starts: 1 }],
])('%s ends after the watch', async (_, later, expected) => {
  const answers = [metricsOf(100, 0), later];
  await using server = await serving(() => answers.shift() ?? '');
  const before = (await readMetrics(server.target))!;
  const seen = { hasRestarted: false, activity: activityBetween(before, before, [])! };
  expect(await withLateEnds(server.target, before, seen)).toMatchObject(expected);
});

test('tells that a member without metrics at the end of the watch did not restart', async () => {
  await using server = await serving(() => metricsOf(100, 0));
  const before = await readMetrics(server.target);
  expect(await withLateEnds(server.target, before, { unreachedMs: 9000 })).toEqual({
    unreachedMs: 9000,
    hasRestarted: false,
  });
});

test.for([
  [100, false],
  [Date.now() / 1000 + 3600, true],
] as const)(
  'after a refusal, the start time tells whether it was a restart, case %#',
  async ([startedAt, hasRestarted]) => {
    const answers = [metricsOf(100, 0), metricsOf(startedAt, 0)];
    await using server = await serving(() => answers.shift() ?? '');
    const seen = { unreachedMs: 9000, hasRestarted: true, starts: 1 };
    expect(await withLateEnds(server.target, await readMetrics(server.target), seen)).toEqual({
      ...seen,
      hasRestarted,
    });
  },
);

const stateOf = (...ids: (string | undefined)[]) =>
  ({ members: ids.map((id) => ({ id })) }) as unknown as ClusterState;

test.concurrent.for([
  ['answered before', 'b', 1, 2],
  ['is gone for its peers, too', 'b', 0, 1],
  ['never answered', undefined, 1, 1],
] as const)(
  'looks at a silent member that %s',
  { timeout: 30_000 },
  async ([, id, active, looks]) => {
    await using server = await serving(
      () => `etcd_network_active_peers{Local="a",Remote="b"} ${active}\n`,
    );
    let looked = 0;
    await lastLook([server.target], stateOf('a', id), async () => {
      looked += 1;
      return stateOf('a', looked === 1 ? undefined : 'b');
    });
    expect(looked).toBe(looks);
  },
);

test.for([
  ['one member stays out of reach', ['b', 'b', 'b'], [undefined, true, undefined]],
  ['it returns late', ['b', 'b', ''], [undefined, undefined, undefined]],
  ['members restart in turn', ['b', 'c', 'c'], [undefined, undefined, undefined]],
  ['no member responds at first', ['all', 'all', ''], [undefined, undefined, undefined]],
] as const)('which members are lost if %s', async ([, silent, lost]) => {
  const link = (id: string) => `etcd_network_active_peers{Local="a",Remote="${id}"} 1\n`;
  await using server = await serving(() => link('b') + link('c'));
  const left = [...silent];
  const look = async () => {
    const away = left.shift();
    if (away === 'all') throw new Error('No member answers');
    return stateOf(...['a', 'b', 'c'].map((id) => (id === away ? undefined : id)));
  };
  const { state } = await lastLook([server.target], stateOf('a', 'b', 'c'), look, async () => {});
  expect([left, state.members.map(({ isLost }) => isLost)]).toEqual([[], lost]);
});

test('gives up if no member comes back', async () => {
  const look = () => Promise.reject(new Error('No member answers'));
  await expect(lastLook([], stateOf('a'), look, async () => {})).rejects.toThrow('No member');
});

test('does not wait for a cluster that responds but cannot commit', async () => {
  const broken = new BrokenCluster('no member can commit', 'Read the logs');
  let waits = 0;
  const wait = async () => void (waits += 1);
  await expect(lastLook([], stateOf('a'), () => Promise.reject(broken), wait)).rejects.toBe(broken);
  expect(waits).toBe(0);
});
