import {
  delay,
  duration,
  holdFaults,
  measureRoundTrips,
  ridesOut,
  scenario,
  stableLeader,
  timeoutsFit,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Add latency between all members. With timeouts that fit the round trip, the leader keeps its role and writes continue.',
    teaches:
      'This drill shows which heartbeat interval and election timeout a network needs. The defaults of etcd fit round trips below 100 ms; a write costs one round trip more. Above that, use the values that the result recommends from the measured round trips. Constant latency alone does not replace a leader, because heartbeats keep arriving. But if votes take longer than the election timeout, the first disturbance leaves the cluster without a leader.',
    external: [delay],
    matrix: { members: [3, 5] },
    parameters: {
      rtt: duration('40ms', 'round trip between any two members'),
      jitter: duration('0ms', 'variation of single packets; timeouts are judged by the average'),
      heartbeat: duration('100ms', 'heartbeat interval of etcd'),
      election: duration('1s', 'election timeout of etcd'),
      hold: duration('10s', 'how long the latency applies'),
    },
    short: { hold: '4s' },
    control: {
      // Longer than the limit for writes, so the control fails even if the leader stays.
      set: { rtt: '3200ms' },
      violates: ['stable-leader', 'recovers-within'],
      alongside: ['timeouts-fit', 'timeline'],
      because:
        'a round trip of more than two election timeouts delays every write for seconds, and the leader may step down',
    },
    cluster: ({ heartbeat, election }) => ({ heartbeatMs: heartbeat, electionMs: election }),
    load: { defrag: false },
    assertions: ({ hold }) => [
      stableLeader(),
      timeoutsFit(),
      ...ridesOut({ within: '3s', writes: 50, hold }),
    ],
  },
  async (stage) => {
    const { rtt, jitter, hold } = stage.parameters;
    const { members } = stage.cluster;
    // Learners call no elections, so they may be far away.
    const measure = (): Promise<number> => measureRoundTrips(stage.cluster.voters());
    // The measurement takes the quickest echo, but etcd's advice is about the average.
    const averageMs = jitter > 0 ? (await measure()) + rtt : 0;
    await holdFaults(stage, [delay(members, members, { delay: rtt / 2, jitter })], {
      hold,
      first: async () =>
        stage.observe('round-trips', {
          longestMs: Math.max(averageMs, await measure()),
        }),
    });
  },
);
