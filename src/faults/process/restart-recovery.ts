import { StateNotRestored } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { retryWithin } from '../../lib/wait.ts';
import { readProcess } from './etcd-process.ts';

const startsWithinMs = 15_000;
const answersWithinMs = 10_000;

/**
 * Verifies that members work again, unless they were removed meanwhile: etcd runs, listens for peers and answers
 * clients. A restarted member does not answer while the cluster has no leader, so that is only `StateNotRestored`.
 */
export async function verifyRecovered(all: readonly Member[]): Promise<string[]> {
  const members = all.filter(({ state }) => state !== 'removed');
  const evidence = await Promise.all(
    members.map((member) => retryWithin(startsWithinMs, () => verifyListening(member))),
  );
  await Promise.all(members.map((member) => retryWithin(answersWithinMs, () => ask(member))));
  return evidence;
}

/** The same after faults that are over in any case once etcd has exited: then it is etcd that does not work any more. */
export const verifyUnlessCrashed = (members: readonly Member[]): Promise<string[]> =>
  verifyRecovered(members).catch((error: unknown) => {
    throw members.some(hasCrashed) ? new StateNotRestored(messageOf(error)) : error;
  });

/** Whether etcd has exited by itself, and nothing starts it again, as on a cluster of drill. */
const hasCrashed = ({ state, isUp, scripts }: Member): boolean =>
  state === 'exited' && isUp === undefined && scripts === undefined;

async function verifyListening(member: Member): Promise<string> {
  const { name, session } = member;
  if (hasCrashed(member)) throw new DrillError(`etcd of ${name} has crashed`);
  // Its host may start it again. Until drill has seen that, it has no shell in a container.
  if (member.state === 'exited') throw new Error(`etcd of ${name} has exited`);
  const { state, pid } = await readProcess(member);
  if (state !== 'running') throw new Error(`the etcd process of ${name} is ${state}`);
  // Only members that drill started have a known port, and `ss` beside them.
  if (member.isUp !== undefined) return `${name} runs (PID ${pid})`;
  const listening = await session.must("ss -Hltn 'sport = 2380'");
  if (listening.trim() === '') throw new Error(`${name} does not listen on port 2380`);
  return `${name} runs (PID ${pid}) and listens on port 2380`;
}

async function ask(member: Member): Promise<void> {
  if (await answersClients(member, 1000)) return;
  throw new StateNotRestored(
    member.state === 'exited'
      ? `${member.name} exited soon after its start: see its log`
      : `${member.name} runs, but answered no client in ${answersWithinMs / 1000} s: does the cluster have a leader?`,
  );
}

/** Whether a member answers a status request, whatever the answer is. */
export const answersClients = ({ admin }: Member, withinMs: number): Promise<boolean> =>
  admin.status(withinMs).then(
    () => true,
    () => false,
  );
