import {
  choice,
  compactNow,
  defragmentInTurn,
  defragmentsAlone,
  DrillError,
  duration,
  exitCode,
  integer,
  recover,
  scenario,
  sound,
  spaceReclaimed,
  writeGapWithin,
  writeVersions,
} from '../index.ts';

/** Fewer old revisions would not show: the load adds a little, and defragmentation alone frees up to a tenth. */
const mostLiveMiB = (megabytes: number): number =>
  Math.min(megabytes - 4, Math.floor((7 * megabytes) / 10));

/** Percent of the database that must be freed: half of it, or most of the old revisions. */
const toFree = ({ megabytes, live }: { megabytes: number; live: number }): number =>
  Math.min(50, Math.floor(60 * (1 - live / megabytes)));

export default scenario(
  {
    summary:
      'Compact, then defragment one member after another under load, the leader last. The space is freed, and only clients of the member being defragmented wait.',
    teaches:
      'Deleting and overwriting keys frees no space: compaction drops old revisions, and defragmentation returns their space to the file system. etcd never defragments by itself. While a member defragments, it answers no request, for a time that grows with its database, so clients need all endpoints. While the leader defragments, no member can renew a lease. Defragmenting without compacting first costs the same and frees little.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      megabytes: integer({ min: 8, max: 1000 }, 64, 'size of all revisions, in MiB'),
      live: integer(
        { min: 1, max: 1000 },
        1,
        'size of the current revisions among them, in MiB; at most 70%, and 4 less than `megabytes`',
      ),
      compact: choice(['yes', 'no'], 'yes', 'whether to compact before defragmenting'),
      hold: duration(
        '0s',
        'how long to wait between compaction and defragmentation, without clients',
      ),
    },
    short: { megabytes: '24' },
    control: {
      set: { compact: 'no' },
      violates: ['space-reclaimed'],
      because: 'defragmentation cannot free revisions that were not compacted',
    },
    load: { compaction: false, defrag: false },
    assertions: (parameters) => [
      spaceReclaimed(toFree(parameters)),
      defragmentsAlone({ others: '2s' }),
      writeGapWithin('1500ms', { during: 'defragment' }),
      ...sound(),
    ],
  },
  async (stage) => {
    const { cluster, client, step, parameters } = stage;
    const { megabytes, live } = parameters;
    if (live > mostLiveMiB(megabytes))
      throw new DrillError(
        `With live=${live} and megabytes=${megabytes}, too few revisions are old. Set \`live\` to ${mostLiveMiB(megabytes)} or less.`,
      );
    const leader = await cluster.leader();
    await step(`Write ${parameters.megabytes} MiB of revisions of a few keys`, async () => {
      const { refusedWith } = await writeVersions(client(leader), {
        totalBytes: parameters.megabytes * 1024 ** 2,
        keys: parameters.live * 2,
        valueBytes: 512 * 1024,
      });
      if (refusedWith !== undefined)
        throw new DrillError(
          `${leader.name} rejected a put before ${parameters.megabytes} MiB were written: ${refusedWith}. Write less with \`--set megabytes=<n>\`.`,
          exitCode.inconclusive,
        );
    });
    if (parameters.compact === 'yes')
      await step(
        { title: 'Compact to the current revision', effect: 'old revisions were compacted' },
        () => compactNow(stage, toFree(parameters)),
      );
    if (parameters.hold > 0)
      await step({ id: 'unused', title: 'Leave the space unused' }, () =>
        // Its writes would fill the space again.
        stage.load.whileIdle(() => stage.load.run(parameters.hold)),
      );
    await defragmentInTurn(stage);
    await recover(stage);
  },
);
