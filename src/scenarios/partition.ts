import {
  bridge,
  choice,
  type Cluster,
  type CutShape,
  DrillError,
  duration,
  elects,
  type HealableFault,
  holdFaults,
  isolatedRefuses,
  majoritiesRing,
  type Member,
  type ParameterValues,
  partition,
  partitionAlong,
  quorum,
  type Random,
  ridesOut,
  scenario,
  serializableAnswers,
  twoSides,
} from '../index.ts';

const parameters = {
  mode: choice(
    ['sides', 'bridge', 'ring', 'pair'],
    'sides',
    'two sides; two sides that share one member; a ring in which each member sees a different majority; one link between two members',
  ),
  target: choice(
    ['leader', 'follower', 'minority', 'majority'],
    'leader',
    'sides: which members are cut off (minority and majority include the leader); pair: cut a follower off from the leader or from another follower',
  ),
  joins: choice(['follower', 'leader'], 'follower', 'bridge: which member connects the two sides'),
  direction: choice(
    ['both', 'inbound', 'outbound'],
    'both',
    'sides and pair: which packets are dropped, as seen from the target',
  ),
  scope: choice(
    ['peer', 'client', 'all'],
    'peer',
    'peer traffic, client traffic of the target (sides), or all traffic between members',
  ),
  hold: duration('10s', 'how long the partition lasts'),
  heal: choice(
    ['fast', 'natural', 'never'],
    'fast',
    "reset hanging connections, wait for TCP's backoff as after a real outage, or never heal",
  ),
};
type Values = ParameterValues<typeof parameters>;

export default scenario(
  {
    summary:
      'Cut members off from the cluster. The majority elects a leader and keeps serving; isolated members refuse writes.',
    teaches:
      'What etcd does depends on the links that are left. A leader that loses its majority is replaced within about two election timeouts, and its side refuses writes and linearizable reads instead of serving stale data. A leader that keeps a majority stays, even if some members cannot reach it: in a bridge or a ring these members have no leader and cannot elect one, because every member that hears the leader refuses its vote. TCP needs both directions, so a cut in one direction cuts the link completely. A write that timed out may still have been executed. Clients that cannot reach the leader change nothing for Raft.',
    external(values) {
      refuseContradictions(values);
      return [partition];
    },
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters,
    short: { hold: '5s' },
    control: {
      set: { heal: 'never' },
      violates: ['timeline', 'converges', 'recovers-within'],
      because: 'the partition never heals, so the isolated member cannot catch up',
    },
    assertions: ({ hold, heal }) => [
      elects(),
      isolatedRefuses(),
      serializableAnswers(),
      // TCP's backoff grows with the length of the partition.
      ...ridesOut({
        within: heal === 'natural' ? 10_000 + 2 * hold : 10_000,
        writes: hold < 10_000 ? 100 : 500,
        hold,
      }),
    ],
  },
  async (stage) => {
    const { cluster, probe, random, parameters: values } = stage;
    const { hold, heal } = values;
    const fault = partitionOf(values, cluster, await cluster.leader(), random);
    // Refused requests take 7 s to time out; the recovery must not wait for them.
    await using _probes = probe(cluster.members);
    await holdFaults(stage, [fault], {
      hold,
      revert: heal !== 'never',
      recoverWithin: heal === 'natural' ? '60s' : '15s',
    });
  },
);

/** Builds the partition; throws for parameters that contradict each other or the cluster's size. */
function partitionOf(
  values: Values,
  cluster: Cluster,
  leader: Member,
  random: Random,
): HealableFault {
  const { mode, target, joins, direction, scope } = values;
  const heal = values.heal === 'natural' ? 'natural' : 'fast';
  refuseContradictions(values);
  const voters = cluster.voters();
  const followers = voters.filter((member) => member !== leader);
  const chosen = random.sample(followers, 1);
  const others = followers.filter((member) => !chosen.includes(member));
  if (mode === 'sides') {
    const majority = quorum(voters.length);
    const sizes = { leader: 1, minority: voters.length - majority, majority };
    const cutOff =
      target === 'follower' ? chosen : [leader, ...chosen, ...others].slice(0, sizes[target]);
    return partition(cutOff, cluster.except(...cutOff), { scope, direction, heal });
  }
  const shape = {
    pair: () => twoSides(target === 'leader' ? [leader] : others.slice(0, 1), chosen, direction),
    bridge: () => bridgeOf(joins === 'leader' ? [leader] : chosen, [leader, ...chosen, ...others]),
    ring: () => majoritiesRing(voters),
  }[mode]();
  return partitionAlong(shape, { heal, scope: scope === 'all' ? 'all' : 'peer' });
}

/** `joint` connects two halves; a leader that is not the joint is in the first half. */
function bridgeOf([joint]: readonly Member[], order: readonly Member[]): CutShape<Member> {
  const rest = order.filter((member) => member !== joint);
  const half = Math.ceil(rest.length / 2);
  if (joint) return bridge(joint, rest.slice(0, half), rest.slice(half));
  throw new DrillError(
    '`mode=bridge` needs at least 3 members. Start a larger cluster with `--members`.',
  );
}

function refuseContradictions({ mode, target, direction, scope }: Values): void {
  const refuse = (setting: string, instead: string): never => {
    throw new DrillError(
      `\`--set mode=${mode}\` cannot be combined with \`--set ${setting}\`. ${instead}.`,
    );
  };
  if (mode === 'sides') return;
  if (scope === 'client') refuse('scope=client', 'Use `mode=sides` to cut off clients');
  if (mode === 'pair') {
    if (target === 'minority' || target === 'majority')
      refuse(`target=${target}`, 'Use `target=leader` or `target=follower`');
  } else if (direction !== 'both')
    refuse(`direction=${direction}`, 'Use `mode=sides` or `mode=pair` for a cut in one direction');
}
