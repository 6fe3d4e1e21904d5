import {
  advisedBump,
  choice,
  dataLoss,
  DrillError,
  duration,
  exercised,
  exitCode,
  followChanges,
  fullServiceWithin,
  integer,
  kill,
  membersSurvive,
  requireMajorityWithoutOne,
  restoreBackup,
  scenario,
  sound,
  writeKeys,
} from '../index.ts';

const range = { key: 'drill/config/', end: 'drill/config0' };

export default scenario(
  {
    summary:
      'Save every change while a member crashes. Then delete keys by mistake, lose all disks, and restore the moment before the deletion.',
    teaches:
      'etcd has no incremental backup, but a watch of all keys sends every revision, in order and whole. `drill backup --follow` saves that beside a full backup, and goes on with another member when its own fails. etcd then applies the saved revisions to the backup as it would its own log, so every key has its value, revision and lease again. The full backup alone lacks all that was written since.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      keys: integer({ min: 1, max: 10_000 }, 200, 'number of deleted keys'),
      way: choice(
        ['moment', 'backup'],
        'moment',
        'restore the moment before the deletion, or the full backup',
      ),
      after: duration('3s', 'how long clients write before the crash, and after it'),
      within: duration('1m', 'longest time from the loss to full service (RTO)'),
    },
    short: { after: '1s' },
    control: {
      set: { way: 'backup' },
      violates: ['timeline'],
      because: 'the full backup is older than the deleted keys',
    },
    withoutPowerCuts: 'the drill damages data itself',
    // A follower needs seconds to change its member, and Kubernetes keeps the revisions of five minutes.
    load: { compaction: { keepRevisions: 10_000 } },
    assertions: ({ within }) => [
      fullServiceWithin(within),
      membersSurvive(),
      ...sound({ allowedLoss: 'after-restore' }),
      exercised({ writesDuringFault: 0, faultLasted: 0 }),
    ],
  },
  async (stage) => {
    const { cluster, client, load, step, nowMs, parameters } = stage;
    const { keys: count, way, after } = parameters;
    requireMajorityWithoutOne(cluster);
    const atLeader = async () => client(await cluster.leader());
    await using follower = await step('Take a backup, and follow from there', () =>
      followChanges(stage),
    );
    await step('Write the keys of an application', async () => {
      await writeKeys(await atLeader(), { prefix: range.key, count });
      await load.run(after);
    });
    const followed = follower.member();
    await step(`Crash ${followed.name}, which is being followed`, async () => {
      await using _ = await cluster.inject(kill([followed]));
      await load.run(after);
      await cluster.elects({ within: '30s', other: followed });
    });
    const before = await (await atLeader()).must({ kind: 'range', ...range });
    const deletedAt = await step('Delete the keys by mistake', async () => {
      const { revision } = await (await atLeader()).must({ kind: 'delete', ...range });
      await follower.reaches(revision);
      return revision;
    });
    const lostMs = nowMs();
    await step('Lose all disks', async () => {
      await using _ = await cluster.inject(dataLoss(cluster.members));
      await follower[Symbol.asyncDispose]();
    });
    const restored =
      way === 'moment'
        ? await step('Replay the changes up to the deletion', () => follower.replay(deletedAt - 1))
        : follower.backup;
    await restoreBackup(stage, restored, lostMs, advisedBump(cluster));
    const { kvs } = await (await atLeader()).must({ kind: 'range', ...range });
    if (JSON.stringify(kvs) !== JSON.stringify(before.kvs))
      throw new DrillError(
        `${kvs.length} of ${count} keys are back, and all must be, with their values and revisions.`,
        exitCode.violated,
      );
    await step('Keep writing', () => load.run('1s'));
  },
);
