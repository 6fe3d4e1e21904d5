import { FaultNotVerified, StateNotRestored } from '../../cluster/fault.ts';
import type { HealableFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { quorum } from '../../facts/quorum.ts';
import { retryWithin } from '../../lib/wait.ts';
import { byHand } from '../define-fault.ts';
import { refuseStalled } from '../disk/disk-conflicts.ts';
import { readProcess } from './etcd-process.ts';
import { requireRunning } from './require-running.ts';
import { answersClients, verifyUnlessCrashed } from './restart-recovery.ts';

interface Action {
  run(member: Member): Promise<void>;
  /** The same for people. */
  byHand(member: Member): string;
}

/** The command that does this to a member. */
export const byHandWith =
  (verb: 'start' | 'stop' | 'kill') =>
  (member: Member): string => {
    const { scripts, host, etcdContainer } = member;
    if (scripts === undefined) return `docker ${verb} ${etcdContainer}`;
    return host === undefined ? scripts[verb] : byHand(member, scripts[verb]);
  };

const startAgain: Action = {
  run: async (member) => {
    if (member.state !== 'running' && member.state !== 'removed') await member.start();
  },
  byHand: byHandWith('start'),
};

const exitsWithinMs = 5000;

/** What faults that leave members without an etcd process have in common. */
export function membersDown(
  members: readonly Member[],
  takeDown: Action,
  { bringUp = startAgain, oneByOne = false, verifyUp = verifyUnlessCrashed } = {},
): Pick<HealableFault, 'down' | 'prepare'> {
  const commands = (action: Action): string[] => members.map(action.byHand);
  return {
    down: members.map(({ name }) => name),
    async prepare() {
      requireRunning(...members);
      await refuseStalled(...members);
      const atOnce = oneByOne ? await withoutMajority(members) : members.length;
      let takingDown: Promise<void>[] = [];
      return {
        undoScripts: new Map(),
        inject: () => Promise.all((takingDown = members.map(takeDown.run))),
        verify: () =>
          Promise.all(
            members.map((member) => retryWithin(exitsWithinMs, () => verifyDown(member))),
          ),
        verifyActive: () => Promise.all(members.map(verifyGone)),
        async heal() {
          // After an interrupt, a member that is still stopping would seem to run.
          await Promise.allSettled(takingDown);
          await Promise.all(members.slice(0, atOnce).map(bringUp.run));
          for (const member of members.slice(atOnce)) await bringUpAndWait(member, bringUp);
        },
        verifyHealed: () => verifyUp(members),
        commands: { inject: commands(takeDown), heal: commands(bringUp) },
      };
    },
  };
}

/** How many of these members are too few for a majority when they return: waiting for them would only prolong the outage. */
async function withoutMajority([first, ...others]: readonly Member[]): Promise<number> {
  if (first === undefined || others.length === 0) return 0;
  // A learner may refuse the question. Then each gets its time to answer.
  const listed = await first.admin.memberList({ linearizable: false }).catch(() => undefined);
  if (listed === undefined) return 0;
  const voters = listed.filter(({ isLearner }) => !isLearner).length;
  return Math.max(0, quorum(voters) - (voters - others.length));
}

async function bringUpAndWait(member: Member, bringUp: Action): Promise<void> {
  await bringUp.run(member);
  await verifyUnlessCrashed([member]).catch((error: unknown) => {
    // Another fault may keep it from a majority.
    if (!(error instanceof StateNotRestored)) throw error;
  });
}

async function verifyDown(member: Member): Promise<string> {
  await verifyGone(member);
  // With an invalid flag, etcd may not even have begun.
  if (member.state === 'running') throw new FaultNotVerified(`${member.name} has not exited`);
  if (await answersClients(member, 500)) throw new FaultNotVerified(`${member.name} still answers`);
  return `${member.name} has no etcd process and answers no request`;
}

async function verifyGone(member: Member): Promise<void> {
  if (member.state === 'removed') return;
  const { state, pid } = await readProcess(member);
  if (state === 'gone') return;
  throw new FaultNotVerified(`etcd still runs on ${member.name} (PID ${pid})`);
}
