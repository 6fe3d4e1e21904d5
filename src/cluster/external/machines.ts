import { connectEngine } from '../../docker/connect-engine.ts';
import { isAfterStart } from '../../diagnosis/edited.ts';
import type { CpuPeriods, FindMachine, Machine } from '../../diagnosis/machine.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { findData } from './container-data.ts';
import { type EtcdInvocation, namesIn, settingOf } from '../../etcd/settings.ts';
import { remarksOn } from './data-files.ts';
import { inspectMember } from './find-containers.ts';
import { pidOf } from './describe-host.ts';
import { editedIdentity, readHostEtcd } from './host-etcd.ts';
import { metricsOnHost } from './host-metrics.ts';
import type { HostEtcd } from './host-process.ts';
import { isK3s } from './host-service.ts';
import { urlFlags } from '../../diagnosis/read-command-line.ts';
import { machineName, type MemberLocation } from './identify-members.ts';
import { machineOfPod } from './pods/pod-machine.ts';
import { readEtcdPod } from './pods/read-pod.ts';
import { readRancher } from './rancher.ts';
import { invocationOf, readInvocation, unlessBroken } from './read-invocation.ts';
import { readStartFiles } from './read-process.ts';
import { openHostShell } from './ssh.ts';

/** Settings that rules read. No others are kept: they may contain secrets. */
const read = [
  'auth-token',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'client-cert-auth',
  'client-cert-file',
  'client-crl-file',
  'discovery',
  'discovery-srv',
  'election-timeout',
  'raft-read-timeout',
  'enable-grpc-gateway',
  'enable-v2',
  'experimental-enable-v2v3',
  'experimental-warning-apply-duration',
  'feature-gates',
  'force-new-cluster',
  'heartbeat-interval',
  'initial-cluster',
  'initial-cluster-state',
  'max-request-bytes',
  'peer-cert-allowed-cn',
  'peer-client-cert-auth',
  'peer-crl-file',
  'quota-backend-bytes',
  'unsafe-no-fsync',
  'v2-deprecation',
  'warning-apply-duration',
  ...urlFlags,
];

export const settingsOf = (invocation: EtcdInvocation): Record<string, string> =>
  Object.fromEntries(
    read.flatMap((name) => {
      const value = settingOf(invocation, name);
      return value === undefined ? [] : [[name, value]];
    }),
  );

/** What rules may know about how etcd was started. */
export function factsOf(invocation: EtcdInvocation) {
  const { file, fileChangedAtMs } = invocation;
  return {
    settings: settingsOf(invocation),
    flags: namesIn(invocation),
    ...(fileChangedAtMs && { fileChangedAtMs }),
    ...(file && {
      keyTypes: Object.fromEntries(Object.entries(file).map(([key, value]) => [key, typeof value])),
    }),
  };
}

/** A machine, and all settings of its etcd. Only some of them are among its facts. */
export interface OpenMachine extends Machine {
  readonly invocation: EtcdInvocation;
}

/** Finds the machines of the members of a cluster file by their addresses. */
export function machinesIn(
  places: readonly MemberLocation[],
  onSettings?: (memberId: string, invocation: EtcdInvocation) => void,
): FindMachine {
  return async (address, info) => {
    const place = places.find(({ target }) => target.address === address);
    const isNamed = places.some(machineName);
    const found = place && (await machineOf(place, info));
    if (found === undefined) return isNamed ? 'unread' : undefined;
    const { invocation, ...machine } = found;
    // That it would lose its data matters more than settings that may be incomplete.
    if (place?.pod && invocation.isGuess && !machine.lost) return 'scripted';
    onSettings?.(info.id, invocation);
    return machine;
  };
}

/** Undefined if only the endpoint of the member is known, or if its settings cannot be read. */
export async function machineOf(
  { host, container, pod, target }: MemberLocation,
  info: MemberInfo,
): Promise<OpenMachine | undefined> {
  if (pod !== undefined) {
    const etcd = await readEtcdPod(pod);
    return { invocation: etcd.invocation, ...factsOf(etcd.invocation), ...machineOfPod(etcd) };
  }
  if (host !== undefined) return onHost(host, info, target);
  if (container === undefined) return undefined;
  const engine = await connectEngine({ env: process.env });
  const inspected = await inspectMember(engine, container);
  const invocation = await readInvocation(engine, inspected).catch(unlessBroken);
  if (invocation === undefined || invocation.isGuess) return undefined;
  const differences = differencesFrom(info, invocation);
  const startedAtMs = Date.parse(inspected.State.StartedAt);
  const isEdited = isAfterStart(invocation.fileChangedAtMs, startedAtMs);
  if (differences.length > 1)
    throw new DrillError(
      isEdited
        ? editedIdentity(info.name, container)
        : `The container ${container} does not run ${info.name}: it has ${listed(differences)}. Correct the cluster file, or write it again with \`drill attach --save\`.`,
    );
  // A member without a leader cannot publish a new address. An edited file only shows the next start.
  if (differences.length > 0 && !isEdited) return undefined;
  const scripts = await readStartFiles(
    engine.docker.getContainer(container),
    invocationOf(inspected).command,
  );
  const data = await findData(engine, inspected, invocation, [{ container }], target);
  return {
    ...(scripts?.changedAtMs && { unitChangedAtMs: scripts.changedAtMs }),
    hasOwnNetwork: inspected.HostConfig.NetworkMode !== 'host',
    startedAtMs,
    invocation,
    ...factsOf(invocation),
    ...data,
    async readCpu() {
      const stats = await engine.docker
        .getContainer(container)
        .stats({ stream: false, 'one-shot': true });
      const { cpu_usage: used, throttling_data: limit } = stats.cpu_stats;
      // Docker returns zeros if it cannot read the statistics.
      if (used.total_usage === 0) return undefined;
      return { periods: limit.periods, throttled: limit.throttled_periods };
    },
    [Symbol.asyncDispose]: async () => undefined,
  };
}

