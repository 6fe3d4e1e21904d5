import {
  choice,
  duration,
  exitCode,
  integer,
  kill,
  type Member,
  recover,
  requireMajorityWithoutOne,
  scenario,
  sound,
  type Stage,
  transferLeadership,
  triggered,
  withElection,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Transfer leadership to each follower in turn under load. A planned transfer interrupts writes far less than a failed leader.',
    teaches:
      'MoveLeader tells an up-to-date follower to campaign at once, so no election timeout has to pass: writes pause for milliseconds instead of one to two seconds. Transfer leadership before you stop, upgrade or remove a leader. During the transfer, writes sent directly to the old leader fail with `raft proposal dropped` and must be retried. Writes forwarded by followers are dropped without an error, so keep client timeouts short.',
    external: ({ how }) => (how === 'kill' ? [kill] : []),
    matrix: { members: [3, 5, 7] },
    parameters: {
      how: choice(['move', 'kill'], 'move', 'MoveLeader, or kill the leader'),
      pace: duration('5s', 'how long each leader stays'),
      rounds: integer({ min: 1, max: 100 }, 1, 'how often each member becomes the leader'),
    },
    short: { pace: '3s' },
    control: {
      set: { how: 'kill' },
      violates: ['write-gap-within'],
      because: 'a dead leader is replaced only after an election timeout',
    },
    load: { defrag: false },
    assertions: [
      triggered(),
      // Replacing a dead leader takes longer: at least nine ticks of 100 ms plus the election.
      writeGapWithin('900ms', { during: 'transfer' }),
      ...sound(),
    ],
  },
  async (stage) => {
    const { cluster, load, parameters } = stage;
    const { rounds } = parameters;
    if (parameters.how === 'kill') requireMajorityWithoutOne(cluster);
    const voters = cluster.voters();
    if (voters.length === 1) stage.trigger(false, 'The cluster has no other voter to take over');
    const first = await cluster.leader();
    const turns = Array.from({ length: rounds }, (_, round) =>
      round === 0 ? voters.filter((member) => member !== first) : voters,
    );
    for (const next of turns.flat()) {
      const leader = await cluster.leader();
      // The cluster may have elected this member by itself.
      if (next === leader) continue;
      if (parameters.how === 'move') await transfer(stage, leader, next);
      else await die(stage, leader);
      await load.run(parameters.pace);
    }
    await recover(stage, '10s');
  },
);

async function transfer(
  { cluster, step, trigger, nowMs }: Stage,
  leader: Member,
  next: Member,
): Promise<void> {
  const title = `Transfer leadership from ${leader.name} to ${next.name}`;
  await step({ id: 'transfer', title, effect: 'leadership was transferred' }, async () => {
    const askedMs = nowMs();
    const { asked } = await transferLeadership(cluster, next, { code: exitCode.violated });
    const tookMs = Math.round(nowMs() - askedMs);
    // etcd answers MoveLeader only at its next heartbeat.
    trigger(asked > 0, `${next.name} leads at most ${tookMs} ms after MoveLeader was called`);
  });
}

async function die({ cluster, step, trigger }: Stage, leader: Member): Promise<void> {
  const title = `Transfer leadership by killing ${leader.name}`;
  await step({ id: 'transfer', title, effect: 'the leader was killed' }, async () => {
    await leader.kill();
    const elected = await cluster.elects({ other: leader, within: withElection(cluster, 10_000) });
    trigger(true, `${elected.name} was elected after ${leader.name} was killed`);
    await leader.start();
  });
}
