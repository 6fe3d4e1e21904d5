import {
  choice,
  duration,
  elects,
  hasMajorityWithoutOne,
  holdFaults,
  integer,
  kill,
  resolveTargets,
  ridesOut,
  scenario,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Kill one member, each member in turn, or all at once. No acknowledged write may be lost.',
    teaches:
      'Killing the leader costs one election; clients do not notice a killed follower. Members restart with their own data and catch up. If all members die at once, etcd serves again as soon as a majority has restarted and elected a leader, with every acknowledged write.',
    external: [kill],
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      mode: choice(
        ['one', 'rolling', 'all'],
        'one',
        'one member, each member in turn, or all members at once',
      ),
      target: choice(['leader', 'follower'], 'leader', 'which member to kill with `mode=one`'),
      times: integer(
        { min: 1, max: 100 },
        1,
        '`mode=one`: how often to kill it; if more than once, `hold` begins when there is a new leader',
      ),
      hold: duration('10s', 'how long each member stays down'),
      restart: choice(['after-hold', 'never'], 'after-hold', 'when killed members are restarted'),
    },
    short: { hold: '5s' },
    compared: { times: '3', hold: '1s' },
    control: {
      set: { restart: 'never' },
      violates: ['timeline', 'converges', 'recovers-within'],
      because: 'a member that is never restarted cannot catch up',
    },
    assertions: ({ hold }) => [
      elects(),
      // After an election, some clients wait until their deadline.
      ...ridesOut({
        within: '10s',
        writes: Math.max(0, Math.min(100, Math.floor((hold - 1000) / 40))),
        hold,
      }),
    ],
  },
  async (stage) => {
    const { cluster, random, parameters } = stage;
    const { mode, target, times, hold, restart } = parameters;
    const rounds = { one: times, rolling: cluster.members.length, all: 1 }[mode];
    for (let round = 0; round < rounds; round++) {
      const leader = await cluster.leader();
      const victims =
        mode === 'rolling'
          ? cluster.members.slice(round, round + 1)
          : await resolveTargets(cluster, mode === 'all' ? 'all' : target, random);
      await holdFaults(stage, [kill(victims)], {
        hold,
        revert: restart !== 'never',
        ...(mode === 'one' &&
          times > 1 &&
          hasMajorityWithoutOne(cluster) && {
            first: () =>
              cluster.elects({ within: '15s', ...(victims.includes(leader) && { other: leader }) }),
          }),
      });
    }
  },
);