/** The name and addresses that a member would have published if it ran with these settings, but has not. */
export function differencesFrom(
  { name, clientUrls }: Pick<MemberInfo, 'name' | 'clientUrls'>,
  invocation: EtcdInvocation,
): string[] {
  if (!name) return [];
  return Object.entries({ name: [name], 'advertise-client-urls': clientUrls }).flatMap(
    ([key, published]) => {
      const value = settingOf(invocation, key);
      // Only a shell knows some variables, and etcd replaces its default address.
      if (!value || /[$`]|^http:..localhost:2379$/.test(value)) return [];
      const own = key === 'name' ? [value] : value.split(',');
      return own.some((each) => published.includes(each)) ? [] : `\`--${key} ${value}\``;
    },
  );
}

async function onHost(
  host: string,
  info: MemberInfo,
  target: MemberLocation['target'],
): Promise<OpenMachine> {
  const session = await openHostShell(host);
  try {
    const etcd = await readHostEtcd(session, host, info, target);
    const { lost, startedAtMs, changes } = etcd;
    return {
      host,
      // k3s adapts the settings to each release of its etcd.
      invocation: { ...etcd.invocation, ...(isK3s(etcd) && { isGuess: true }) },
      ...factsOf(etcd.invocation),
      ...(startedAtMs && { startedAtMs }),
      ...(changes?.isEdited && { nextStart: 'other' }),
      // In a shell command that has not changed, the flag has a condition.
      ...(changes?.isEdited && changes.forcedBy === 'unit' && { isForcedNext: true }),
      ...(lost !== undefined && { lost }),
      ...remarksOn(etcd.files),
      ...(await joiningOf(etcd, info, (script) => session.must(script))),
      // The flags of k3s are not for its etcd, whose file it writes after its own start.
      ...(isK3s(etcd) && { flags: [], fileChangedAtMs: 0 }),
      askMetrics: metricsOnHost(session, etcd.invocation),
      readCpu: async () => periodsIn((await session.run(cpuStatOf(pidOf(etcd)))).stdout),
      [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
    };
  } catch (error) {
    await session[Symbol.asyncDispose]();
    throw error;
  }
}

/** k3s and RKE2 write `initial-cluster` themselves, so only their own settings tell what they would do without data. */
async function joiningOf(
  etcd: HostEtcd,
  { name }: MemberInfo,
  run: (script: string) => Promise<string>,
): Promise<Pick<Machine, 'joins'>> {
  // k0s joins with a token, and passes that flag only once.
  if (etcd.invocation.command[0]?.endsWith('/k0s/bin/etcd')) return { joins: 'unknown' };
  if (!settingOf(etcd.invocation, 'data-dir')?.endsWith('/server/db/etcd')) return {};
  const server = await readRancher(isK3s(etcd) ? 'k3s' : 'rke2', run);
  if (server.doubt !== undefined || server.name !== name) return { joins: 'unknown' };
  return { joins: server.joins ? 'yes' : 'no' };
}

/** Of control groups of either version. */
const cpuStatOf = (pid: string): string => `pid=$(${pid})
one=$(sed -n 's/^[0-9]*:\\([^:]*,\\)\\?cpu\\(,[^:]*\\)\\?://p' /proc/$pid/cgroup)
two=$(sed -n 's/^0:://p' /proc/$pid/cgroup)
cat "/sys/fs/cgroup/cpu$one/cpu.stat" 2>/dev/null || cat "/sys/fs/cgroup$two/cpu.stat"`;

/** Undefined without a limit: then the kernel counts none. */
function periodsIn(text: string): CpuPeriods | undefined {
  const [, periods] = /^nr_periods (\d+)$/m.exec(text) ?? [];
  const [, throttled] = /^nr_throttled (\d+)$/m.exec(text) ?? [];
  return periods === undefined
    ? undefined
    : { periods: Number(periods), throttled: Number(throttled) };
}
