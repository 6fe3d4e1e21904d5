import { posix } from 'node:path';
import type { MemberDescription, StaticPod } from '../../cluster/external/describe/description.ts';
import {
  aside,
  findKubelet,
  startStaticPod,
  stopStaticPod,
} from '../../cluster/external/control/static-pod.ts';
import { quoted } from '../../lib/advice.ts';
import { refuse, type Shell } from '../shell.ts';
import { type Command, command, runCommand } from '../step.ts';
import { graceSeconds, type Host, toolWithinMs } from './host.ts';

const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const adminConfig = '/etc/kubernetes/admin.conf';
const ctr = 'ctr -n k8s.io';
/** The PATH of sudo may lack the folder into which containerd is unpacked. */
const withContainerd = 'PATH=$PATH:/usr/local/bin';
const waitSeconds = 180;
const patiently = { withinMs: (waitSeconds + 30) * 1000 };

/** A member in a static pod of kubeadm. With external etcd, its host has no control plane. */
export function kubeadmHost(
  member: MemberDescription,
  pod: StaticPod,
  shell: Shell,
  hasControlPlane: boolean,
): Host {
  const folder = posix.dirname(pod.manifest);
  const etcd = [pod.manifest];
  const others = controlPlane.map((name) => `${folder}/${name}.yaml`);
  const run = (lines: readonly string[], options = patiently): Command =>
    command(shell, [withContainerd, ...lines], options);
  const ownEtcd = etcdWith(`${member.dataFolder}/member/snap/db`);
  return {
    member,
    files: shell,
    checks: [
      run([
        requireProgram('pgrep'),
        `${findKubelet} || ${refuse('The kubelet does not run, so nothing stops or starts its pods. Start it.')}`,
        ...refuseStrays(folder),
        ...(hasControlPlane ? requireAdmin : []),
      ]),
    ],
    stop: run([...hide(etcd), ...awaitEnd(['etcd'], ownEtcd, 'etcd still runs')]),
    // A kubelet remembers crashes, and would wait for up to five minutes. Its restart leaves pods running.
    start: run([
      ...show(etcd),
      `[ -n "$(${ownEtcd})" ] || ! systemctl -q is-active kubelet || systemctl restart kubelet`,
    ]),
    tool: (words) => run(runningTool(words, member, pod), { withinMs: toolWithinMs }),
    ...(hasControlPlane && {
      controlPlane: {
        stop: run([
          ...hide(others),
          ...awaitEnd(controlPlane, hostControlPlane, 'the control plane still runs'),
        ]),
        start: run(show(others)),
        ready: run(awaitApiServer(folder)),
      },
    }),
  };
}

/** Whether the host of this pod has the manifest of an API server, even one that drill has stopped. */
export async function findControlPlane({ manifest }: StaticPod, shell: Shell): Promise<boolean> {
  const listing = await runCommand(command(shell, [`ls -A ${quoted(posix.dirname(manifest))}`]));
  return listing.split('\n').some((file) => file.replace(aside, '') === 'kube-apiserver.yaml');
}

const requireProgram = (program: string): string =>
  `command -v ${program} >/dev/null || ${refuse(`${program} is not installed.`)}`;

/** The kubelet runs every file whose name does not begin with a dot, so a copy keeps a pod running that drill has stopped. */
function refuseStrays(folder: string): string[] {
  const names = controlPlane.join('|');
  // The label or the command of the pod.
  const pattern = `^([^#]*component"?:| *-) *["']?(${names})["',]*[[:space:]]*$`;
  const why =
    'is a manifest of the control plane, which the kubelet runs whatever its name, so drill could not stop it. Move it out of that folder.';
  return [
    `for file in ${quoted(folder)}/*; do`,
    `  case \${file##*/} in ${controlPlane.map((name) => `${name}.yaml`).join(' | ')}) continue ;; esac`,
    `  [ ! -f "$file" ] || ! grep -qE ${quoted(pattern)} "$file" ||`,
    `    { echo "$file" ${quoted(why)} >&2; exit 1; }`,
    'done',
  ];
}

const requireAdmin = [
  requireProgram('kubectl'),
  `[ -e ${adminConfig} ] ||`,
  `  ${refuse(`${adminConfig} is missing, with which drill asks the API server of this host. Copy it from another control plane.`)}`,
];

/** Runs a program in a new container of the image of etcd. */
function runningTool(
  words: readonly string[],
  { dataFolder }: MemberDescription,
  pod: StaticPod,
): string[] {
  const mount = `type=bind,src=${dataFolder},dst=${dataFolder},options=rbind:rw`;
  const inImage = (line: string): string =>
    `${ctr} run --rm "$@" ${imageOf(pod)} "drill-$$-$(date +%s%N)" ${line} </dev/null`;
  return [
    `set --; [ ! -d ${quoted(dataFolder)} ] || set -- --mount ${quoted(mount)}`,
    ...fromImageOrHost(words, inImage),
  ];
}

