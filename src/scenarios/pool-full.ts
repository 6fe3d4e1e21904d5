import {
  choice,
  disksOf,
  fullHealth,
  keepMounted,
  membersSurvive,
  poolFull,
  recover,
  scenario,
  sound,
  type Stage,
  triggered,
  unmountKept,
  withElection,
} from '../index.ts';

/** Every member writes at most 1 MB until then. */
const exitsWithinMs = 20_000;

export default scenario(
  {
    summary:
      'Fill the storage under all disks until etcd exits, free it, start etcd again, and later reboot the hosts in turn. Every member must come back.',
    teaches:
      'A disk on thin-provisioned storage can have free space left when the storage itself is full. Then `fsync` fails, and etcd exits. Linux gives up on the failed write, but keeps the data in its cache. If etcd is restarted right away, it reads its write-ahead log from that cache and seems fine until the host reboots. Then part of the log is missing, and the member crashes with `tocommit is out of range`. The same can happen after any failed `fsync`: unmount the disk or reboot the host before you start etcd again.',
    withoutPowerCuts: 'a full storage pool has no space for them',
    matrix: { members: [3, 5, 7] },
    parameters: {
      restart: choice(
        ['unmounted', 'at-once'],
        'unmounted',
        'unmount the disks before etcd starts again, or start it at once, as systemd does',
      ),
    },
    short: {},
    control: {
      set: { restart: 'at-once' },
      violates: ['timeline', 'members-survive'],
      alongside: ['converges'],
      because: 'etcd then relies on writes that never reached the disk',
    },
    cluster: { disks: { data: 400 * 1024 * 1024, cloneable: true } },
    load: { valueBytes: 2000 },
    assertions: [triggered(), membersSurvive(), ...sound()],
  },
  async (stage) => {
    const { cluster, load, step, parameters } = stage;
    const disks = cluster.members.flatMap(disksOf);
    // Otherwise Docker unmounts the disk of a member that exits, before there is space.
    for (const disk of disks) await disk.session.must(keepMounted(disk));
    const fault = poolFull(cluster.members);
    await step(fault.title, async () => {
      await using _ = await cluster.inject(fault);
      await exits(stage);
    });
    if (parameters.restart === 'unmounted')
      await step('Unmount the disks', async () => {
        for (const member of cluster.members) if (member.state !== 'exited') await member.stop();
        for (const disk of disks) await disk.session.must(unmountKept(disk));
      });
    await step('Start etcd again', async () => {
      for (const member of cluster.members) if (member.state !== 'running') await member.start();
      await fullHealth(stage);
    });
    await step('Write', () => load.run('2s'));
    for (const member of cluster.members)
      await step(`Reboot the host of ${member.name}`, async () => {
        await member.stop();
        for (const disk of disksOf(member)) await disk.session.must(unmountKept(disk));
        await member.start();
        await fullHealth(stage);
      });
    await recover(stage, withElection(cluster, 15_000));
  },
);

/** Keeps the load running until a majority has exited. */
async function exits({ cluster: { members }, load, nowMs, trigger }: Stage): Promise<void> {
  const deadlineMs = nowMs() + exitsWithinMs;
  const exited = () => members.filter(({ state }) => state === 'exited').length;
  while (exited() <= members.length / 2 && nowMs() < deadlineMs) await load.run('200ms');
  trigger(
    exited() > 0,
    `${exited()} of ${members.length} members exited when the storage was full`,
  );
}
