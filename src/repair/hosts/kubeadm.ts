import { posix } from 'node:path';
import type { MemberDescription, StaticPod } from '../../cluster/external/describe/description.ts';
import { aside, findKubelet } from '../../cluster/external/host-service.ts';
import { quoted } from '../../lib/advice.ts';
import { refuse, type Shell } from '../shell.ts';
import { command } from '../step.ts';
import { type Host, toolWithinMs } from './host.ts';

const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const waitSeconds = 180;
const patiently = { withinMs: (waitSeconds + 30) * 1000 };

/** A member in a static pod of kubeadm. The kubelet stops a pod when its manifest gets a name that begins with a dot. */
export function kubeadmHost(member: MemberDescription, pod: StaticPod, shell: Shell): Host {
  const folder = posix.dirname(pod.manifest);
  const etcd = [posix.basename(pod.manifest)];
  const others = controlPlane.map((name) => `${name}.yaml`);
  const rename = (files: readonly string[], from: string, to: string): string[] => [
    `cd ${quoted(folder)}`,
    `for file in ${files.map(quoted).join(' ')}; do [ ! -e "${from}$file" ] || mv "${from}$file" "${to}$file"; done`,
  ];
  const mount = `type=bind,src=${member.dataFolder},dst=${member.dataFolder},options=rbind:rw`;
  return {
    member,
    files: shell,
    checks: [
      command(shell, [
        `for program in pgrep ctr kubectl; do command -v $program >/dev/null || { echo "$program is not installed." >&2; exit 1; }; done`,
        `${findKubelet} || ${refuse('The kubelet does not run, so nothing stops or starts its pods. Start it.')}`,
      ]),
    ],
    stop: command(
      shell,
      [...rename(etcd, '', aside), ...waitUntil(`[ -z "$(${hostEtcd})" ]`, 'etcd still runs')],
      patiently,
    ),
    start: command(shell, rename(etcd, aside, '')),
    tool: (words) =>
      command(
        shell,
        [
          `ctr -n k8s.io run --rm --mount ${quoted(mount)} ${imageOf(pod)} "drill-$$-$(date +%s%N)" ${words.map(quoted).join(' ')} </dev/null`,
        ],
        { withinMs: toolWithinMs },
      ),
    controlPlane: {
      stop: command(
        shell,
        [
          ...rename(others, '', aside),
          ...waitUntil(
            `! pgrep -f '^([^ ]*/)?(${controlPlane.join('|')})( |$)'`,
            'the control plane still runs',
          ),
        ],
        patiently,
      ),
      start: command(shell, rename(others, aside, '')),
      ready: command(shell, awaitApiServer(folder), patiently),
    },
  };
}

/** Without an image, drill could not read the manifest, and a script asks it. */
const imageOf = ({ image, manifest }: StaticPod): string =>
  image
    ? quoted(image)
    : `"$(sed -n 's/^[ -]*image: *//p' ${quoted(manifest)} ${quoted(manifest.replace(/[^/]*$/, `${aside}$&`))} 2>/dev/null | tr -d "\\"'")"`;

/** Prints the ids of the etcd processes, except zombies and those that are seen to have another network: pods of applications. */
export const hostEtcd = `for pid in $(pgrep -x etcd); do ! grep -qs ^State:.Z /proc/$pid/status || continue; net=/proc/$pid/ns/net; [ -e $net ] && [ -e /proc/1/ns/net ] && ! [ $net -ef /proc/1/ns/net ] || echo $pid; done`;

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
  `ask() { kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$(setting advertise-address | sed '/:/s/.*/[&]/'):$(setting secure-port)" --request-timeout 5s get --raw "$1"; }`,
  `uids() { ask "/api/v1/namespaces$1" | grep -o '"uid":"[^"]*"' | sort | grep .; }`,
  ...waitUntil(
    `ask /readyz && stored=$(uids) && [ "$stored" = "$(uids '?resourceVersion=0')" ]`,
    'the API server is not ready. Read its log in /var/log/pods',
  ),
];
