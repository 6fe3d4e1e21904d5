import {
  FaultNotVerified,
  StateNotRestored,
  type PreparedFault,
  type FaultTarget,
} from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { nameList } from '../../lib/listed.ts';
import { choice } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { cgroupOf } from '../cgroup.ts';
import { defineFault, happenedTo, shellPhases } from '../define-fault.ts';
import { readProcess } from './etcd-process.ts';
import { requireRunning } from './require-running.ts';
import { answersClients, verifyUnlessCrashed } from './restart-recovery.ts';

/**
 * Freezes every thread of etcd while the kernel keeps acknowledging its packets, so that connections
 * stay open: like a long garbage collection or a suspended virtual machine.
 */
export const pause = defineFault({
  name: 'pause',
  summary: 'Freeze the etcd process of members; their connections stay open.',
  undo: 'leased',
  needs: "only Docker; write access to the host's cgroups for means=freezer",
  external: ['name', 'pkill'],
  traits: ['freezes'],
  on: 'members',
  parameters: {
    means: choice(['signal', 'freezer'], 'signal', 'freeze by SIGSTOP, or by the cgroup freezer'),
  },
  create: (members, { means }) => ({
    title: `Pause ${nameList(members)} (${means})`,
    effect: happenedTo(members, 'paused'),
    down: members.map(({ name }) => name),
    ...(means === 'freezer' && { external: ['cgroup'] }),
    async prepare() {
      requireRunning(...members);
      return prepare(await Promise.all(members.map(means === 'signal' ? bySignal : byFreezer)));
    },
  }),
});

function prepare(methods: readonly PauseMethod[]): PreparedFault {
  const members = methods.map(({ member }) => member);
  const sessions = members.map(({ name, session }) => ({ name, session }));
  const phases = shellPhases(
    ...methods.map(({ target, pause: inject, resume: undo }) => ({ target, inject, undo })),
  );
  return {
    ...phases,
    async inject() {
      await phases.inject();
      for (const member of members) member.record('paused');
    },
    verify: () =>
      Promise.all(methods.map((method) => retryWithin(2000, () => verifySilent(method)))),
    verifyActive: () => Promise.all(methods.map(verifyPaused)),
    async heal() {
      // It answers clients before the shell answers drill.
      for (const member of members) if (member.state === 'paused') member.record('running');
      await phases.heal();
    },
    async verifyHealed() {
      for (const { member, isPaused } of methods)
        if (await isPaused()) throw new Error(`${member.name} is still paused`);
      // The scenario may have ended a member that hung, as a watchdog does.
      const left = members.filter(({ state }) => state !== 'killed' && state !== 'stopped');
      return verifyUnlessCrashed(left).catch(async (error: unknown) => {
        for (const { name, session } of sessions)
          if (await session.isVoid?.())
            throw new StateNotRestored(`the container of ${name} has stopped meanwhile`);
        throw error;
      });
    },
  };
}

async function verifySilent(method: PauseMethod): Promise<string> {
  const { member, evidence } = method;
  await verifyPaused(method);
  if (await answersClients(member, 500)) throw new FaultNotVerified(`${member.name} still answers`);
  return `${evidence}, and ${member.name} answers no request`;
}

async function verifyPaused({ member, isPaused }: PauseMethod): Promise<void> {
  if (member.state !== 'removed' && !(await isPaused()))
    throw new FaultNotVerified(`${member.name} is not paused`);
}

/** One way to freeze a member's process. */
interface PauseMethod {
  readonly member: Member;
  /** Where the scripts run. */
  readonly target: FaultTarget;
  readonly pause: string;
  /** Idempotent, and successful if the process is gone. */
  readonly resume: string;
  isPaused(): Promise<boolean>;
  readonly evidence: string;
}

/** The member's shell shares etcd's process namespace and user, so its signals reach etcd. */
async function bySignal(member: Member): Promise<PauseMethod> {
  // The kernel ignores SIGSTOP for the first process of a namespace.
  if ((await readProcess(member)).pid === 1) return byFreezer(member);
  const { processName = 'etcd' } = member;
  return {
    member,
    target: member,
    pause: `pkill -STOP -x ${processName}`,
    resume: `pkill -CONT -x ${processName} || [ $? -eq 1 ]`,
    isPaused: async () => (await readProcess(member)).state === 'stopped',
    evidence: `the kernel lists etcd of ${member.name} as stopped`,
  };
}

async function byFreezer(member: Member): Promise<PauseMethod> {
  const { target, version, folder } = await cgroupOf(member, 'freezer');
  const file = `${folder}/${version === 1 ? 'freezer.state' : 'cgroup.freeze'}`;
  const [frozen, thawed] = version === 1 ? ['FROZEN', 'THAWED'] : ['1', '0'];
  const isFrozen =
    version === 1 ? `grep -qx FROZEN ${file}` : `grep -qx 'frozen 1' ${folder}/cgroup.events`;
  return {
    member,
    target,
    pause: `echo ${frozen} >${file}`,
    resume: `[ ! -e ${file} ] || echo ${thawed} >${file}`,
    isPaused: async () => (await target.session.run(isFrozen)).code === 0,
    evidence: `the cgroup of ${member.name} is frozen`,
  };
}
