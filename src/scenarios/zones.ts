import {
  DrillError,
  duration,
  transferLeadership,
  holdFaults,
  measureRoundTrips,
  roundTripsBetween,
  ridesOut,
  scenario,
  stableLeader,
  timeoutsFit,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Spread members over three regions, two close together and one far away with the leader. The leader keeps its role, and writes continue.',
    teaches:
      'This drill shows the cost of a cluster across regions. A write waits for the nearest majority: with the leader in one of the two close regions it is fast, with the leader in the distant region every write pays the long round trip. Timeouts must fit the longest round trip, not the typical one; the result recommends values.',
    matrix: { members: [3, 5] },
    parameters: {
      near: duration('20ms', 'round trip between zones a and b'),
      far: duration('80ms', 'round trip between zone c and the two other zones'),
      heartbeat: duration('100ms', 'heartbeat interval of etcd'),
      election: duration('1500ms', 'election timeout of etcd'),
      hold: duration('10s', 'how long the latency applies'),
    },
    short: { hold: '4s' },
    control: {
      set: { far: '3500ms' },
      violates: ['stable-leader', 'recovers-within'],
      alongside: ['timeouts-fit', 'timeline'],
      because:
        'acknowledgements reach the leader after more than two election timeouts: it steps down, or every write waits',
    },
    cluster: ({ heartbeat, election }) => ({
      heartbeatMs: heartbeat,
      electionMs: election,
      zones: ['a', 'b', 'c', 'a', 'b', 'c', 'a', 'b', 'c'],
    }),
    load: { defrag: false },
    assertions: ({ hold }) => [
      stableLeader(),
      timeoutsFit(),
      ...ridesOut({ within: '3s', writes: 50, hold }),
    ],
  },
  async (stage) => {
    const { cluster, step, observe, parameters } = stage;
    const { near, far, hold } = parameters;
    const { members } = cluster;
    const remote = members.find(({ zone }) => zone === 'c');
    if (!remote)
      throw new DrillError(
        `The drill needs a member in each of three regions, but the cluster has only ${members.length}. Start a larger cluster with \`--members\`, or run \`latency\` for two regions.`,
      );
    await step('Move the leader to the distant region', () => transferLeadership(cluster, remote));
    await holdFaults(stage, [roundTripsBetween(members, { 'a-b': near, 'a-c': far, 'b-c': far })], {
      hold,
      first: async () => observe('round-trips', { longestMs: await measureRoundTrips(members) }),
    });
  },
);
