import { dataLoss } from '../../faults/disk/data-loss.ts';
import { exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { type Exercise, replaceMember, startOver } from '../exercise.ts';

export const missingMember: Exercise = {
  title: 'A member does not come back',
  topic: 'Members',
  level: 1,
  alert:
    'EtcdMemberDown: {down} has not answered for 12 minutes. Its host got a new disk last night.',
  users: 'Nobody has noticed. If another member fails, every write fails.',
  async break({ cluster, random }) {
    const [down] = random.sample(cluster.except(await cluster.leader()), 1);
    if (!down) throw new Error('the cluster has no follower');
    await cluster.inject(dataLoss([down]), { untilEnd: true });
    await down.start();
    const subject = `${down.name} to exit`;
    await eventually({ subject, withinMs: 60_000, code: exitCode.couldNotRun }, () =>
      down.state === 'exited' ? true : undefined,
    );
    return { names: { down: down.name } };
  },
  hints: [
    {
      when: ({ listed }) => listed.includes(''),
      say: [
        'The cluster expects a new member now. How does {down} know that it joins an existing cluster?',
        'Set `--initial-cluster-state=existing` in /members/{down}/flags. Delete /members/{down}/data/etcd if it exists, because etcd would ignore the flag. Then start it.',
      ],
    },
    {
      when: ({ listed }, { down = '' }) => listed.length > 0 && !listed.includes(down),
      say: [
        'The cluster does not expect {down} any more. How does a new member join?',
        'Run `etcdctl member add {down} --peer-urls=…`, with the address from /members/{down}/flags. Then set `--initial-cluster-state=existing` there, delete /members/{down}/data/etcd, and start it.',
      ],
    },
    {
      when: ({ running }, { down = '' }) => running.includes(down),
      say: [
        '{down} runs. Is it a voter of the same cluster as the others? `etcdctl member list -w table`',
        'If it is a learner, run `etcdctl member promote ID`. If it formed a separate cluster, stop it and restore its flags. `check` says whether something is missing.',
      ],
    },
    {
      say: [
        'Which members answer? Compare `member` with `etcdctl member list -w table`.',
        'What does {down} say when it starts? `member logs {down}`',
        'The cluster remembers the old {down}, whose data is gone. A member without its data is a new member.',
        'Remove {down} with `etcdctl member remove ID`, delete /members/{down}/data/etcd, add it with `etcdctl member add`, set `--initial-cluster-state=existing` in /members/{down}/flags, and start it.',
      ],
    },
  ],
  explanation:
    'A member that lost its data must not start under its old id: it has forgotten how it voted and what it acknowledged, so etcd refuses. Remove it from the cluster first, then add it as a new member; it copies the data from the others. Remove it before you add it: four members with one down need three for a quorum.',
  solutions: [
    {
      title: 'Remove {down}, and add it as a new member',
      commands: replaceMember('{down}'),
    },
    {
      title: 'Add {down} as a learner, and promote it once it has caught up',
      commands: replaceMember('{down}', 'learner'),
    },
  ],
  wrongFixes: [
    {
      title: 'Start {down} as a cluster of its own',
      commands: `
peer=$(sed -n 's/^--initial-advertise-peer-urls=//p' /members/{down}/flags)
sed -i "s|^--initial-cluster=.*|--initial-cluster={down}=$peer|" /members/{down}/flags
member start {down}
`,
    },
    { title: 'Start all members with empty disks', commands: startOver, losesData: true },
    { title: 'Start {down} again', commands: 'member start {down}' },
  ],
};
