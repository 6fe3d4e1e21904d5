import { smallestDiskBytes } from '../../cluster/spec.ts';
import { exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { type Exercise, startOver } from '../exercise.ts';

export const membersExit: Exercise = {
  title: 'Two members exit as soon as they start',
  topic: 'Disks',
  level: 2,
  cluster: { disks: { data: smallestDiskBytes } },
  alert:
    'EtcdInsufficientMembers: only {alive} of three members answers. {one} and {two} were restarted for a kernel update.',
  users: 'Nobody can order.',
  async break({ cluster, shell }) {
    const alive = await cluster.leader();
    const full = cluster.except(alive);
    const [one, two] = full.map(({ name }) => name);
    for (const member of full) {
      await member.kill();
      const at = `/members/${member.name}/data/exports`;
      await shell.must(
        `mkdir ${at} && cd ${at} && for day in 14 15 16 17 18 19; do
  half=$(($(stat -f -c '%a * %S' .) / 2)); fallocate -l $half orders-2026-12-$day.csv; done
cat /dev/zero >orders-2026-12-20.csv 2>/dev/null; true`,
        30_000,
      );
      await member.start();
    }
    const subject = `${one} and ${two} to exit`;
    // They exit as soon as their databases have to grow.
    const put = { kind: 'put', key: 'imports/latest', value: '.'.repeat(100_000) } as const;
    await eventually({ subject, withinMs: 20_000, code: exitCode.couldNotRun }, async () => {
      await alive.client.perform(put, { deadlineMs: 1000, requireLeader: true });
      return full.every(({ state }) => state === 'exited') || undefined;
    });
    return {
      names: { alive: alive.name, one: `${one}`, two: `${two}` },
      causeRemains: async () =>
        (await shell.must(`df --output=pcent /members/*/data | tr -dc '0-9\\n'`))
          .split('\n')
          .some((percent) => Number(percent) >= 80),
    };
  },
  hints: [
    {
      say: [
        'What is the last thing that {one} says? `member logs {one}`',
        'How full are the disks of the members? `df -h /members/*/data`',
        'etcd needs little space. What else is on these disks, and who needs it? `du -sh /members/{one}/data/*`',
        'Move or delete the files in `exports` of {one} and {two}, then start both. Do not touch the folder `etcd`.',
      ],
    },
  ],
  explanation:
    'A nightly export filled the disks. etcd exits when it cannot write, and cannot start on a full disk; its data is intact. Free the space and start it: nothing else is necessary. Keep other files off the disks of etcd, and alert when they are 80% full.',
  solutions: [
    {
      title: 'Delete the exports',
      commands:
        'rm -r /members/{one}/data/exports /members/{two}/data/exports\nmember start {one}\nmember start {two}',
    },
    {
      title: 'Move the exports elsewhere',
      commands: `
for m in {one} {two}; do
  mv /members/$m/data/exports /backups/exports-$m
  member start $m
done
`,
    },
  ],
  wrongFixes: [
    {
      title: 'Delete the data of etcd, and start with a new cluster',
      commands: `rm -r /members/*/data/exports\n${startOver}`,
      losesData: true,
    },
    { title: 'Start them again', commands: 'member start {one}; member start {two}' },
    {
      title: 'Delete only one export',
      commands:
        'rm /members/*/data/exports/orders-2026-12-15.csv; member start {one}; member start {two}',
    },
  ],
};
