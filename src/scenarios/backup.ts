import {
  awaitLag,
  backUp,
  backUpHealthy,
  backupsComplete,
  choice,
  duration,
  flag,
  partition,
  requireMajorityWithoutOne,
  scenario,
  sound,
  type Stage,
  transferLeadership,
  triggered,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Back up every member under load and during a leader change. The stale snapshot of an isolated member must be rejected.',
    teaches:
      'Every member serves a snapshot, even one that has been isolated for hours: `etcdctl snapshot save` saves it and exits 0. Only its revision shows that it is stale, compared with a linearizable read made before. A backup is good if it can be read back completely and its revision is at least that of the read. A leader change does not disturb a backup.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      change: choice(
        ['move', 'kill'],
        'move',
        'transfer leadership with MoveLeader, or kill the leader',
      ),
      verify: flag(true, 'compare the revision of each backup with a linearizable read'),
      target: choice(['follower', 'leader'], 'follower', 'which member to isolate'),
      cut: duration('5s', 'how long the member is isolated before its backup'),
    },
    short: { cut: '1s' },
    control: {
      set: { verify: 'false' },
      violates: ['backups-complete'],
      because: 'the isolated member serves a snapshot that ends where it was cut off',
    },
    assertions: [backupsComplete(), triggered(), ...sound()],
  },
  async (stage) => {
    const { cluster, load, step, random, trigger, parameters } = stage;
    const { verify } = parameters;
    // To verify the backup of the isolated member, the others must answer a linearizable read.
    if (verify || parameters.change === 'kill') requireMajorityWithoutOne(cluster);
    await step('Back up every member in turn', async () => {
      for (const member of cluster.members) await backUpHealthy(stage, member, { verify });
    });
    await changeLeader(stage, parameters);
    const leader = await cluster.leader();
    const [follower = leader] = random.sample(cluster.except(leader), 1);
    const isolated = parameters.target === 'leader' ? leader : follower;
    await step(`Back up ${isolated.name} while it is isolated`, async () => {
      await using _ = await cluster.inject(partition([isolated], cluster.except(isolated)));
      await load.run(parameters.cut);
      await awaitLag(stage, isolated);
      const end = await backUp(stage, isolated, { verify });
      if (end.kind === 'refused') trigger(end.lags, end.reason);
      else
        trigger(
          !verify,
          `the backup of ${isolated.name}, which was isolated, was accepted at revision ${end.revision}`,
        );
    });
    await step(`Back up ${isolated.name} after it has reconnected`, async () => {
      await cluster.converges({ within: '15s' });
      await backUpHealthy(stage, isolated, { verify });
    });
  },
);

/** Backs up a follower while leadership changes: its linearizable read waits for the new leader. */
async function changeLeader(
  stage: Stage,
  { change, verify }: { readonly change: 'move' | 'kill'; readonly verify: boolean },
): Promise<void> {
  const { cluster, step } = stage;
  const leader = await cluster.leader();
  const [next] = cluster.except(leader);
  if (!next) throw new Error('a cluster of one member has no follower');
  await step(`Back up ${next.name} while ${leader.name} loses leadership`, async () => {
    const losing = change === 'move' ? transferLeadership(cluster, next) : leader.kill();
    await Promise.all([losing, backUpHealthy(stage, next, { verify })]);
    await cluster.elects({ other: leader, within: '10s' });
    if (change === 'move') return;
    await leader.start();
    // A member that is cut off before it has rejoined serves no clients, and so no stale snapshot.
    await cluster.converges({ within: '15s' });
  });
}
