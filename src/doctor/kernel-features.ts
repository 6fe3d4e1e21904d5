import type { OneShot } from '../docker/run-once.ts';
import { type DoctorLine, type ProbeContext, tryScript } from './doctor-line.ts';

/** What the kernel of the Docker host must support for a family of faults. */
export interface KernelFeature {
  readonly subject: string;
  /** Tries the feature in a container; prints what the feature is. */
  readonly script: string;
  readonly hostConfig: NonNullable<OneShot['hostConfig']>;
  readonly affects: string;
  readonly remedy: string;
  /** It needs rights on the Docker host, which a rootless engine does not have. */
  readonly hostRights?: true;
  /** Whether `drill run partition` needs it. */
  readonly blocks?: true;
}

const netAdmin = { CapAdd: ['NET_ADMIN'] };

export const kernelFeatures = [
  {
    subject: 'iptables',
    script:
      'iptables -w -N DRILL_PROBE; iptables -w -A DRILL_PROBE -p tcp --dport 2380 -j DROP; iptables -V',
    hostConfig: netAdmin,
    affects: 'partition',
    remedy: 'load nf_tables on the Docker host, and allow NET_ADMIN in containers',
    blocks: true,
  },
  {
    subject: 'connection reset',
    // `ss -K` exits 0 even if it reset nothing, but prints what it reset.
    script: `perl -MIO::Socket::INET -e '
  my $server = IO::Socket::INET->new(Listen => 1, LocalAddr => "127.0.0.1", LocalPort => 2380) or die $@;
  my $client = IO::Socket::INET->new(PeerAddr => "127.0.0.1", PeerPort => 2380) or die $@;
  exit(system("ss", "-KHtn", "dport = 2380") >> 8);
' | grep -q ^ESTAB || { echo 'the kernel lacks CONFIG_INET_DIAG_DESTROY'; exit 1; }; echo supported`,
    hostConfig: netAdmin,
    affects: 'drills that cut links, and the fault `reset`',
    remedy: 'run `partition` with `--set heal=natural`, or use a kernel that has it',
    blocks: true,
  },
  {
    subject: 'netem',
    script: 'tc qdisc add dev lo root netem delay 1ms; echo supported',
    hostConfig: netAdmin,
    affects: '`duplicate`, `reorder`, `corrupt`, and `delay` with a Pareto distribution',
    remedy: 'run `modprobe sch_netem` on the Docker host',
  },
  {
    subject: 'loop devices',
    script:
      'truncate -s 1M /tmp/probe; device=$(losetup -f --show /tmp/probe); losetup -d "$device"; echo supported',
    hostConfig: {
      CapAdd: ['SYS_ADMIN'],
      Binds: ['/dev:/dev'],
      DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
    },
    affects: 'drills that give members their own disks',
    remedy: 'run `modprobe loop` on the Docker host',
    hostRights: true,
  },
  {
    subject: 'XFS',
    script: `truncate -s 300M /tmp/probe && mkfs.xfs -q /tmp/probe && mkdir -p /tmp/at &&
mount -t xfs -o loop /tmp/probe /tmp/at && umount /tmp/at && echo supported`,
    hostConfig: {
      CapAdd: ['SYS_ADMIN'],
      Binds: ['/dev:/dev'],
      DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
      SecurityOpt: ['apparmor=unconfined'],
    },
    affects: '`power-loss` and `--power-cuts`',
    remedy: 'run `modprobe xfs` on the Docker host',
    hostRights: true,
  },
  {
    subject: 'device-mapper',
    script:
      'grep -qw device-mapper /proc/misc || { echo "not listed in /proc/misc"; exit 1; }; echo supported',
    hostConfig: {},
    affects: 'drills that delay or fail disk requests',
    remedy: 'run `modprobe dm-mod` on the Docker host',
    hostRights: true,
  },
] as const satisfies readonly KernelFeature[];

export async function probeFeature(
  { script, hostConfig, subject, hostRights, ...missing }: KernelFeature,
  context: ProbeContext,
): Promise<DoctorLine> {
  if (hostRights && context.engine.unprivileged)
    return {
      ...missing,
      blocks: false,
      state: 'missing',
      subject,
      detail: 'the engine is rootless or maps users',
      remedy: 'use an engine that runs as root, without `userns-remap`',
    };
  const { ok, output } = await tryScript(context, script, hostConfig);
  if (ok) return { state: 'ok', subject, detail: output };
  return { blocks: false, ...missing, state: 'missing', subject, detail: output };
}
