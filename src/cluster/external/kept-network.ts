import type Docker from 'dockerode';

type Inspected = Docker.ContainerInspectInfo;

export const borrowsNetwork = ({ HostConfig }: Inspected): boolean =>
  HostConfig.NetworkMode?.startsWith('container:') === true;

/** Whether a network outlived a restart: it belongs to another container, or Podman 4 has used it again. */
export function keptNetwork(before: Inspected, now: Inspected): boolean {
  const key = now.NetworkSettings.SandboxKey;
  const isReused = Boolean(key) && key === before.NetworkSettings.SandboxKey;
  return borrowsNetwork(now) || (isReused && now.HostConfig.NetworkMode !== 'host');
}

/** Ends all faults in such a network. Their undos ended with the sidecar, which shares the processes of the member. */
export const clearNetwork = String.raw`set -e
for table in filter raw; do
  rules=$(iptables-save -t $table || true)
  case $rules in *DRILL_*) echo "$rules" | grep -v DRILL_ | iptables-restore -w 5 ;; esac
done
for device in $(tc qdisc show | sed -n 's/^qdisc htb d411: dev \(\S*\) root .*/\1/p'); do tc qdisc del dev $device root; done`;
