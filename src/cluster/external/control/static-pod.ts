// The shell commands with which faults and repairs stop and start a static pod.
import { posix } from 'node:path';
import { quoted } from '../../../lib/advice.ts';
import type { Stopper } from './stopper.ts';

/** The kubelet ignores files that start with a dot, so it stops the pod when its manifest gets such a name. */
export const aside = '.stopped-by-drill.';

/** An empty file beside a manifest that only a repair may bring back. */
const held = '.held-by-drill-repair.';

/** For a repair, the pod may be stopped already, or missing. */
export function stopStaticPod(manifest: string, by: Stopper): string {
  const [own, hidden, mark] = ['', aside, held].map((prefix) => beside(manifest, prefix));
  // A mark beside a manifest in use is left from a repair that somebody ended by hand.
  if (by === 'fault') return `[ -e ${own} ] && rm -f ${mark}; mv ${own} ${hidden}`;
  return `if [ -e ${own} ] || [ -e ${hidden} ]; then : >${mark}; fi
[ ! -e ${own} ] || mv ${own} ${hidden}`;
}

export function startStaticPod(manifest: string, by: Stopper): string {
  const start = bringBack(beside(manifest, aside));
  return by === 'fault' ? start : `rm -f ${beside(manifest, held)}\n${start}`;
}

const beside = (manifest: string, prefix: string): string =>
  quoted(posix.join(posix.dirname(manifest), prefix + posix.basename(manifest)));

/** Gives manifests their names back, unless somebody has written new ones. Takes a pattern of the shell. */
const bringBack = (hidden: string): string => `for aside in ${hidden}; do
  folder=\${aside%/*} file=\${aside##*/${aside}}
  [ ! -e "$folder/${held}$file" ] || continue
  if [ -e "$folder/$file" ]; then rm -f "$aside"; elif [ -e "$aside" ]; then mv "$aside" "$folder/$file"; fi
done`;

/** Succeeds if a kubelet runs: by itself, behind a shell, or inside k3s or MicroK8s. */
export const findKubelet = `pgrep -f '^(([^ ]*/)?(ba|da)?sh )?([^ ]*/)?(kubel(et|ite)(-v?[0-9][^ /]*)?|k3s[- ](server|agent))( |$)' >/dev/null`;

/** Shell function that prints where the kubelets of a host look for static pods. */
export const podFolders = `pod_folders() {
  echo /etc/kubernetes/manifests
  echo /var/lib/rancher/rke2/agent/pod-manifests
  for kubelet in $(pgrep -x kubelet); do
    words=$(tr '\\0' ' ' </proc/$kubelet/cmdline)
    echo "$words" | sed -n 's/.*--pod-manifest-path[= ]\\([^ ]*\\).*/\\1/p'
    for kind in config config-dir; do
      config=$(echo "$words" | sed -n "s/.*--$kind[= ]\\([^ ]*\\).*/\\1/p")
      [ -z "$config" ] || find "$config" -type f -exec sed -n 's/^staticPodPath: *//p' {} + | tr -d "\\"'"
    done
  done
}`;

/** Starts the static pods that a fault stopped before the host was restarted, which ends the lease. */
export const startLeftPods = `${podFolders}
pod_folders | sort -u | while read -r manifests; do
${bringBack(`"$manifests"/${aside}*`)}
done`;
