import { FaultNotVerified, type PreparedFault, StateNotRestored } from '../../cluster/fault.ts';
import type { EtcdEnding, Member } from '../../cluster/member.ts';
import { messageOf } from '../../lib/errors.ts';
import { retryWithin } from '../../lib/wait.ts';
import { setTimeout as pause } from 'node:timers/promises';
import { type Cgroup, cgroupOf } from '../cgroup.ts';
import { defineFault, shellPhases } from '../define-fault.ts';
import { refuseStalled } from '../disk/disk-conflicts.ts';
import { readProcess } from '../process/etcd-process.ts';
import { verifyRecovered } from '../process/restart-recovery.ts';

/** Lowers a member's memory limit until the kernel kills etcd (OOM). */
export const memoryLimit = defineFault({
  name: 'memory-limit',
  summary: 'Lower the memory limit of a member until the kernel kills it (OOM).',
  undo: 'repaired',
  needs: "write access to the host's cgroups",
  traits: ['may-end-etcd', 'kills', 'slows'],
  on: 'member',
  parameters: {},
  create: (member) => ({
    title: `Lower the memory limit of ${member.name} until the kernel kills it`,
    effect: `${member.name} ran out of memory, was killed by the kernel and stayed down`,
    down: [member.name],
    prepare: (id) => prepare(id, member),
  }),
});

const killedWithinMs = 10_000;
/** Docker reports the end of a process and its reason separately. */
const explainedWithinMs = 5000;
/** 128 and the number of SIGKILL. */
const killedCode = 137;

async function prepare(id: string, member: Member): Promise<PreparedFault> {
  await refuseStalled(member);
  const cgroup = await cgroupOf(member, 'memory');
  const { target, version, folder } = cgroup;
  const { session } = target;
  const { name } = member;
  const ballast = `/tmp/${id}`;
  // Version 2 kills as soon as the limit is below what is in use; version 1 refuses such a limit.
  const squeeze = version === 1 ? squeezeV1(folder, ballast) : `echo 1M >${folder}/memory.max`;
  const readLimit = async (): Promise<string> => {
    const now = await cgroupOf(member, 'memory');
    return (await session.must(`cat ${limitFile(now)}`)).trim();
  };
  const before = await readLimit();
  // The counter of the host, because that of the cgroup is removed with the container.
  const countKills = async (): Promise<number> =>
    Number(await session.must("sed -n 's/^oom_kill //p' /proc/vmstat"));
  const killsBefore = await countKills();
  const file = limitFile(cgroup);
  const phases = shellPhases({
    target,
    inject: squeeze,
    // The cgroup is gone if the kernel killed etcd; otherwise its limit must be restored.
    undo: `rm -f ${ballast}; [ ! -e ${file} ] || echo ${before} >${file} || [ ! -e ${file} ]`,
  });
  return {
    ...phases,
    async inject() {
      // The kernel may kill this command together with etcd.
      await session.run(squeeze, killedWithinMs);
      await session.must(`rm -f ${ballast}`);
    },
    async verify() {
      await retryWithin(killedWithinMs, async () => {
        if (member.state !== 'exited')
          throw new FaultNotVerified(`the kernel did not kill ${name}`);
      });
      const { exitCode, outOfMemory } = await ending(member);
      // A busy Docker Engine sometimes loses the event.
      if (outOfMemory || (exitCode === killedCode && (await countKills()) > killsBefore))
        return [`the kernel killed ${name}: out of memory (exit code ${exitCode})`];
      throw new FaultNotVerified(
        `${name} exited with code ${exitCode}, but neither Docker nor the kernel reports that it ran out of memory`,
      );
    },
    async verifyActive() {
      const { state } = await readProcess(member);
      if (state !== 'gone') throw new FaultNotVerified(`etcd runs again on ${name}`);
    },
    async heal() {
      if (member.state === 'running') await member.kill();
      // A cgroup that is still in use outlives etcd, and the next process would start below its limit.
      await phases.heal();
      await member.start();
    },
    async verifyHealed() {
      // Unless the kernel has killed it again, the limit is gone.
      const evidence = await verifyRecovered([member]).catch(async (error: unknown) => {
        const hasCrashed = member.state === 'exited' && !(await ending(member)).outOfMemory;
        throw hasCrashed ? new StateNotRestored(messageOf(error)) : error;
      });
      const now = await readLimit();
      if (now !== before)
        throw new Error(`the memory limit of ${name} is ${now}, but was ${before} before`);
      return [...evidence, `the memory limit of ${name} is ${now}, as before`];
    },
    commands: {
      ...phases.commands,
      heal: [...phases.commands.heal, `docker start ${member.etcdContainer}`],
    },
  };
}

/** Waits for the reason if etcd was killed. */
async function ending(member: Member): Promise<EtcdEnding> {
  const sinceMs = performance.now();
  for (;;) {
    const end = await member.ending();
    const isExplained = end.outOfMemory || end.exitCode !== killedCode;
    if (isExplained || performance.now() - sinceMs > explainedWithinMs) return end;
    await pause(100);
  }
}

const limitFile = ({ version, folder }: Cgroup): string =>
  `${folder}/${version === 1 ? 'memory.limit_in_bytes' : 'memory.max'}`;

/**
 * Lowers the limit to what is in use, then fills the cgroup with a file in memory: its pages cannot be
 * freed, so the kernel kills the largest process, which is etcd.
 */
const squeezeV1 = (folder: string, ballast: string): string => `
limit=$(cat ${folder}/memory.usage_in_bytes)
while [ "$limit" -gt 1000000 ] && echo "$limit" >${folder}/memory.limit_in_bytes 2>/dev/null; do limit=$((limit - 262144)); done
sh -c 'echo $$ >${folder}/cgroup.procs && exec dd if=/dev/zero of=${ballast} bs=64k count=1024 2>/dev/null'
true`;
