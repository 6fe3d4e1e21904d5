import {
  choice,
  duration,
  flapping,
  formatDuration,
  hasMajorityWithoutOne,
  holdFaults,
  integer,
  requireMajorityWithoutOne,
  resolveTargets,
  ridesOut,
  scenario,
  stableLeader,
  triggered,
} from '../index.ts';

/** With etcd's default timeouts. Whoever asks for a shorter cut wants to test one without a campaign. */
const usuallyCampaignsMs = 2000;

export default scenario(
  {
    summary:
      'Cut off a member and reconnect it, several times. One bad link must not cost the cluster its leader.',
    teaches:
      'With pre-vote (the default since etcd 3.5) a member behind a flapping link harms only itself: it does not raise the term while it is cut off, so the leader stays. Without pre-vote every reconnect deposes the leader and costs an election. If the link of the leader flaps, another member takes over at the first cut, and leadership does not return to the bad link.',
    external: [flapping],
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      target: choice(['follower', 'leader'], 'follower', 'whose link flaps'),
      on: duration(
        '3s',
        'how long the member is cut off per cycle; it campaigns after two election timeouts',
      ),
      off: duration('3s', 'how long the member is connected per cycle'),
      cycles: integer({ min: 1, max: 100 }, 4, 'number of cycles'),
      preVote: choice(['on', 'off'], 'on', '`off` starts etcd with `--pre-vote=false`'),
    },
    short: { on: '2200ms', off: '1s', cycles: '2' },
    control: {
      set: { preVote: 'off' },
      violates: ['stable-leader'],
      because: 'the member campaigns while it is cut off, and returns with a higher term',
    },
    cluster: ({ preVote }) => ({ preVote: preVote === 'on' }),
    assertions: ({ target, on, off }) => [
      triggered(),
      ...(target === 'follower' ? [stableLeader()] : []),
      ...ridesOut({ within: '10s', writes: 100, hold: on + Math.min(on, off) }),
    ],
  },
  async (stage) => {
    const { cluster, random, parameters } = stage;
    const { target, on, off, cycles } = parameters;
    // A leader that needs this follower rightly steps down.
    if (target === 'follower' && on >= stage.electionMs) requireMajorityWithoutOne(cluster);
    const campaignsMs = 2 * stage.electionMs;
    const cuts = `Cuts last at least ${formatDuration(on)}, and a member campaigns within ${formatDuration(campaignsMs)}`;
    if (on >= campaignsMs) stage.trigger(true, cuts);
    else if (on <= usuallyCampaignsMs) stage.trigger(true, `${cuts}: pre-vote may not be tested`);
    else stage.trigger(false, `${cuts}: use \`--set on=${Math.ceil(campaignsMs / 1000) + 1}s\``);
    const flapper = await resolveTargets(cluster, target, random);
    const peers = cluster.except(...flapper);
    await holdFaults(stage, [flapping(flapper, peers, { on, off, cycles })], {
      // The first cycle is over once the fault is verified; each further one takes up to 1 s more.
      hold: (cycles - 1) * (on + off + 1000),
    });
    const [leader] = flapper;
    // Another member took over at the first cut and must still lead. A shorter cut may end before anybody campaigns.
    if (leader && target === 'leader' && on > campaignsMs && hasMajorityWithoutOne(cluster))
      await cluster.elects({ other: leader, within: '5s' });
  },
);
