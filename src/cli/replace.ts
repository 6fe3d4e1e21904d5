import { resolve } from 'node:path';
import { readClusterFile } from '../cluster/external/cluster-file.ts';
import { runsAs } from '../cluster/external/describe/description.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { hasFlaw } from '../etcd/releases/releases.ts';
import { quoted } from '../lib/advice.ts';
import { formatDuration } from '../lib/duration.ts';
import { DrillError } from '../lib/errors.ts';
import { nameList } from '../lib/listed.ts';
import type { Host } from '../repair/hosts/host.ts';
import { openHost } from '../repair/hosts/open-host.ts';
import { newLock } from '../repair/lock.ts';
import { findPlace } from '../repair/replace/find-place.ts';
import { readStanding, type Standing } from '../repair/replace/read-standing.ts';
import { replaceSteps } from '../repair/replace/replace-steps.ts';
import { runCommand, type Step } from '../repair/step.ts';
import { refuseDirectCluster } from './on/file-for-repairs.ts';
import { onFile } from './on/flags.ts';
import { command } from './command.ts';
import { flag } from './flag.ts';
import { performRepair } from './repair.ts';
import { requireRightData } from './replace-data.ts';
import { etcdctlFor, replaceScript, requireScriptable } from './replace-script.ts';
import { breakLock, operatorPaused } from './restore/restore-flags.ts';
import { print, program, say } from './screen.ts';

const flags = {
  member: flag.argument('MEMBER', 'The name of the member, or its host, container or pod', {
    required: true,
  }),
  on: { ...onFile, required: true },
  yes: flag.switch('Perform the plan'),
  script: flag.switch('Print the steps as a shell script instead'),
  'trust-leader': flag.switch('Copy the data of the leader, even if drill doubts it'),
  'operator-paused': operatorPaused,
  'break-lock': breakLock,
  output: flag.text('DIR', 'Write the report to a new folder in DIR', { otherwise: 'reports' }),
} as const;

export default command({
  flags,
  examples: {
    'replace m3 --on prod.yaml': 'Show the plan, and change nothing',
    'replace m3 --on prod.yaml --yes': 'Give m3 a new id and the data of the other members',
  },
  notes: [
    'It works on systemd units, containers, pods and kubeadm, while the other members have a quorum. The old data is moved aside, and the configuration of the member stays as it is.',
    'It first compares the other voters. It refuses if their data differs, or if they started empty and only this member has the data.',
    'If it is interrupted, run it again. It also adds a member that is not in the member list.',
  ],
  exitCodes: {
    0: 'The member was replaced, or the plan was printed',
    1: 'The new member differs from the others',
    2: 'The member was replaced, but its data may be wrong or could not be compared',
    3: 'drill refused to replace the member, or a step failed',
  },
  checkWords: refuseDirectCluster,
  async run({
    member,
    on: file,
    yes,
    script,
    output = 'reports',
    'trust-leader': isTrusted,
    'operator-paused': isOperatorPaused,
    'break-lock': mayBreak,
  }) {
    if (yes && script) throw new DrillError('`--script` changes nothing. Remove it, or `--yes`.');
    const places = await readClusterFile(file, process.env);
    const place = await findPlace(member, places, file);
    await using opened = new AsyncDisposableStack();
    const host = await openHost(place, {
      opened,
      announce: printSteps(process.stderr),
      isOperatorPaused,
    });
    const others = places.filter((each) => each !== place);
    const targets = others.map(({ target }) => target);
    const found = await readStanding(host.member, targets, file);
    const { standing, notices, verdict } = await requireRightData(
      { name: host.member.name, place, others, standing: found, clusterFile: file },
      isTrusted,
    );
    const lock = newLock('replace', mayBreak, opened);
    const steps = await replaceSteps({
      place,
      host,
      standing,
      lock,
      verdict,
      etcdctl: etcdctlFor(file),
    });
    const plan = [...planOf(host, standing, others.length), ...notices];
    const switches = `${isTrusted ? ' --trust-leader' : ''}${isOperatorPaused ? ' --operator-paused' : ''}`;
    const planOn = (path: string): string =>
      `${program()} replace ${quoted(member)} --on ${quoted(path)}${switches}`;
    const again = `${planOn(file)} --yes`;
    if (script) requireScriptable(file);
    if (script) return print(replaceScript(plan, steps, resolve(file), planOn));
    if (!yes) return await showPlan(plan, steps, again);
    say(...plan, '');
    const [summary = '', ...remarks] = plan;
    const { exitCode, isComplete, tookMs, facts } = await performRepair(
      {
        name: 'replace',
        summary,
        command: again,
        etcdVersion: standing.voters[0].status.version,
        parameters: { member: host.member.name },
        notices: remarks,
        prepared: [],
        steps,
        ifUnfinished: `The other members keep their quorum, and no data was deleted.${host.controlPlane ? ' The control plane of this host stays stopped until the member is promoted.' : ''} To go on:\n  ${again}`,
      },
      output,
    );
    const folders = (facts.aside ?? []).map(({ folder }) => folder).join(', ');
    const oldData = folders && ` Its old data is in ${folders}.`;
    if (isComplete) say(`Replaced ${host.member.name} in ${formatDuration(tookMs)}.${oldData}`);
    return exitCode;
  },
});

function planOf({ member }: Host, { entry, voters }: Standing, others: number): string[] {
  const { name, peerUrls } = member;
  const { clusterId, version, revision } = voters[0].status;
  const hasMoved = entry && !entry.peerUrls.some((url) => peerUrls.includes(url));
  return [
    `Replace ${name} (${runsAs(member)}) in the cluster ${clusterId}, with the data of ${nameList(voters)}.`,
    ...(entry
      ? []
      : [`${name} is not in the member list, so it is added at ${peerUrls.join(',')}.`]),
    ...(hasMoved
      ? [`Its peer URL changes from ${entry.peerUrls.join(',')} to ${peerUrls.join(',')}.`]
      : []),
    ...(voters.length === 1 && others > 1
      ? [
          `WARNING: ${voters[0].name} is the only voter, at revision ${revision}. If it was started without its data, do not copy it: restore the cluster.`,
        ]
      : []),
    ...(entry?.isLearner ? [`${name} is a learner, and becomes a voter.`] : []),
    ...(version.startsWith('3.5.') && hasFlaw(version, '19557')
      ? [
          `etcd ${version} does not store promotions in full: run \`drill upgrade check\` before an upgrade to 3.6.`,
        ]
      : []),
  ];
}

/** The first step only checks, so that the plan fails where the repair would. */
async function showPlan(
  plan: readonly string[],
  steps: readonly Step[],
  again: string,
): Promise<void> {
  for (const check of steps[0]?.commands?.flat() ?? []) await runCommand(check);
  const titles = steps.map(({ title }, index) => `  ${index + 1}. ${title}`);
  say(...plan, '', ...titles, '', 'Nothing was changed. To do this:', `  ${again}`);
}