/** The same programs without a new container, among the files of the running etcd. Only to ask for their versions. */
export const toolOfRunningPod =
  ({ dataFolder }: MemberDescription, shell: Shell): Host['tool'] =>
  (words) =>
    command(shell, [
      withContainerd,
      `pid=$(${etcdWith(`${dataFolder}/member/snap/db`)} | head -n 1)`,
      `[ -n "$pid" ] || ${refuse(`No etcd has its database in ${dataFolder} open.`)}`,
      ...fromImageOrHost(words, (line) => `chroot /proc/$pid/root ${line} </dev/null`),
    ]);

/** Most images of kubeadm lack `etcdutl`, so that may be one of the host. */
function fromImageOrHost(words: readonly string[], inImage: (line: string) => string): string[] {
  const line = words.map(quoted).join(' ');
  const fromEither = [
    `if ${inImage('etcdutl version')} >/dev/null 2>&1; then ${inImage(line)}`,
    `elif command -v etcdutl >/dev/null; then ${line}`,
    `else ${refuse("Neither the image of etcd nor the host has etcdutl. Install the one of the member's release in /usr/local/bin.")}; fi`,
  ];
  return [
    `command -v ctr >/dev/null || ${refuse('drill runs the tools in the image of etcd with `ctr` of containerd, which is not installed. With another runtime, restore with `--member`.')}`,
    ...(words[0] === 'etcdutl' ? fromEither : [inImage(line)]),
  ];
}

const hide = (manifests: readonly string[]): string[] =>
  manifests.map((each) => stopStaticPod(each, 'repair'));

const show = (manifests: readonly string[]): string[] =>
  manifests.map((each) => startStaticPod(each, 'repair'));

/** Prints the id of the etcd that has this database open. The host may run others, such as one for events. */
const etcdWith = (database: string): string =>
  `for pid in $(pgrep -x etcd); do for fd in /proc/$pid/fd/*; do [ ! $fd -ef ${quoted(database)} ] || echo $pid; done; done`;

/** Without an image, drill could not read the manifest, and a script asks it. */
const imageOf = ({ image, manifest }: StaticPod): string =>
  image
    ? quoted(image)
    : `"$(sed -n 's/^[ -]*image: *//p' ${quoted(manifest)} ${quoted(manifest.replace(/[^/]*$/, `${aside}$&`))} 2>/dev/null | tr -d "\\"'")"`;

/** Prints the ids of these processes, except zombies and those that are seen to have another network: pods of applications. */
const ofHost = (pattern: string): string =>
  `for pid in $(pgrep ${pattern}); do ! grep -qs ^State:.Z /proc/$pid/status || continue; net=/proc/$pid/ns/net; [ -e $net ] && [ -e /proc/1/ns/net ] && ! [ $net -ef /proc/1/ns/net ] || echo $pid; done`;

export const hostEtcd = ofHost('-x etcd');
const hostControlPlane = ofHost(`-f '^([^ ]*/)?(${controlPlane.join('|')})( |$)'`);

/**
 * Ends the processes of pods whose manifests are gone. A kubelet that has seen no API server since its start ignores that
 * they are gone, and keeps starting them, so it is restarted. One outside systemd must end the pods itself.
 */
function awaitEnd(components: readonly string[], processes: string, otherwise: string): string[] {
  const filters = components.map((name) => `labels.tier==control-plane,labels.component==${name}`);
  return [
    `processes() { ${processes}; }`,
    'if systemctl -q is-active kubelet; then systemctl restart kubelet; sandboxes=',
    `else sandboxes=$(${ctr} containers ls -q ${filters.join(' ')} 2>/dev/null) || sandboxes=; fi`,
    // One may have just ended.
    'processes | xargs -r kill 2>/dev/null || true',
    `grace=$(($(date +%s) + ${graceSeconds}))`,
    'ended() {',
    '  [ "$(date +%s)" -le $grace ] || processes | xargs -r kill -KILL',
    `  [ -z "$(processes)" ] && ! ${ctr} tasks ls -q | grep -xF "$sandboxes"`,
    '}',
    ...waitUntil('ended', otherwise),
  ];
}

export const waitUntil = (condition: string, otherwise: string): string[] => [
  `end=$(($(date +%s) + ${waitSeconds}))`,
  `until { ${condition}; } >/dev/null 2>&1; do`,
  `  [ "$(date +%s)" -lt $end ] || ${refuse(`After ${waitSeconds} s, ${otherwise}.`)}`,
  '  sleep 0.3',
  'done',
];

/** Asks the API server of this host, not a load balancer. A list at version 0 comes from its memory, the other one from etcd. */
const awaitApiServer = (folder: string): string[] => [
  `setting() { sed -n "s/.*--$1=//p" ${quoted(`${folder}/kube-apiserver.yaml`)} | tr -d "\\"'"; }`,
  `ask() { kubectl --kubeconfig ${adminConfig} --server "https://$(setting advertise-address | sed '/:/s/.*/[&]/'):$(setting secure-port)" --request-timeout 5s get --raw "$1"; }`,
  `uids() { ask "/api/v1/namespaces$1" | grep -o '"uid":"[^"]*"' | sort | grep .; }`,
  ...waitUntil(
    `ask /readyz && stored=$(uids) && [ "$stored" = "$(uids '?resourceVersion=0')" ]`,
    'the API server is not ready. Read its log in /var/log/pods',
  ),
];
