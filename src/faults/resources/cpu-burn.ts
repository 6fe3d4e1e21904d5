import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { integer } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { cgroupOf, verifySameContainer } from '../cgroup.ts';
import { defineFault, shellPhases } from '../define-fault.ts';

/** Runs busy processes in the cgroup of a member, where they compete with etcd for CPU and quota. */
export const cpuBurn = defineFault({
  name: 'cpu-burn',
  summary: 'Run busy processes that compete with a member for CPU.',
  undo: 'leased',
  needs: "write access to the host's cgroups",
  traits: ['slows'],
  on: 'member',
  parameters: { burners: integer({ min: 1, max: 64 }, 4, 'number of busy processes') },
  create: (member, { burners }) => ({
    title: `Burn the CPU of ${member.name} with ${burners} processes`,
    effect: `${member.name} shared its CPUs with ${burners} busy ${burners === 1 ? 'process' : 'processes'}`,
    loadsHost: true,
    prepare: (id) => prepare(id, member, burners),
  }),
});

/** 100 ms of CPU time; a process that has only started uses far less. */
const leastTicks = 10;
/** By the clock: on a busy machine each check takes longer. */
const joinWithinS = 5;

async function prepare(id: string, member: Member, burners: number): Promise<PreparedFault> {
  const { name } = member;
  const { target, folder, containerId } = await cgroupOf(member, 'cpu');
  const { session } = target;
  const pids = `/run/drill/${id}.pids`;
  // Each burner writes its PID before it joins the cgroup, so that the undo finds all of them.
  const inject = `for burner in $(seq ${burners}); do
  sh -c 'echo $$ >>${pids} && echo $$ >${folder}/cgroup.procs && while :; do :; done' >/dev/null 2>&1 </dev/null &
done
read -r begun idle </proc/uptime
until [ "$(grep -cxFf ${pids} ${folder}/cgroup.procs 2>/dev/null)" = ${burners} ]; do
  read -r now idle </proc/uptime
  [ $((\${now%.*} - \${begun%.*})) -lt ${joinWithinS} ] || { echo "not all ${burners} burners could join ${folder}" >&2; exit 1; }
  sleep 0.02
done`;
  const undo = `[ -e ${pids} ] || exit 0
burning() { while read -r pid; do grep -q ${pids} /proc/$pid/cmdline 2>/dev/null && echo $pid; done <${pids}; }
for try in 1 2 3 4 5 6 7 8 9; do
  left=$(burning); [ "$left" ] || break
  kill -KILL $left; sleep 0.1
done
rmdir ${folder} 2>/dev/null # succeeds only if etcd has left it, and the burners kept Docker from removing it
[ -z "$left" ] && rm -f ${pids}`;

  /** CPU time, in ticks of 10 ms, of each burner in the cgroup. */
  const readTicks = async (): Promise<number[]> => {
    const stats = await session.must(
      `while read -r pid; do grep -qx $pid ${folder}/cgroup.procs && cut -d' ' -f14 /proc/$pid/stat; done <${pids} 2>/dev/null; true`,
    );
    return stats.split('\n').filter(Boolean).map(Number);
  };
  const verifyBurning = async (atLeastTicks: number): Promise<number> => {
    const ticks = await readTicks();
    const busy = ticks.filter((each) => each >= atLeastTicks).length;
    if (busy !== burners)
      throw new FaultNotVerified(`${busy} of ${burners} burners are busy in the cgroup of ${name}`);
    return ticks.reduce((sum, each) => sum + each, 0) * 10;
  };
  return {
    ...shellPhases({ target, inject, undo }),
    async verify() {
      const usedMs = await retryWithin(10_000, () => verifyBurning(leastTicks));
      return [`${burners} burners used ${usedMs} ms of CPU time in the cgroup of ${name}`];
    },
    verifyActive: () => Promise.all([verifyBurning(0), verifySameContainer(member, containerId)]),
    async verifyHealed() {
      const left = (await session.run(`pgrep -f ${pids}`)).stdout.trim();
      if (left !== '') throw new Error(`burners of ${name} are still running: ${left}`);
      return [`all burners in the cgroup of ${name} have ended`];
    },
  };
}
