import { expect, test } from 'vitest';
import { countHeartbeats } from '../../src/diagnosis/read-links.ts';

/** The heartbeats that a follower of `a` has got by the end of each period. It sends 6 in each to the follower `b`. */
test.each([
  ['hears both', [12], ['a', 'b']],
  ['gets heartbeats late', [8, 24], ['a', 'b']],
  ['hears only the leader', [6, 12, 18], ['a']],
  ['gets no heartbeats at all', [0], undefined],
  ['stops answering', [6], undefined],
])('a follower that %s', async (_, heartbeats, reaches) => {
  const readings = [0, ...heartbeats].map((heard, period) => ({
    atMs: 5000 * period,
    metrics: {
      etcd_server_is_leader: 0,
      'etcd_network_active_peers{Local="f",Remote="a"}': 1,
      'etcd_network_active_peers{Local="f",Remote="b"}': 1,
      'etcd_network_peer_received_bytes_total{From="0"}': heard,
      'etcd_network_peer_received_bytes_total{From="a"}': 500 * period,
      'etcd_network_peer_sent_bytes_total{To="b"}': 6 * period,
    },
  }));
  const target = { member: 'f', address: '127.0.0.1:1' };
  expect((await countHeartbeats(target, async () => readings.shift()))?.value?.reaches).toEqual(
    reaches,
  );
});

test('the links of a member that restarts meanwhile are unknown', async () => {
  const readings = [0, 1].map((period) => ({
    atMs: 5000 * period,
    metrics: {
      process_start_time_seconds: 100 + period,
      etcd_server_is_leader: 0,
      'etcd_network_active_peers{Local="f",Remote="a"}': 1,
      'etcd_network_active_peers{Local="f",Remote="b"}': 1,
    },
  }));
  const target = { member: 'f', address: '127.0.0.1:1' };
  expect(await countHeartbeats(target, async () => readings.shift())).toHaveProperty('unseen');
});
