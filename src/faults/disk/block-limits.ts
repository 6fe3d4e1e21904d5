import { findCgroup } from '../cgroup.ts';

/** Limits of one cgroup on one device; 0 means no limit. */
export interface BlockLimits {
  readonly bytesPerSecond: number;
  readonly iops: number;
}

/**
 * Shell script that sets `$cg`, the container's cgroup, and defines `limits`, which prints the limits on
 * the device, and `limit <bytes/s> <requests/s>`, which sets them for reads and for writes. Exits with 3 if
 * the cgroup is gone, and with 4 if the kernel does not support such limits.
 *
 * cgroup version 1 has one file per limit, version 2 one for all.
 */
export const blockLimits = (device: string, containerId: string): string => `
dev=$(cat /sys/class/block/$(basename ${device})/dev) || exit 5
${findCgroup('blkio', containerId)}
[ -n "$cg" ] || exit 3
v1=$cg/blkio.throttle
[ -e $v1.write_iops_device ] || [ -e $cg/io.max ] || exit 4
limits() { (cd "$cg" && grep -H "^$dev " blkio.throttle.*_device io.max 2>/dev/null) | sort; }
limit() {
  if [ -e $cg/io.max ]; then
    bps=\${1#0} iops=\${2#0}
    echo "$dev rbps=\${bps:-max} wbps=\${bps:-max} riops=\${iops:-max} wiops=\${iops:-max}" >$cg/io.max && return
    [ "$1" != 1 ] && [ "$2" != 1 ] || echo 'this kernel refuses a limit of 1: use 2 or more' >&2
    return 1
  fi
  for way in read write; do
    echo "$dev $1" >\${v1}.\${way}_bps_device && echo "$dev $2" >\${v1}.\${way}_iops_device || return 1
  done
}`;
