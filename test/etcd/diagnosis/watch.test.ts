import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, createServer as createSocketServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { linksBetween, unreachedSince } from '../../../src/etcd/diagnosis/heard-by.ts';
import { knownRestart, startedBefore } from '../../../src/etcd/diagnosis/read-metrics.ts';
import type { MemberState } from '../../../src/etcd/diagnosis/state.ts';
import {
  watchMember,
  withoutFalseElections,
  withoutFalseRestarts,
} from '../../../src/etcd/diagnosis/watch.ts';

test.for([
  ['nothing changes', [-3600, -3600], [5, 6], false],
  ['the clock of its host steps forward', [-3600, -3599], [5, 6], false],
  ['the clock of its host steps back', [-3600, -3630], [5, 6], false],
  ['it is new', [-3600, 0], [5, 1], true],
  ['it is new, and has worked more than the old one', [-2, 0], [1, 2], true],
  ['it seems old, but has worked less', [-3600, -3500], [5, 1], true],
] as const)('tells whether a member restarted if %s', async ([, starts, work, hasRestarted]) => {
  const now = Math.floor(Date.now() / 1000);
  let nth: 0 | 1 = 0;
  await using server = createServer((_, answer) => {
    answer.end(
      `process_start_time_seconds ${now + starts[nth]}\nprocess_cpu_seconds_total ${work[nth]}\n`,
    );
    nth = 1;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await watchMember({ member: 'm1', address }, 100)).toMatchObject({ hasRestarted });
});

test.for([
  ['etcd_disk_wal_fsync_duration_seconds_count', 9, false],
  ['etcd_disk_wal_fsync_duration_seconds_count', 8, true],
  ['etcd_debugging_mvcc_keys_total', 8, undefined],
] as const)(
  'without a start time, %s goes from 9 to %i: restarted is %s',
  async ([name, later, hasRestarted]) => {
    let answers = 0;
    await using server = createServer((_, answer) =>
      answer.end(`${name} ${answers++ === 0 ? 9 : later}\n`),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect((await watchMember({ member: 'm1', address }, 100)).hasRestarted).toBe(hasRestarted);
  },
);

test.for([
  [99, 99, undefined],
  [100, 200, undefined],
  [100, 199, false],
  [99, 98, true],
] as const)(
  'after a refusal, a count goes from %i to %i: restarted is %s',
  ([before, after, hasRestarted]) => {
    const reading = (count: number) => ({ atMs: 0, metrics: { sync_seconds_count: count } });
    expect(knownRestart(reading(before), reading(after), 1)).toBe(hasRestarted);
  },
);

test.for([
  [60, 0, true],
  [42, 0, false],
  [60, undefined, false],
] as const)(
  'a process of %i s, by a clock %s ms ahead, began before a watch of 40 s: %s',
  ([age, clockAheadMs, isOlder]) => {
    const atMs = performance.now();
    const metrics = { process_start_time_seconds: Date.now() / 1000 - age };
    const reading = { atMs, metrics, ...(clockAheadMs !== undefined && { clockAheadMs }) };
    expect(startedBefore(reading, atMs - 40_000)).toBe(isOlder);
  },
);

test('tells the quota that a member has at the end', async () => {
  let answers = 0;
  await using server = createServer((_, answer) =>
    answer.end(`etcd_server_quota_backend_bytes ${answers++ === 0 ? 8 : 2048}\n`),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await watchMember({ member: 'm1', address }, 100)).toMatchObject({ quotaBytes: 2048 });
});

test('takes the start of a member without metrics from its machine', async () => {
  await using server = createServer((_, answer) => answer.writeHead(404).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const told = { settings: {}, flags: [], startedAtMs: 60_000, nextStart: 'other' } as const;
  const machine = {
    ...told,
    readCpu: async () => undefined,
    [Symbol.asyncDispose]: async () => {},
  };
  expect(await watchMember({ member: 'm1', address }, 0, machine)).toEqual(told);
});

test('tells the last compaction as of the end of the watch', async () => {
  let compactedAt = 100;
  await using server = createServer((_, answer) => {
    answer.end(`etcd_debugging_mvcc_db_compaction_last ${compactedAt}\n`);
    compactedAt = 140;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await watchMember({ member: 'm1', address }, 100)).toMatchObject({
    compactedAtMs: 140_000,
  });
});

test('a missing metric is unknown, not zero', async () => {
  await using server = createServer((_, answer) => answer.end('etcd_server_has_leader 1\n'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { startedAtMs, quotaBytes, inUseBytes } = await watchMember({ member: 'm1', address }, 0);
  expect([startedAtMs, quotaBytes, inUseBytes]).toEqual([undefined, undefined, undefined]);
});

// Its connections stay open for minutes, but etcd measures round trips more often while that fails.
test('a member whose packets are dropped is not reached', async () => {
  const counts = { a: 7, b: 7 };
  await using server = createServer((_, answer) => {
    const lines = Object.entries(counts).map(
      ([id, count]) => `etcd_network_active_peers{Local="c",Remote="${id}"} 1
etcd_network_peer_round_trip_time_seconds_count{To="${id}"} ${count}
`,
    );
    answer.end(lines.join(''));
    counts.a += 1;
    counts.b += 9;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await watchMember({ member: 'c', address }, 100)).toMatchObject({ reaches: ['a'] });
});

test.each([
  ['a healthy member', 4, []],
  ['a member that restarts', 8, []],
  ['a member whose packets are dropped', 16, ['a']],
])('%s has %i round trips in 40 s', (_, trips, unreached) => {
  const at = (atMs: number, count: number) => ({
    atMs,
    metrics: { 'etcd_network_peer_round_trip_time_seconds_count{To="a"}': count },
  });
  expect(unreachedSince(at(0, 7), at(40_000, 7 + trips))).toEqual(unreached);
});

test.each([
  ['counts while drill runs', ['setInterval', 'clearInterval'], true, 200],
  ['counts for a member without metrics', ['setInterval', 'clearInterval'], true, 404],
  ['does not count while drill itself is stalled', [], false, 200],
] as const)('the time without an answer %s', async (_, running, isCounted, status) => {
  vi.useFakeTimers({ toFake: ['performance', 'setTimeout', 'clearTimeout', ...running] });
  onTestFinished(() => void vi.useRealTimers());
  await using server = createSocketServer((socket) => {
    socket.once('data', (request) => {
      // It serves HTTP, but no gRPC.
      if (!request.toString().startsWith('GET')) vi.advanceTimersByTime(20_000);
      socket.end(`HTTP/1.1 ${status} OK\r\nConnection: close\r\n\r\n`);
    });
    socket.on('error', () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { silentMs } = await watchMember({ member: 'm1', address }, 100);
  expect(silentMs).toSatisfy((ms: number) => (isCounted ? ms === 20_000 : ms < 20_000));
});

test.each([
  ['hears the leader and the other follower', ['b'], 1480, {}],
  ['hears only the leader', ['b'], 760, { reaches: ['a'] }],
  ['missed the other follower for a few seconds', ['b'], 1300, {}],
  ['misses one of three other followers', ['b', 'c', 'd'], 2200, { doubts: ['b', 'c', 'd'] }],
  ['has no other follower', [], 720, {}],
])('a follower that %s', (_, followers, heartbeatBytes, changed) => {
  const metrics = Object.fromEntries([
    ['etcd_server_is_leader', 0],
    ['etcd_network_peer_received_bytes_total{From="0"}', heartbeatBytes],
    ['etcd_network_peer_received_bytes_total{From="a"}', 11_000],
    ...['a', ...followers].flatMap((id) => [
      [`etcd_network_active_peers{Local="f",Remote="${id}"}`, 1],
      [`etcd_network_peer_sent_bytes_total{To="${id}"}`, id === 'a' ? 12_000 : 720],
    ]),
  ]) as Record<string, number>;
  const reaches = ['a', ...followers];
  const found = linksBetween({ atMs: 0, metrics: {} }, { atMs: 31_000, metrics }, reaches);
  expect(found).toEqual({ reaches, ...changed });
});

const away = (fromMs: number, more = {}): Partial<MemberState> => ({
  hasRestarted: true,
  starts: 1,
  refusedMs: [[fromMs, fromMs + 2000]],
  downMs: [[fromMs, fromMs + 2000]],
  ...more,
});

test.for<[string, Partial<MemberState>[], number, (boolean | undefined)[]]>([
  ['the leader seems to restart, and keeps its term', [away(0), away(90)], 2, [false, undefined]],
  ['the leader restarts, and wins again', [away(0), away(90)], 3, [true, true]],
  ['only a follower restarts', [{}, away(90)], 2, [undefined, true]],
  ['a follower restarts at another time', [away(0), away(9000)], 2, [false, true]],
  ['metrics prove a restart', [away(0), away(90, { blindMs: 0 })], 2, [false, true]],
])('the restarts that count if %s', ([, seen, leadsTerm, counted]) => {
  const kept = withoutFalseRestarts(seen, [{ leadsTerm: 2 }, {}], [{ leadsTerm }, {}]);
  expect(kept.map(({ hasRestarted }) => hasRestarted)).toEqual(counted);
});

test.for([{}, { blindMs: 0 }])('a drop of the tunnel is no second restart, with %j', (metrics) => {
  const leader = away(0, 'blindMs' in metrics && { ...metrics, hasRestarted: false });
  const downMs = [away(90), away(9000)].flatMap((each) => each.downMs ?? []);
  const seen = [leader, away(0, { ...metrics, starts: 2, downMs, refusedMs: downMs })];
  const leads = [{ leadsTerm: 2 }, {}];
  expect(withoutFalseRestarts(seen, leads, leads)[1]).toEqual(away(9000, metrics));
});

test('a restart keeps its time if the leader only hangs then', () => {
  const leads = [{ leadsTerm: 2 }, {}];
  const seen = [away(0, { refusedMs: [[9000, 9500]] }), away(0)];
  expect(withoutFalseRestarts(seen, leads, leads)[1]).toEqual(away(0));
});

test('a restart behind a tunnel that is down has no time', () => {
  const leads = [{ leadsTerm: 2 }, {}];
  const [, follower] = withoutFalseRestarts([away(0), away(0, { blindMs: 0 })], leads, leads);
  expect(follower).toMatchObject({ hasRestarted: true, downMs: [] });
});

test.for([
  [2, 2, 0],
  [2, 3, 1],
  [2, 9, 2],
  [2, undefined, 2],
  [undefined, 2, 2],
])(
  'a member counts 2 changes of the leader from term %s to %s: %i are real',
  ([from, to, real]) => {
    const seen = [{ activity: { leaderChanges: 2 } } as MemberState];
    const [member] = withoutFalseElections(seen, [{ leadsTerm: from }], [{}, { leadsTerm: to }]);
    expect(member?.activity?.leaderChanges).toBe(real);
  },
);

test('a new term shows a change of the leader that came too late for the metrics', () => {
  const seen = [{ activity: { leaderChanges: 0 } } as MemberState];
  const changes = (term: number) =>
    withoutFalseElections(seen, [{ leadsTerm: 2 }], [{ leadsTerm: term }])[0]?.activity
      ?.leaderChanges;
  expect([2, 3, 5].map(changes)).toEqual([0, 1, 1]);
});

test.each([
  ['stays lost', [1, 0, 0], ['a']],
  ['returns', [1, 0, 1], ['a', 'b']],
])('a connection breaks during the watch, and %s', async (_, active, reaches) => {
  await using server = createServer((__, answer) => {
    const peer = (id: string, value = 1) =>
      `etcd_network_active_peers{Local="c",Remote="${id}"} ${value}\n`;
    answer.end(peer('a') + peer('b', active.shift()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await watchMember({ member: 'm1', address }, 100)).toMatchObject({ reaches });
});

test.each([
  [[0, 1, 0], 150],
  [[0, 1, 1], undefined],
])('waits for a defragmentation that is under way at the end: %j', async (inFlight, ms) => {
  await using server = createServer((_, answer) => {
    const now = inFlight.shift();
    const seconds = inFlight.length === 0 && now === 0 ? 0.15 : 0;
    answer.end(
      `etcd_disk_defrag_inflight ${now}\netcd_disk_backend_defrag_duration_seconds_sum ${seconds}\n`,
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { activity } = await watchMember({ member: 'm1', address }, 100);
  expect([activity?.defragmentations, activity?.defragmentedMs]).toEqual([1, ms]);
});

test('gives a defragmentation time to end after the watch', async () => {
  let readings = 0;
  let endsMs = Infinity;
  await using server = createServer((_, answer) => {
    if (++readings === 2) endsMs = performance.now() + 500;
    answer.end(`etcd_disk_defrag_inflight ${Number(readings > 1 && performance.now() < endsMs)}\n`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { activity } = await watchMember({ member: 'm1', address }, 100);
  expect(activity).toHaveProperty('defragmentedMs');
});
