import {
  addLearner,
  choice,
  dataLoss,
  duration,
  exercised,
  fullServiceWithin,
  keepsQuorum,
  type Member,
  membersSurvive,
  nameList,
  type Phase,
  quorum,
  recoversWithin,
  requireMajorityWithoutOne,
  scenario,
  sound,
  type Stage,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Replace members with new ones that have other names and addresses. Dead members are removed first, so the quorum is never at risk.',
    teaches:
      'A voter counts as soon as it is added, even if it never starts. If one of three members is dead and you add a fourth, the majority rises to three while only two are running: the cluster stops serving until the new member runs, and forever if its address is wrong. etcd prevents this with `--strict-reconfig-check`, which the drill disables for `order=add-first`. Remove the dead member first, then add the new one as a learner.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      target: choice(
        ['follower', 'leader'],
        'follower',
        '`leader`: the leader is among the replaced members',
      ),
      state: choice(
        ['dead', 'alive'],
        'dead',
        'replace a minority that lost its disks, or one running member',
      ),
      order: choice(
        ['remove-first', 'add-first'],
        'remove-first',
        'remove, then add as a learner; or add as a voter, then remove',
      ),
      startsAfter: duration('5s', 'delay between adding a member and starting it'),
    },
    short: {},
    control: {
      set: { order: 'add-first' },
      violates: [
        'keeps-quorum',
        'write-gap-within',
        'recovers-within',
        // The cluster may need longer to recover than the drill waits.
        'timeline',
        'full-service-within',
        'converges',
      ],
      because:
        'voters added before dead ones are removed raise the majority above the number of running members',
    },
    cluster: ({ order }) =>
      order === 'add-first' ? { extraFlags: ['--strict-reconfig-check=false'] } : {},
    load: { defrag: false },
    assertions: ({ state, startsAfter }) => [
      keepsQuorum(),
      writeGapWithin('4200ms', { during: 'replace' }),
      // Of nine members, four are replaced in turn.
      fullServiceWithin(70_000 + 4 * Math.max(5000, startsAfter)),
      membersSurvive(),
      ...sound(),
      ...(state === 'dead'
        ? [recoversWithin('4200ms'), exercised({ writesDuringFault: 100, faultLasted: '2s' })]
        : []),
    ],
  },
  async (stage) => {
    const { cluster, load, step, recovery, nowMs, random, parameters } = stage;
    const { target, state, order, startsAfter } = parameters;
    const { length } = cluster.members;
    // A single member can only be replaced while it runs, and after the new one has joined.
    if (state === 'dead' || (length === 1 && (target === 'follower' || order === 'remove-first')))
      requireMajorityWithoutOne(cluster);
    const leader = await cluster.leader();
    const followers = cluster.except(leader);
    const amount = state === 'dead' ? length - quorum(length) : 1;
    const replaced =
      target === 'leader'
        ? [leader, ...random.sample(followers, amount - 1)]
        : random.sample(followers, amount);
    const sinceMs = nowMs();
    await using _ = state === 'dead' ? await cluster.inject(dataLoss(replaced)) : undefined;
    await step('Keep writing', () => load.run('2s'));
    await recovery(
      { id: 'replace', title: `Replace ${nameList(replaced)}` },
      sinceMs,
      async (phase) => {
        const meanwhile = (): Promise<void> => load.run(startsAfter);
        await ways[order](stage, { replaced, phase, meanwhile });
        await phase('full health', () => cluster.converges({ within: '15s' }));
      },
    );
    await step('Keep writing', () => load.run('2s'));
  },
);

interface Replacement {
  readonly replaced: readonly Member[];
  readonly phase: Phase;
  readonly meanwhile: () => Promise<void>;
}

const ways = { 'remove-first': removeFirst, 'add-first': addFirst };

/** etcd accepts no new member, not even a learner, while one of three voters is disconnected. */
async function removeFirst(
  stage: Stage,
  { replaced, phase, meanwhile }: Replacement,
): Promise<void> {
  for (const member of replaced)
    await phase(`remove ${member.name}`, () => stage.cluster.remove(member));
  for (const member of replaced)
    await phase(`add a member for ${member.name}`, () => addLearner(stage, meanwhile));
}

async function addFirst(
  { cluster }: Stage,
  { replaced, phase, meanwhile }: Replacement,
): Promise<void> {
  for (const member of replaced) {
    await phase(`add a member for ${member.name}`, async () => {
      const added = await cluster.add({ start: false });
      await meanwhile();
      await added.start();
    });
    await phase(`remove ${member.name}`, () => cluster.remove(member));
  }
}
