import {
  bitFlip,
  choice,
  type Cluster,
  corruptionFound,
  type Damage,
  duration,
  eventually,
  exitCode,
  flipBit,
  type Member,
  reachRevision,
  readCounter,
  rebuildMember,
  recover,
  requireMajorityWithoutOne,
  ridesOut,
  scenario,
  truncate,
} from '../index.ts';

const value = 'drill-corruption: this value must be read unchanged';

export default scenario(
  {
    summary:
      'Corrupt a file of one follower. etcd must detect it, the member is rebuilt from the other members, and no wrong value is served.',
    teaches:
      'Checksums stop a member whose write-ahead log is corrupt. Its database has none: without a corruption check the member starts and serves wrong data, and only HashKV reveals it. (The initial check compares nothing if the other members compacted while the member was down, and in 3.5 also until the member has written its first snapshot, after 100,000 entries by default.) Rebuild the member; restarting it does not help.',
    withoutPowerCuts: 'the drill damages data itself',
    matrix: { members: [3, 5, 7] },
    parameters: {
      where: choice(
        ['db', 'wal', 'wal-tail'],
        'db',
        'flip a bit of a value in the database, flip a bit in the write-ahead log, or truncate that log',
      ),
      check: choice(
        ['initial', 'periodic', 'off'],
        'initial',
        'corruption check of etcd: when a member starts, every 2 s, or none',
      ),
      within: duration('10s', 'how long etcd may take to detect the corruption'),
    },
    short: { within: '6s' },
    control: {
      set: { check: 'off' },
      violates: [
        'timeline',
        'corruption-found',
        'converges',
        'durable',
        'kv.linearizable',
        'kv.revision-integrity',
        'kv.serializable-snapshot',
      ],
      because: 'without a check the member serves the wrong value',
    },
    cluster: ({ check }) => ({
      // In 3.5 the initial check compares nothing before the first snapshot.
      snapshotCount: 100,
      portableFlags: [...flagsOf[check]],
    }),
    // The initial check skips members that have compacted at another revision.
    load: { compaction: false },
    assertions: [
      corruptionFound(),
      // The CORRUPT alarm rejects all writes until the member is rebuilt.
      ...ridesOut({ within: '40s', writes: 20, hold: '1s' }),
    ],
  },
  async (stage) => {
    const { cluster, client, load, step, observe, random, parameters } = stage;
    const { where, within } = parameters;
    requireMajorityWithoutOne(cluster);
    const leader = await cluster.leader();
    const [follower] = random.sample(cluster.except(leader), 1);
    if (!follower) throw new Error('a cluster of one member has no follower');
    const id = await step(`Write a value and kill ${follower.name}`, async () => {
      const put = await client(leader).must({ kind: 'put', key: 'drill/corruption', value });
      const { memberId } = await reachRevision(follower, put.revision, {
        withinMs: 5000,
        code: exitCode.inconclusive,
      });
      await databaseWritten(follower);
      await follower.kill();
      return memberId;
    });
    await using _ = await cluster.inject(damage(where, follower));
    await step(`Write without ${follower.name}`, () => load.run('1s'));
    const noticed = await step(`Start ${follower.name} with the corrupt file`, async () => {
      await follower.start();
      return notice(cluster, { member: follower, id }, within);
    });
    const namesNoMember = noticed === 'unnamed alarm';
    if (noticed !== 'end') observe('alarm', { alarm: 'CORRUPT', namesNoMember }, follower);
    await rebuildMember({ cluster, step, observe }, follower);
    if (noticed !== 'end') await step('Disarm the alarm', () => disarm(leader));
    await recover(stage, '20s');
  },
);

const flagsOf = {
  initial: ['--initial-corrupt-check=true'],
  periodic: ['--corrupt-check-time=2s'],
  off: [],
} as const satisfies Record<string, readonly string[]>;

function damage(where: 'db' | 'wal' | 'wal-tail', member: Member): Damage {
  switch (where) {
    case 'db':
      return flipBit(member, 'db', { text: value });
    case 'wal':
      return bitFlip(member, { file: 'wal', percent: 50 });
    case 'wal-tail':
      return truncate(member, { file: 'wal', percent: 90 });
  }
}

/** Waits until the member has committed everything it has applied to its database file. */
async function databaseWritten({ name, client }: Member): Promise<void> {
  const commits = () =>
    readCounter(client.target, 'etcd_disk_backend_commit_duration_seconds_count', 2000);
  const wait = {
    subject: `the second commit to the database of ${name}`,
    withinMs: 10_000,
    code: exitCode.inconclusive,
  };
  const before = await eventually(wait, commits);
  await eventually(wait, async () => ((await commits()) ?? 0) >= before + 2 || undefined);
}

/** Waits until the corrupt member exits, or an alarm names it. Some releases raise the alarm for the id 0. */
async function notice(
  cluster: Cluster,
  { member, id }: { readonly member: Member; readonly id: string },
  withinMs: number,
): Promise<'end' | 'alarm' | 'unnamed alarm'> {
  const subject = `etcd to detect the corruption of ${member.name}`;
  return eventually({ subject, withinMs, everyMs: 100, code: exitCode.violated }, async () => {
    if (member.state === 'exited') return 'end';
    const [asked] = cluster.except(member);
    const alarms = (await asked?.admin.alarms()) ?? [];
    const named = alarms.flatMap(({ alarm, memberId }) => (alarm === 'CORRUPT' ? memberId : []));
    if (named.includes(id)) return 'alarm';
    return named.includes('0') ? 'unnamed alarm' : undefined;
  });
}

async function disarm(asked: Member): Promise<void> {
  const subject = 'the alarm to end';
  await eventually({ subject, withinMs: 20_000, code: exitCode.violated }, async () => {
    const alarms = await asked.admin.alarms();
    for (const alarm of alarms) await asked.admin.disarm(alarm);
    return alarms.length === 0 ? true : undefined;
  });
}
