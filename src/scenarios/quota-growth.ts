import {
  choice,
  DrillError,
  duration,
  exitCode,
  integer,
  scenario,
  sizeWithin,
  sound,
  writeVersions,
} from '../index.ts';

const mebibyte = 1024 ** 2;
/** etcd counts revisions only every 5 minutes. */
const revisionModeMs = 5 * 60_000;

export default scenario(
  {
    summary:
      'Write far more revisions than the quota can hold. Auto-compaction limits the database size, so no put is rejected.',
    teaches:
      'etcd keeps every revision of every key until it is compacted, so overwriting a few keys fills the quota. Auto-compaction limits the space in use. The file never shrinks, but etcd reuses the free space in it without defragmentation. `periodic` with a retention below one hour compacts at that interval; `revision` checks only every 5 minutes. Without compaction, every cluster reaches its quota sooner or later.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      compaction: choice(
        ['periodic', 'revision', 'off'],
        'periodic',
        'auto-compaction mode; `periodic` needs a quota for 6 s of writes, and `revision` requires `hold=6m` or more',
      ),
      quota: integer({ min: 8, max: 1000 }, 32, 'space quota of every member, in MiB'),
      megabytes: integer({ min: 16, max: 4000 }, 64, 'total size of the writes, in MiB'),
      hold: duration('30s', 'how long the writes take'),
    },
    short: { quota: '20', megabytes: '40', hold: '20s' },
    control: {
      set: { compaction: 'off' },
      violates: ['timeline', 'size-within', 'converges'],
      because: 'without compaction old revisions reach the quota, and puts are rejected',
    },
    cluster: ({ compaction, quota, hold }) => {
      if (compaction === 'revision' && hold <= revisionModeMs)
        throw new DrillError(
          '`compaction=revision` compacts only every 5 minutes. Use `--set hold=6m` or more, and a quota that lasts until then.',
        );
      const modes = {
        periodic: { autoCompaction: { mode: 'periodic', retention: '2s' } },
        revision: { autoCompaction: { mode: 'revision', retention: '200' } },
        off: {},
      } as const;
      return { quotaBytes: quota * mebibyte, ...modes[compaction] };
    },
    load: { ratePerSecond: 100, compaction: false, defrag: false },
    assertions: ({ quota }) => [sizeWithin({ bytes: quota * mebibyte }), ...sound()],
  },
  async ({ cluster, client, load, step, observe, parameters }) => {
    const { megabytes, quota, hold } = parameters;
    const leader = await cluster.leader();
    await step(
      {
        title: `Write ${megabytes} MiB of revisions with a quota of ${quota} MiB`,
        effect: `${megabytes} MiB were written with a quota of ${quota} MiB`,
      },
      async () => {
        const { bytes, puts, refusedWith } = await writeVersions(client(leader), {
          totalBytes: megabytes * mebibyte,
          overMs: hold,
        });
        observe('written', { bytes, puts });
        if (refusedWith !== undefined)
          throw new DrillError(
            `etcd rejected a put after ${Math.round(bytes / mebibyte)} of ${megabytes} MiB: ${refusedWith}.`,
            exitCode.violated,
          );
      },
    );
    await step('Keep writing', () => load.run('2s'));
  },
);
