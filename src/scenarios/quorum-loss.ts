import {
  choice,
  duration,
  elects,
  holdFaults,
  isolatedRefuses,
  kill,
  quorum,
  ridesOut,
  scenario,
  serializableAnswers,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Kill a majority. The remaining members serve only serializable reads until a majority runs again.',
    teaches:
      'Without a majority etcd has no leader and acknowledges nothing: writes and linearizable reads time out, and serializable reads return the last state that the member knows. With an odd number of members, one that returns is enough to elect a leader and serve again.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      leader: choice(['killed', 'left'], 'killed', 'whether the leader is among the killed'),
      hold: duration('10s', 'how long the majority stays down'),
      restart: choice(
        ['in-turn', 'together', 'never'],
        'in-turn',
        'one member after another, all at once, or never',
      ),
    },
    short: { hold: '5s' },
    control: {
      set: { restart: 'never' },
      violates: ['timeline', 'converges', 'recovers-within'],
      because: 'without a majority no write is acknowledged until the end',
    },
    assertions: ({ hold }) => [
      elects(),
      isolatedRefuses(),
      serializableAnswers(),
      ...ridesOut({ within: '10s', writes: 0, hold }),
    ],
  },
  async (stage) => {
    const { cluster, probe, random, parameters } = stage;
    const { hold, restart } = parameters;
    const leader = await cluster.leader();
    const followers = cluster.except(leader);
    const size = quorum(cluster.members.length);
    const struck =
      parameters.leader === 'killed'
        ? [leader, ...random.sample(followers, size - 1)]
        : random.sample(followers, Math.min(size, followers.length));
    // Refused requests take 7 s to time out; the recovery must not wait for them.
    await using _probes = probe(cluster.except(...struck));
    const back = restart === 'never' ? 'together' : restart;
    await holdFaults(stage, [kill(struck, { back })], { hold, revert: restart !== 'never' });
  },
);
