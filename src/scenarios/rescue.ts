import {
  advisedBump,
  backUpThenWrite,
  choice,
  dataLoss,
  diskBytesFor,
  duration,
  exercised,
  fullServiceWithin,
  type Member,
  membersSurvive,
  powerLoss,
  quorum,
  rescueData,
  restoreBackup,
  scenario,
  sound,
  type Stage,
  syncDisks,
  truncate,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Crash all members. A minority loses its disks, and the others their databases. An older backup and their logs bring back every acknowledged write.',
    teaches:
      'etcd acknowledges a write once a majority has it in the write-ahead log; the database follows later. So the logs of any majority contain every acknowledged write, even if no member starts. `drill rescue` lets etcd apply the best log to a backup that this log still reaches. A restore of the backup alone loses everything since, and a copy of the database loses the last writes.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      crash: choice(['kill', 'power-cut'], 'kill', 'how all members go down'),
      way: choice(
        ['rescue', 'backup'],
        'rescue',
        'restore what a rescue saves, or the last backup',
      ),
      after: duration('5s', 'how long clients write after the backup'),
      within: duration('1m', 'longest time from the damage to full service (RTO)'),
    },
    short: { after: '2s' },
    control: {
      set: { way: 'backup' },
      violates: ['durable'],
      because: 'the backup lacks the writes that only the logs have',
    },
    withoutPowerCuts: 'the drill damages data itself',
    cluster: ({ crash, after }) =>
      crash === 'power-cut' ? { disks: { data: diskBytesFor(after), cloneable: true } } : {},
    // No deletes: a rescue also applies unacknowledged writes, and such a delete would look like a lost key.
    load: {
      mix: { put: 45, get: 20, cas: 10, range: 6, txn: 10 },
      leases: false,
      lock: false,
      users: false,
    },
    assertions: ({ within }) => [
      fullServiceWithin(within),
      membersSurvive(),
      ...sound(),
      exercised({ writesDuringFault: 0, faultLasted: 0 }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, random, nowMs, parameters } = stage;
    const { members } = cluster;
    // Otherwise the power cut would take the whole young member, not only its latest writes.
    if (parameters.crash === 'power-cut') await step('Sync the disks', () => syncDisks(members));
    const backup = await backUpThenWrite(stage, parameters.after);
    await step('Crash all members', () => crashAll(stage, parameters.crash));
    const damaged = random.sample(members, quorum(members.length));
    await step('Damage their files', () => damage(stage, damaged));
    // Damaging the files does not count as recovery time.
    const lostMs = nowMs();
    const restored =
      parameters.way === 'rescue' ? await step('Rescue the data', () => rescueData(stage)) : backup;
    await restoreBackup(stage, restored, lostMs, advisedBump(cluster));
    await step('Keep writing', () => load.run('2s'));
  },
);

async function crashAll({ cluster }: Stage, how: 'kill' | 'power-cut'): Promise<void> {
  if (how === 'kill') return void (await Promise.all(cluster.members.map((each) => each.kill())));
  await using _ = await cluster.inject(powerLoss(cluster.members));
}

/** `damaged` keep their logs, and all others nothing. */
async function damage({ cluster }: Stage, damaged: readonly Member[]): Promise<void> {
  const lost = cluster.except(...damaged);
  const faults = [
    ...damaged.map((member) => truncate(member, { file: 'db' })),
    ...(lost.length > 0 ? [dataLoss(lost)] : []),
  ];
  for (const fault of faults) {
    await using _ = await cluster.inject(fault);
  }
}
