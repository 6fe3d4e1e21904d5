import { exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { type Exercise, restoreAll } from '../exercise.ts';

const [before, current, next] = ['3.5.35', '3.6.16', '3.7.3'] as const;

const goBack = `
for m in {one} {two}; do
  echo ${current} >/members/$m/version
  member start $m
done
`;

export const stuckUpgrade: Exercise = {
  title: 'Members crash half way through an upgrade',
  topic: 'Upgrades',
  level: 3,
  versions: [before, current, next],
  alert: `EtcdNoLeader: {one} and {two} crash since they were upgraded from ${current} to ${next}. The cluster came from ${before} an hour before. A backup of last night is in /backups.`,
  users: 'Nobody can order.',
  async break({ cluster, shell, image }) {
    const { members } = cluster;
    await shell.must('etcdctl snapshot save /backups/last-night.db --endpoints=m1:2379', 30_000);
    for (const member of members) {
      await member.restart({ image: image(current) });
      await cluster.converges({ within: '20s' });
    }
    const wait = (subject: string) => ({ subject, withinMs: 30_000, code: exitCode.couldNotRun });
    await eventually(wait(`storage version ${current}`), async () => {
      const read = await Promise.all(members.map(({ admin }) => admin.status()));
      return read.every(({ storageVersion }) => storageVersion?.startsWith('3.6')) || undefined;
    });
    const upgraded = cluster.except(await cluster.leader());
    for (const member of upgraded) {
      await member.restart({ image: image(next) });
      await eventually(
        wait(`${member.name} to crash`),
        () => member.state === 'exited' || undefined,
      );
    }
    const [one, two] = upgraded.map(({ name }) => name);
    return { names: { one: `${one}`, two: `${two}` } };
  },
  hints: [
    {
      when: ({ leader, running }) => leader !== undefined && running.length < 3,
      say: [
        'There is a leader again, but no member may fail. Which one is down, and why? `member`',
        `Write ${current} to /members/NAME/version of the member that is down, and start it.`,
      ],
    },
    {
      when: ({ leader }) => leader !== undefined,
      say: [
        'There is a leader again. Do all members run the same version? `member`',
        `Stay on ${current}, or finish the upgrade: first restart every member with \`--snapshot-count=100\` and let it write a snapshot, so that no entry of ${before} is left in its log.`,
      ],
    },
    {
      say: [
        'What do the crashed members say? `member logs {one}`',
        'Which versions can read the data? No member has changed its format.',
        `Go back: write ${current} to /members/{one}/version and /members/{two}/version, and start both.`,
      ],
    },
  ],
  explanation: `etcd ${next} cannot read entries that ${before} wrote to the write-ahead log. They stay there until a member writes a snapshot, which ${current} does only after 10,000 entries. The data is intact, so go back to ${current} first. To finish the upgrade, let every member write a snapshot under ${current}; \`drill upgrade check\` tells whether that is necessary.`,
  solutions: [
    { title: `Go back to ${current}`, commands: goBack },
    {
      title: `Go back to ${current}, write snapshots, and upgrade again`,
      commands: `
${goBack}
until etcdctl endpoint health; do sleep 1; done
for m in m1 m2 m3; do
  member stop $m; member start $m --snapshot-count=100
  sleep 10
done
for m in m1 m2 m3; do
  member stop $m
  echo ${next} >/members/$m/version
  member start $m
  until etcdctl endpoint health; do sleep 1; done
done
`,
    },
  ],
  wrongFixes: [
    {
      title: `Restore the backup of last night with ${next}`,
      commands: `for m in m1 m2 m3; do member stop $m; echo ${next} >/members/$m/version; done\n${restoreAll('/backups/last-night.db')}`,
      losesData: true,
    },
    {
      title: 'Upgrade the last member, too',
      commands: `for m in m1 m2 m3; do member stop $m; echo ${next} >/members/$m/version; member start $m; done`,
    },
  ],
};
