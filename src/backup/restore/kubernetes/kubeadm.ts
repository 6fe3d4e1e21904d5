import { quoted } from '../../../lib/advice.ts';
import {
  asRoot,
  awaitEnd,
  hostEtcd,
  onEach,
  onWorkers,
  refuseMounted,
  requirePgrep,
  type Server,
  type Step,
} from './steps.ts';

export const manifests = '/etc/kubernetes/manifests';
export const stopped = '/etc/kubernetes/stopped-for-restore';

/** Ignores other settings, such as the quota, which a restore may have to change. */
export const checksumOf = (manifest: string): string =>
  `grep -iE 'path|[-_]dir|config.file' ${manifest} | cksum`;

interface Commands {
  readonly id: string;
  /** A folder of this machine, into which `restore` writes the data of each server. */
  readonly restored: string;
  readonly restore: string;
  readonly verify: string | undefined;
}

/** How to restore a cluster of kubeadm. The kubelet stops a static pod when its manifest moves away. */
export const kubeadmSteps = (
  servers: readonly Server[],
  { id, restored, restore, verify }: Commands,
): Step[] => [
  {
    title: 'Stop the control plane. Pods keep running, but the API is down until it starts again:',
    lines: onEach(servers, [
      requirePgrep,
      `mkdir -p ${stopped}`,
      'for pod in kube-apiserver kube-controller-manager kube-scheduler etcd; do',
      `  [ ! -e ${manifests}/$pod.yaml ] || mv ${manifests}/$pod.yaml ${stopped}/`,
      'done',
      awaitEnd,
    ]),
  },
  {
    title: 'Restore the data on this machine:',
    notes: [
      'drill refuses while a member still runs. If a host is switched off, add `--old-cluster-stopped`.',
      'Then go on here, not with what it prints last.',
    ],
    lines: [`mkdir -p -m 700 ${quoted(restored)}`, restore],
  },
  ...servers.map((server) => ({
    title: `Start ${server.host} with the restored data:`,
    lines: start(server, { id, restored }),
  })),
  ...(verify === undefined
    ? []
    : [
        {
          title: 'Compare every key with the backup. After five minutes the API servers compact:',
          lines: [verify],
        },
      ]),
  {
    title: 'When kubectl answers, restart the kubelets of the other nodes:',
    lines: onWorkers('kubelet'),
  },
  {
    title: 'Delete the copy on this machine, because it contains every secret of the cluster:',
    lines: [`rm -r ${quoted(restored)}`],
  },
];

/** A shell cannot parse YAML, so this accepts only the volume that kubeadm writes. */
function checkUsualFolder(folder: string): string[] {
  const path = folder.replaceAll(' ', '');
  const has = (text: string): string => `echo "$pod" | grep -qF -- ${quoted(text)}`;
  return [
    `pod=$(sed 's/#.*//' ${stopped}/etcd.yaml | tr -d ' "' | tr '\\n' ,)`,
    `${has(`--data-dir=${path},`)} || fail 'etcd.yaml names another --data-dir: print the steps with --on'`,
    `! echo "$pod" | grep -qi wal.dir || fail 'etcd keeps its log apart: restore with --member and --wal-dir'`,
    `${has(`mountPath:${path},name:etcd-data,`)} &&`,
    `  ${has(`path:${path},type:DirectoryOrCreate,name:etcd-data,`)} &&`,
    `  ! echo "$pod" | grep -qiE 'subPath|config.file|mountPath:[^,]*/member' ||`,
    `  fail 'etcd.yaml may keep the data elsewhere: print the steps with --on, or restore with --member'`,
  ];
}

/** The data folder may be a disk of its own, so only its content moves. */
function start(
  { name, host, folder, checksum }: Server,
  { id, restored }: Pick<Commands, 'id' | 'restored'>,
): string[] {
  const incoming = `restored-${id}`;
  const ssh = quoted(host);
  // The path passes through two shells.
  const target = quoted(quoted(`${folder}/${incoming}`));
  return [
    `ssh -n ${ssh} sudo mkdir -p ${target} &&`,
    `tar -C ${quoted(`${restored}/${name}`)} -c member | ssh ${ssh} sudo tar -x --no-same-owner -C ${target} &&`,
    ...asRoot(ssh, [
      `cd ${quoted(folder)}`,
      `trap 'rm -rf ${incoming}' EXIT`,
      `fail() { echo "$1" >&2; exit 1; }`,
      `[ -d ${incoming}/member ] || fail 'No restored data has arrived: repeat the second step'`,
      requirePgrep,
      `[ -z "$(${hostEtcd})" ] || fail 'etcd is still running: repeat the first step'`,
      ...(checksum === undefined
        ? checkUsualFolder(folder)
        : [
            `[ "$(${checksumOf(`${stopped}/etcd.yaml`)})" = ${quoted(checksum)} ] || fail 'The paths in etcd.yaml have changed: print the steps again'`,
          ]),
      `! sed 's/#.*//' ${stopped}/etcd.yaml | grep -i force.new.cluster | grep -qvi =false ||`,
      `  fail 'Remove --force-new-cluster from ${stopped}/etcd.yaml, and repeat this step: it drops the other members'`,
      ...refuseMounted(
        'echo "$(pwd -P)/member"',
        'A disk is mounted at or in the folder member: unmount it, also in /etc/fstab, and repeat this step',
      ),
      `chown -R --reference=. ${incoming}`,
      `[ ! -e member ] || mv member member.before-${id}`,
      `mv ${incoming}/member member`,
      `mv ${stopped}/*.yaml ${manifests}/`,
      'systemctl restart kubelet',
    ]),
  ];
}
