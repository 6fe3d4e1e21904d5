import { randomUUID } from 'node:crypto';
import type { SnapshotSource } from '../../backup/packed/snapshot-source.ts';
import type { VerifiedBackup } from '../../backup/take/verify-backup.ts';
import {
  joins,
  printSettings,
  type Rancher,
  rancherFolder,
  readRancher,
  services,
} from '../../cluster/external/rancher.ts';
import { openHostShell } from '../../cluster/external/ssh.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { isMountedIn } from '../data-folder.ts';
import { hostEtcd, waitUntil } from '../hosts/kubeadm.ts';
import { programShell, refuse, sshShell } from '../shell.ts';
import { command, type Step } from '../step.ts';
import { findServers, type Server } from './servers.ts';

type RancherServer = Server<Awaited<ReturnType<typeof readRancher>>>;

/**
 * How to restore a cluster of k3s or RKE2, which do it themselves: one server restores the backup and forgets the
 * others, and these join it again. drill only prints these steps. `prepare` is a command of `drill restore` that only
 * lacks `--prepare`; without it, the revision goes back.
 */
export async function rancherSteps(
  program: Rancher,
  backup: VerifiedBackup,
  file: string | undefined,
  prepare?: string,
): Promise<{ steps: Step[]; warnings: string[] }> {
  if (backup.summary.isRaw && prepare === undefined)
    throw new DrillError(
      `${program} restores no raw copy of a database. Leave out \`--bump-revision 0\`, or run \`${program} server --cluster-reset\` on a server that still has its data, which needs no backup.`,
    );
  const found = await findServers(backup, file, (host) => ask(program, host));
  // The others join the first one.
  const servers = found.servers.toSorted(
    (a, b) => Number(a.told?.joins ?? true) - Number(b.told?.joins ?? true),
  );
  const id = randomUUID().slice(0, 8);
  const snapshot = prepare === undefined ? backup.summary : prepared;
  const steps = [
    ...(prepare === undefined ? [] : [prepareStep(prepare)]),
    stopStep(program, servers),
    ...servers.map((server, index) =>
      index === 0 ? resetStep(program, server, snapshot, id) : joinStep(program, server, id),
    ),
    ...(prepare === undefined ? [agentsStep(program)] : []),
  ];
  const doubts = servers.flatMap(({ host, told }) =>
    told?.doubt
      ? `The data folder of ${host} is unknown, so its step stops unless it finds the usual settings: ${told.doubt}`
      : [],
  );
  return { steps, warnings: [...found.warnings, ...doubts] };
}

async function ask(program: Rancher, host: string): ReturnType<typeof readRancher> {
  try {
    await using shell = await openHostShell(host);
    return await readRancher(program, (script) => shell.must(script));
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return { joins: true, doubt: error.message };
  }
}

const prepared: SnapshotSource = { path: '/dev/fd/3' };

/** The script prepares the file itself, because each run needs a higher revision. */
const prepareStep = (prepare: string): Step => ({
  id: 'prepare',
  title: 'Prepare a snapshot with a raised revision',
  notes: [
    'This needs etcdutl or Docker on this machine. Without them, print the script again with `--bump-revision 0`.',
    `It has every secret of the cluster, so it is deleted at once, and stays open as ${prepared.path}.`,
  ],
  commands: [
    [
      command(programShell('this machine', ['sh']), [
        'work=$(mktemp -d)',
        `trap 'rm -rf "$work"' EXIT`,
        `${prepare} --prepare "$work/prepared.db" >/dev/null`,
        'exec 3<"$work/prepared.db"',
        'rm -r "$work"',
      ]),
    ],
  ],
});

function stopStep(program: Rancher, servers: readonly RancherServer[]): Step {
  // The service of RKE2 leaves its static pods running, without a kubelet that would start them again.
  const endPods = [
    `command -v pgrep >/dev/null || ${refuse('This host has no pgrep: install procps.')}`,
    'pkill -x kube-apiserver || true',
    `${hostEtcd} | xargs -r kill || true`,
    ...waitUntil(
      `! pgrep -x kube-apiserver && [ -z "$(${hostEtcd})" ]`,
      'the control plane still runs',
    ),
  ];
  const lines = [
    `systemctl stop ${services[program].server}`,
    ...(program === 'rke2' ? endPods : []),
  ];
  return {
    id: 'stop',
    title: 'Stop all servers',
    notes: [
      'Pods keep running, but the API is down. If a host is switched off, delete its commands from this script.',
    ],
    commands: servers.map(({ host }) => [command(sshShell(host), lines)]),
  };
}

