import {
  choice,
  compactNow,
  defragmentInTurn,
  DrillError,
  duration,
  eventually,
  exitCode,
  integer,
  noSpace,
  patientMs,
  scenario,
  sound,
  type Stage,
  writeVersions,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Write until the space quota is reached. Puts are rejected, reads and deletes work. Then compact, defragment, disarm the alarm, and write again.',
    teaches:
      'When the quota is reached, etcd raises the NOSPACE alarm and rejects every put on all members with `etcdserver: mvcc: database space exceeded`. Reads and deletes still work, and /health returns 503. To recover, keep this order: compact to the current revision, defragment every member, then disarm the alarm. If you disarm it before there is free space, the next put raises it again.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      quota: integer({ min: 8, max: 1000 }, 48, 'space quota of every member, in MiB'),
      order: choice(
        ['disarm-last', 'disarm-first'],
        'disarm-last',
        'disarm the alarm after freeing the space, or before',
      ),
      hold: duration('0s', 'how long the database stays full, without clients'),
    },
    short: { quota: '20' },
    control: {
      set: { order: 'disarm-first' },
      violates: ['timeline', 'converges', 'no-space'],
      because: 'the database is still full, so the next put raises the alarm again',
    },
    cluster: ({ quota }) => ({ quotaBytes: quota * 1024 ** 2 }),
    // The outcome of a put rejected for space is unknown, and a few such puts are evidence enough.
    load: { ratePerSecond: 100, compaction: false, defrag: false },
    assertions: [noSpace({ again: '5s' }), ...sound()],
  },
  async (stage) => {
    const { load, step, parameters } = stage;
    const { quota, order, hold } = parameters;
    await step(
      {
        title: `Write until the quota of ${quota} MiB is reached`,
        effect: 'the database was filled to its quota',
      },
      () => fill(stage, quota * 1024 ** 2),
    );
    await step('Read, write and delete without free space', async () => {
      await askEveryMember(stage);
      await load.run('1s');
    });
    // Each rejected put has an unknown outcome, and many of them cannot be judged.
    if (hold > 0)
      await step({ id: 'full', title: 'Leave the database full' }, () =>
        load.whileIdle(() => load.run(hold)),
      );
    if (order === 'disarm-first') await disarm(stage);
    await step(
      { title: 'Compact to the current revision', effect: 'old revisions were compacted' },
      () => compactNow(stage),
    );
    await defragmentInTurn(stage);
    if (order === 'disarm-last') await disarm(stage);
    await step('Write again', async () => {
      await load.run('3s');
      await expectNoAlarm(stage);
    });
  },
);

/** Writes until a put is rejected, then waits for the alarm on every member. */
async function fill({ cluster, client, observe }: Stage, quotaBytes: number): Promise<void> {
  const leader = await cluster.leader();
  const { bytes, puts, refusedWith } = await writeVersions(client(leader), {
    totalBytes: 2 * quotaBytes,
    keys: 1,
    valueBytes: 512 * 1024,
  });
  const { dbSizeBytes } = await leader.admin.status(patientMs);
  if (refusedWith === undefined) throw neverRefused(bytes, dbSizeBytes, quotaBytes);
  observe('quota-reached', { error: refusedWith, puts, quotaBytes, dbSizeBytes }, leader);
  const subject = 'the NOSPACE alarm on every member';
  await eventually({ subject, withinMs: 10_000, code: exitCode.violated }, async () => {
    const alarms = await Promise.all(cluster.members.map(({ admin }) => admin.alarms()));
    return alarms.every((each) => each.some(({ alarm }) => alarm === 'NOSPACE')) ? true : undefined;
  });
  observe('alarm', { alarm: 'NOSPACE' });
}

/** Exported for its test. */
export const neverRefused = (written: number, size: number, quota: number): DrillError =>
  size > quota
    ? new DrillError(
        `etcd rejected no put, although its database has ${size} bytes and its quota is ${quota} bytes.`,
        exitCode.violated,
      )
    : new DrillError(
        `After ${written} bytes of puts the database has ${size} bytes, within its quota of ${quota} bytes. Turn off \`autoCompaction\`, or give it a longer retention.`,
        exitCode.inconclusive,
      );

async function askEveryMember({ cluster, client }: Stage): Promise<void> {
  for (const member of cluster.members) {
    const asked = client(member);
    const key = `drill/asked/${member.name}`;
    await asked.perform({ kind: 'put', key, value: `asked ${member.name}` });
    await asked.perform({ kind: 'range', key });
    await asked.perform({ kind: 'range', key, serializable: true });
    await asked.perform({ kind: 'delete', key });
  }
}

async function disarm({ cluster, observe, step, nowMs }: Stage): Promise<void> {
  await step({ title: 'Disarm the alarm', effect: 'the alarm was disarmed' }, async () => {
    const leader = await cluster.leader();
    const alarms = await leader.admin.alarms(patientMs);
    const beganMs = nowMs();
    for (const alarm of alarms) await leader.admin.disarm(alarm);
    observe('disarmed', { alarms: alarms.length, beganMs });
  });
}

async function expectNoAlarm({ cluster }: Stage): Promise<void> {
  const leader = await cluster.leader();
  const [alarm] = await leader.admin.alarms(patientMs);
  if (alarm === undefined) return;
  throw new DrillError(
    `The ${alarm.alarm} alarm was raised again: it was disarmed before there was free space.`,
    exitCode.violated,
  );
}
