import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { mayLackNames } from '../../backup/restore/added-members.ts';
import { chooseBump } from '../../backup/restore/choose-bump.ts';
import { findTool } from '../../backup/restore/find-tool.ts';
import type { Distribution } from '../../backup/snapshot/kubernetes.ts';
import { membersOf, type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { canBump, restoreTool } from '../../etcd/restore-tool.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { visible } from '../../lib/format.ts';
import { commandLine } from '../command-line.ts';
import { inheritedLines, quotaLines, sourceLines, verifyFlags } from './plan-lines.ts';
import { readBump } from './read-bump.ts';
import { restoreCommand } from './restore-command.ts';
import { type RestoreFlags, restoreFlags } from './restore-flags.ts';
import { kubeadmSteps } from '../../backup/restore/kubernetes/kubeadm.ts';
import { rancherSteps } from '../../backup/restore/kubernetes/rancher.ts';
import {
  type FoundServers,
  findServers,
  serversIn,
} from '../../backup/restore/kubernetes/read-servers.ts';
import { type Server, type Step, usualFolder } from '../../backup/restore/kubernetes/steps.ts';

/**
 * Every command that restores a Kubernetes cluster, for a machine that reaches its hosts by SSH. Undefined if the
 * members are given, or if the backup is of another application.
 */
export async function kubernetesProcedure(flags: RestoreFlags): Promise<string[] | undefined> {
  if (flags.member.length > 0 || flags.yes) {
    if (flags.on === undefined) return undefined;
    throw new DrillError(
      '`--on` is for a plan that finds the members itself: remove it, or `--member` and `--yes`.',
    );
  }
  const path = resolve(flags.file);
  const backup = await verifyBackup(path, { skipHashCheck: flags['skip-hash-check'] });
  const { kubernetes } = backup.summary;
  if (kubernetes === undefined) return undefined;
  const { distribution, otherOwner } = kubernetes;
  if (otherOwner !== undefined && otherOwner !== 'service')
    throw new DrillError(
      `This backup is of ${otherOwner}, which restores it ${ownRestores[otherOwner]} in its documentation.${backup.summary.isRaw && otherOwner === 'Talos' ? ' A raw copy also needs `--recover-skip-hash-check`.' : ''}`,
    );
  if (distribution === undefined && otherOwner === undefined)
    throw new DrillError(
      'This backup is of Kubernetes, but not of kubeadm, k3s or RKE2, so drill does not know how to stop its API servers. Stop them all, and name the members of etcd with `--member`.',
    );
  const members = membersOf(backup);
  const named = members
    .filter(({ name }) => name !== '')
    .toSorted((a, b) => a.name.localeCompare(b.name));
  const unnamed = mayLackNames(backup) ? members.filter(({ name }) => name === '') : [];
  const started = [...named, ...unnamed];
  if (started.length === 0)
    throw new DrillError(`${path} names no member of etcd: name them all with \`--member\`.`);
  if (distribution === undefined) throw ofExternalEtcd(path, serversIn(started, 'kubeadm'));
  const found =
    flags.on === undefined
      ? { servers: serversIn(started, distribution), warnings: unnamed.map(assumedStarted) }
      : await findServers(flags.on, started, distribution, undefined, flags['new-addresses']);
  const id = randomUUID().slice(0, 8);
  const toolVersion = distribution === 'kubeadm' ? await namedToolVersion(flags) : undefined;
  const folder = process.cwd();
  return procedureLines({ path, backup, distribution, ...found, id, folder, toolVersion }, flags);
}

/** Throws now what the restore would throw when the control plane is already stopped. */
async function namedToolVersion(flags: RestoreFlags): Promise<string | undefined> {
  const { etcd, etcdutl } = flags;
  if (etcd === undefined && etcdutl === undefined) return undefined;
  const bump = readBump(flags);
  return (await findTool({ etcd, etcdutl, bump, announce: printSteps(process.stderr) })).version;
}

const assumedStarted = ({ peerUrls }: Pick<Server, 'peerUrls'>): string =>
  `the backup does not name the member at ${peerUrls.join(',')}, so the steps use its address. If it never joined, add \`--on\` with a cluster file that lacks it`;

const ownRestores = {
  OpenShift: 'with its own script: follow "Restoring to a previous cluster state"',
  Talos: 'with `talosctl bootstrap --recover-from`: follow "Disaster Recovery"',
};

/** Nobody but its owner knows how it is stopped. */
function ofExternalEtcd(path: string, members: readonly Server[]): DrillError {
  const member = members.map(
    ({ name, peerUrls }, index) =>
      `${name}=${peerUrls.join(',')}${index === 0 ? `=${usualFolder.kubeadm}` : ''}`,
  );
  const command = commandLine('restore', restoreFlags, { file: path, member }, 'drill');
  return new DrillError(
    `Kubernetes does not run the etcd of this cluster (\`etcd.external\` of kubeadm, as with Kubespray, or \`--datastore-endpoint\` of k3s and RKE2). Stop every API server and every etcd: with kubeadm, move \`kube-apiserver.yaml\` out of /etc/kubernetes/manifests. Then run this on the host of ${members[0]?.name}, with its data directory, and follow the plan: \`${command}\``,
  );
}

export interface Procedure extends FoundServers {
  readonly path: string;
  readonly backup: VerifiedBackup;
  readonly distribution: Distribution;
  /** Distinguishes the files of this restore from those of others. */
  readonly id: string;
  /** Of this machine, for restored data. */
  readonly folder: string;
  /** Of the program or image that the flags name for the restore. */
  readonly toolVersion?: string | undefined;
}

export function procedureLines(procedure: Procedure, flags: RestoreFlags): string[] {
  const { path, backup, distribution, warnings, toolVersion } = procedure;
  const tooOld = [backup.manifest?.etcdVersion, toolVersion].find((each) => each && !canBump(each));
  const bump = readBump(flags) ?? (tooOld === undefined ? chooseBump(backup.summary) : 0);
  const reason = tooOld ? `etcd ${tooOld} cannot raise the revision` : 'the revision goes back';
  return [
    ...sourceLines(path, backup),
    ...inheritedLines(backup.summary),
    ...(distribution === 'kubeadm' && bump === 0
      ? [`  WARNING: ${reason}: also restart operators and other pods that watch Kubernetes`]
      : []),
    ...quotaLines(backup.summary, (bytes) =>
      distribution === 'kubeadm'
        ? `see that etcd.yaml on every host has \`--quota-backend-bytes=${bytes}\` or more`
        : `see that config.yaml on every server has \`etcd-arg: quota-backend-bytes=${bytes}\` or more`,
    ),
    ...[...warnings, ...leftRunning(backup.summary.kubernetes?.withoutEtcd)].map(
      (warning) => `  WARNING: ${visible(warning)}`,
    ),
    '',
    `This restores the whole cluster (${distribution}). Paste the commands step by step on this machine. It needs`,
    '`ssh` to every host, and `sudo` there. Old data is moved aside, not deleted.',
    'The steps know only the members in the backup. Stop the control plane on servers that joined later, and let',
    'them join again afterwards: otherwise they go on with the old data.',
    ...(distribution === 'kubeadm' && toolVersion === undefined
      ? [
          `Step 2 needs a running Docker, or ${toolOf(backup.summary.clusterVersion)} in PATH. \`--etcdutl PROGRAM\` checks it before anything stops.`,
        ]
      : []),
    ...(flags.on === undefined
      ? ['Hosts and folders are the usual ones; `--on FILE` asks the hosts in a cluster file.']
      : []),
    ...stepsOf(procedure, flags, bump).flatMap(stepLines),
  ];
}

const toolOf = (version: string): string =>
  version === ''
    ? '`etcdutl`'
    : `\`${restoreTool(version, {}).program}\` ${version.replace(/\.0$/, '')}`;

const leftRunning = (nodes: readonly string[] | undefined): string[] =>
  nodes === undefined
    ? []
    : [
        `the steps leave out ${listed(nodes)} of the control plane, where no etcd runs. Stop the API server there before the restore, and start it afterwards: otherwise it serves objects that no longer exist`,
      ];

const stepLines = ({ title, notes = [], lines }: Step, index: number): string[] => [
  '',
  `${index + 1}. ${visible(title)}`,
  ...notes.map((note) => `   ${note}`),
  '',
  ...lines,
];

function stepsOf(procedure: Procedure, flags: RestoreFlags, bump: number): Step[] {
  const { path, backup, distribution, servers, id, folder } = procedure;
  if (distribution !== 'kubeadm') {
    if (!backup.summary.isRaw) return rancherSteps(distribution, servers, { id, backup: path });
    throw new DrillError(
      `${distribution} restores no raw copy of a database. Run \`${distribution} server --cluster-reset\` on a server that still has its data, which needs no backup.`,
    );
  }
  const restored = join(folder, `restored-${id}`);
  const members = servers.map(({ name, peerUrls }) => ({
    name,
    peerUrls,
    dataDir: join(restored, name),
  }));
  const plan = { snapshot: path, members, token: `drill-${id}`, bump };
  return kubeadmSteps(servers, {
    id,
    restored,
    restore: restoreCommand(plan, flags),
    verify:
      flags.on &&
      `${process.env['DRILL_COMMAND'] ?? 'drill'} restore verify ${quoted(path)} --on ${quoted(resolve(flags.on))}${verifyFlags(servers.length, backup.summary)}`,
  });
}