function resetStep(
  program: Rancher,
  server: RancherServer,
  backup: SnapshotSource,
  id: string,
): Step {
  const { host } = server;
  const { folder = rancherFolder(program), config = 'config.yaml' } = server.told ?? {};
  const shell = sshShell(host);
  const copy = quoted(`${folder}/drill-${id}.db`);
  const reset = [
    `export copy=${copy}`,
    `trap 'rm "$copy"' EXIT`,
    ...checkUsualFolder(program, server),
    // An empty `--server` overrides that of the unit, with which a reset is refused.
    ...asItsUnit(
      program,
      '--server= --cluster-reset --etcd-s3=false --cluster-reset-restore-path="$copy"',
    ),
    `systemctl start ${services[program].server}`,
  ];
  return {
    id: 'reset',
    title: `Restore the backup on ${host}`,
    notes: [
      `If ${program} refuses because this server joins another, comment \`server:\` out in its ${config} for this step.`,
      // A new installation generates another token, which cannot decrypt the backup.
      'If this host was replaced, first write the token of the old cluster (not the path of its file)',
      `into ${config} (\`token: …\`), and into the unit if that has one.`,
    ],
    commands: [
      [
        command(shell, [`install -D -m 600 /dev/stdin ${copy}`], { input: backup }),
        command(shell, reset),
      ],
    ],
  };
}

function joinStep(program: Rancher, server: RancherServer, id: string): Step {
  const { host } = server;
  const { folder = rancherFolder(program), config } = server.told ?? {};
  const service = services[program].server;
  const lines = [
    ...checkUsualFolder(program, server),
    `${joins(program, config)} ||`,
    `  ${refuse('This server joins no other: restore the backup here instead')}`,
    `db=${quoted(`${folder}/server/db`)}`,
    `! ${isMountedIn('$(readlink -f "$db" || echo "$db")')} ||`,
    `  ${refuse(`A disk is mounted at or in server/db: move the files away by hand, then start ${service}`)}`,
    // A replaced host has no data.
    `[ ! -e "$db" ] || mv -T "$db" "$db.before-${id}"`,
    `systemctl start ${service}`,
  ];
  return {
    id: 'join',
    title: `Let ${host} join again`,
    commands: [[command(sshShell(host), lines)]],
  };
}

const agentsStep = (program: Rancher): Step => ({
  id: 'agents',
  title: 'Restart the agents',
  notes: [
    `${program} does not raise the revision. Also restart your operators and other pods that watch`,
    'Kubernetes: they remember later revisions, and miss changes without an error.',
  ],
  commands: [
    [
      command(programShell('this machine', ['sh']), [
        ...waitUntil('kubectl get nodes', 'kubectl lists no nodes'),
        `kubectl get nodes -l '!node-role.kubernetes.io/control-plane,!node-role.kubernetes.io/etcd' -o name | sed 's,^node/,,' |`,
        `  while read -r node; do ssh -n "$node" $SUDO systemctl restart ${services[program].agent}; done`,
      ]),
    ],
  ],
});

/** Ends a step on a server that was not asked for its folder, if a setting may move it. */
const checkUsualFolder = (program: Rancher, { told }: RancherServer): string[] =>
  told?.folder
    ? []
    : [
        `! ${printSettings(program)} |`,
        `  tr -d ",\\"'" | sed -E '/^Exec(StartP|Stop)/d; s,(data-dir|DATA_DIR)[=: ]+${rancherFolder(program)}/?( |$),,' |`,
        `  grep -qE '(data|wal)-dir|DATA_DIR|CONFIG_FILE|(^|\\s)(-d|-c|--config)([= ]|$)' ||`,
        `  { echo 'This server may keep its data elsewhere: print the script with --on, or restore as the ${program} manual says' >&2; exit 1; }`,
      ];

/**
 * Runs the command of the unit, with its variables and more flags. With another node address, a reset never ends.
 * The host reads them itself, because they may contain the token. `xargs` splits words as systemd does.
 */
function asItsUnit(program: Rancher, flags: string): string[] {
  const { server } = services[program];
  return [
    String.raw`unit=$({ systemctl cat ${server}; echo; } | grep -v '^ *[#;]' | sed -E ':a; /\\$/ { N; s/\\\n/ /; ba }; s/%N/${server}/')`,
    String.raw`values() { printf '%s\n' "$unit" | sed -n "s/^ *$1=-*//p"; }`,
    String.raw`eval "export PATH=\"\$PATH:/usr/local/bin\" $(values Environment | tr '\n' ' ')"`,
    'set -a; for file in $(values EnvironmentFile); do [ ! -f "$file" ] || . "$file"; done',
    // systemd expands only `${NAME}`, and `$NAME` as a word.
    String.raw`eval "start=\"$(values ExecStart | sed -E '$!d; s/["\\\x60]/\\&/g; s/(\S)[$]([^{])/\1\\$\2/g')\""`,
    String.raw`echo "$start" | grep -qE '^(\S*/)?${program}\s' ||`,
    `  { echo 'The unit does not start ${program} itself: restore as the ${program} manual says, with the usual flags of this server' >&2; exit 1; }`,
    `printf %s "$start" | xargs sh -c ${quoted(`exec "$@" ${flags}`)} sh`,
  ];
}
