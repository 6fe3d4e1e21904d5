import {
  advisedBump,
  backUpThenWrite,
  choice,
  dataLoss,
  duration,
  exercised,
  firstWrite,
  forceNewCluster,
  fullHealth,
  fullServiceWithin,
  majorityWithout,
  type Member,
  membersSurvive,
  rebuildMember,
  requireMajorityWithoutOne,
  restoreBackup,
  scenario,
  sound,
  type Stage,
  survivorKeepsMore,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Lose the quorum permanently, twice. Recover once from a surviving member and once from a backup, and compare what each keeps.',
    teaches:
      '`--force-new-cluster` keeps the data of the surviving member: all but the last writes if it was up to date, less if it lagged. One member serves within seconds, without redundancy until new members are added one by one. A restore loses everything written after the backup, but starts all members at once. Never start either one next to the old cluster. Choose the option with the newer data, and take a backup first in any case.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      way: choice(
        ['both', 'force-new-cluster', 'restore'],
        'both',
        'how to recover; both: one disaster after the other',
      ),
      survivor: choice(
        ['current', 'behind'],
        'current',
        'running until the majority is lost, or already down for a while',
      ),
      after: duration('5s', 'how long clients write after the backup'),
      rpo: duration('60s', 'age of the oldest write that may be lost (RPO)'),
      within: duration('2m', 'longest time from the loss to full service (RTO)'),
    },
    short: { after: '3s' },
    control: {
      set: { survivor: 'behind' },
      violates: ['survivor-keeps-more'],
      because: 'writes acknowledged while the survivor was down are no longer on any disk',
    },
    assertions: ({ way, rpo, within }) => [
      fullServiceWithin(within),
      membersSurvive(),
      ...sound({ allowedLoss: { within: rpo } }),
      ...(way === 'both' ? [survivorKeepsMore()] : []),
      exercised({ writesDuringFault: 0, faultLasted: 0 }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, random, parameters } = stage;
    const { way, after } = parameters;
    if (way !== 'restore') {
      if (parameters.survivor === 'behind') requireMajorityWithoutOne(cluster);
      const leader = await cluster.leader();
      const [survivor = leader] = random.sample(cluster.except(leader), 1);
      if (parameters.survivor === 'behind')
        await step(`Write while ${survivor.name} is down`, async () => {
          await survivor.kill();
          await load.run(after * downFor);
        });
      await backUpThenWrite(stage, after);
      await forced(stage, survivor);
    }
    if (way !== 'force-new-cluster') await restored(stage, await backUpThenWrite(stage, after));
    await step('Keep writing', () => load.run('2s'));
  },
);

/** The survivor must lack more writes than the backup, although fewer are made while it is down. */
const downFor = 2;

async function forced(stage: Stage, survivor: Member): Promise<void> {
  const { cluster, recovery, nowMs, random } = stage;
  const { members } = cluster;
  const lost = majorityWithout(survivor, { members, leader: await cluster.leader(), random });
  const lostMs = nowMs();
  await using _ = await cluster.inject(dataLoss(lost));
  const title = `Force a new cluster from ${survivor.name}`;
  await recovery(title, lostMs, async (phase) => {
    await forceNewCluster(stage, survivor, phase);
    await phase('first write', () => firstWrite(stage, survivor));
    for (const member of cluster.except(survivor))
      await rebuildMember({ ...stage, step: phase }, member);
    await phase('full health', () => fullHealth(stage));
  });
}

async function restored(stage: Stage, backup: Awaited<ReturnType<typeof backUpThenWrite>>) {
  const { cluster, nowMs, random } = stage;
  const leader = await cluster.leader();
  const [survivor = leader] = random.sample(cluster.except(leader), 1);
  const lost = majorityWithout(survivor, { members: cluster.members, leader, random });
  const lostMs = nowMs();
  await using _ = await cluster.inject(dataLoss(lost));
  await restoreBackup(stage, backup, lostMs, advisedBump(cluster));
}
