import {
  choice,
  diskFull,
  duration,
  injectAll,
  type Member,
  membersSurvive,
  nameList,
  recover,
  resolveTargets,
  ridesOut,
  scenario,
  triggered,
} from '../index.ts';

/** The load fills a WAL file of 64 MB in two minutes, and the members without a fault keep up to ten. */
const diskBytesFor = (holdMs: number): number => (holdMs > 120_000 ? 1200 : 300) * 1024 * 1024;

/** etcd exits when its database has to grow. */
const exitsWithinMs = 20_000;

export default scenario(
  {
    summary:
      'Fill the data disk or the WAL disk of a member. The other members keep serving, and it recovers once there is free space.',
    teaches:
      'etcd exits when its data disk is full (`no space left on device`) and does not start until space is freed. Then it recovers by itself with all its data. A full WAL disk goes unnoticed until the preallocated segment of 64 MB is used up, minutes or hours later. Monitor the free space there, because nothing fails until then.',
    external: [diskFull],
    withoutPowerCuts: 'members do not start on a full disk',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      disk: choice(['data', 'wal'], 'data', 'which disk to fill'),
      target: choice(
        ['leader', 'follower', 'majority'],
        'leader',
        'the leader, one follower, or the smallest majority including the leader',
      ),
      hold: duration('10s', 'how long the disk stays full'),
    },
    short: { hold: '6s' },
    control: {
      set: { target: 'majority' },
      violates: ['recovers-within', 'elects'],
      because: 'without a majority no write is acknowledged until there is free space',
    },
    cluster: ({ disk, hold }) => ({
      disks: { data: diskBytesFor(hold), ...(disk === 'wal' ? { wal: diskBytesFor(hold) } : {}) },
    }),
    // Large values make the database grow soon.
    load: { valueBytes: 2000 },
    assertions: ({ hold }) => [
      triggered(),
      membersSurvive(),
      ...ridesOut({ within: '5s', writes: 50, hold }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, random, trigger, nowMs, parameters } = stage;
    const { disk, target, hold } = parameters;
    const struck = await resolveTargets(cluster, target, random);
    await step(`Fill the ${disk} disk of ${nameList(struck)}`, async () => {
      const faults = struck.map((member) => diskFull(member, { disk }));
      await using _ = await injectAll(cluster, faults);
      // A restart policy or systemd may start them again and again.
      const exited = new Set<Member>();
      async function watchExits(forMs: number, isEnough = () => false): Promise<void> {
        for (const untilMs = nowMs() + forMs; nowMs() < untilMs && !isEnough();) {
          await load.run('200ms');
          for (const member of struck) if (hasExited(member)) exited.add(member);
        }
      }
      if (disk === 'data') await watchExits(exitsWithinMs, () => exited.size === struck.length);
      await watchExits(hold);
      for (const member of struck)
        trigger(
          exited.has(member) || disk === 'wal',
          `etcd of ${member.name} ${exited.has(member) ? 'exited' : 'went on'} with a full ${disk} disk`,
        );
    });
    await step('Restart members that exited', async () => {
      for (const member of struck) if (member.state === 'exited') await member.start();
    });
    await recover(stage, '20s');
  },
);

/** A container goes on if a supervisor in it restarts etcd. */
const hasExited = (member: Member): boolean =>
  member.state === 'exited' ||
  member.logExcerpt().some((line) => /(?:fatal|panic| C \| ).*no space left/i.test(line));
