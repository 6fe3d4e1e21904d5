import {
  backUpThenWrite,
  choice,
  dataLoss,
  duration,
  exercised,
  fullServiceWithin,
  integer,
  membersSurvive,
  oldWatches,
  ownKeys,
  quorum,
  restoreBackup,
  restoreTool,
  resumeOldWatch,
  saveBackup,
  scenario,
  sound,
  usualBump,
  writeKeys,
} from '../index.ts';

const prefix = 'drill/kept/';

export default scenario(
  {
    summary:
      'Lose members with all their data. Restoring a backup on every member brings back every write acknowledged before it.',
    teaches:
      'A restore creates a new cluster: restore every member from the same file with a new token, and never run an old member next to it. Writes acknowledged after the backup are lost (RPO), so the age of the backup is what counts. The revision goes backwards, too: a client that resumes its watch hangs silently unless you restore with `--bump-revision` and `--mark-compacted`, which end the watch with an error, so that the client reads everything again.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      loss: choice(
        ['all', 'majority', 'member', 'data-dir'],
        'all',
        'which disks are lost: of all members, a majority, or one member; or the data directories of all members while etcd is running',
      ),
      keys: integer({ min: 1, max: 1_000_000 }, 10_000, 'number of keys written before the backup'),
      snapshot: choice(
        ['fresh', 'stale'],
        'fresh',
        'a current backup, or one that is older than `rpo` allows',
      ),
      bump: choice(
        ['on', 'off'],
        'on',
        'whether to raise the revision (since etcd 3.4.27 and 3.5.10)',
      ),
      after: duration('5s', 'how long clients write after the backup'),
      rpo: duration('15s', 'age of the oldest write that may be lost (RPO)'),
      within: duration('30s', 'longest time from the loss to full service (RTO)'),
    },
    short: { keys: '2000', after: '3s', rpo: '10s' },
    control: {
      set: { snapshot: 'stale' },
      violates: ['durable'],
      because: 'writes acknowledged after an outdated backup are lost',
    },
    assertions: ({ bump, rpo, within }) => [
      fullServiceWithin(within),
      membersSurvive(),
      ...sound({ allowedLoss: { within: rpo } }),
      oldWatches({ expected: bump === 'on' ? 'told' : 'silent' }),
      // Members that still have a quorum serve until the restore stops them.
      exercised({ writesDuringFault: 0, faultLasted: 0 }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, client, watch, random, nowMs, parameters } = stage;
    const bump = parameters.bump === 'on' ? usualBump : undefined;
    for (const { image } of cluster.members) restoreTool(image.version, { bump });
    const leader = await cluster.leader();
    const stale =
      parameters.snapshot === 'stale'
        ? await backUpThenWrite(stage, parameters.rpo, 'Take a backup that becomes outdated')
        : undefined;
    await step(`Write ${parameters.keys} keys`, () =>
      writeKeys(client(leader), { prefix, count: parameters.keys }),
    );
    const backup = stale ?? (await step('Take a backup under load', () => saveBackup(stage)));
    using old = watch(leader, ownKeys);
    await step('Keep writing', () => load.run(parameters.after));

    const followers = cluster.except(leader);
    const most = { all: followers.length, 'data-dir': followers.length, member: 0 };
    const others = { ...most, majority: quorum(cluster.members.length) - 1 };
    const struck = [leader, ...random.sample(followers, others[parameters.loss])];
    const process = parameters.loss === 'data-dir' ? 'left' : 'killed';
    const lostMs = nowMs();
    await using _ = await cluster.inject(dataLoss(struck, { process }));
    await restoreBackup(stage, backup, lostMs, bump);
    await resumeOldWatch(stage, await cluster.leader(), {
      seenRevision: old.seenRevision(),
      expected: bump === undefined ? 'silent' : 'told',
    });
    await step('Keep writing', () => load.run('2s'));
  },
);
