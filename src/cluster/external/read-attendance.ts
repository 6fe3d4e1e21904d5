import { setTimeout as pause } from 'node:timers/promises';
import type { SilentMachine, SilentMember } from '../../diagnosis/state/silent-member.ts';
import { type Answer, askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { DrillError } from '../../lib/errors.ts';
import { describeMember } from './describe/describe-member.ts';
import { runsAs } from './describe/description.ts';
import { readEnd } from './describe/read-end.ts';
import type { Place } from './identify-members.ts';
import { openHostShell } from './ssh.ts';

/** Which members of a cluster file answer, and what has happened to the others. */
export interface Attendance {
  readonly answers: readonly Answer[];
  /** Only those with a host or a container. */
  readonly silent: readonly SilentMember[];
}

export async function readAttendance(places: readonly Place[]): Promise<Attendance> {
  const asked = await Promise.all(places.map(({ target }) => askStatus(target)));
  const answers = asked.filter(isAnswer);
  const silent = places.filter(
    ({ target, host, container }) =>
      (host ?? container) !== undefined && !answers.some((each) => each.target === target),
  );
  return { answers, silent: await Promise.all(silent.map(readSilent)) };
}

/** A learner never forgets its last leader. */
export const hasLeader = ({ answers }: Attendance): boolean =>
  answers.some(({ status }) => status.leader !== undefined && !status.isLearner);

async function readSilent(place: Place): Promise<SilentMember> {
  const { host, container, target } = place;
  try {
    const { name, ...machine } = await readMachine(place);
    return { name, address: target.address, machine: { value: machine } };
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    const name = host ?? container ?? target.address;
    return { name, address: target.address, machine: { unseen: error.message } };
  }
}

/** A member that crashes at every start has a process for a moment each time. */
const looks = 3;

async function readMachine(place: Place): Promise<SilentMachine & { name: string }> {
  await using shell = place.host === undefined ? undefined : await openHostShell(place.host);
  let member = await describeMember(place, shell);
  for (let look = 1; member.isRunning && look < looks; look += 1) {
    await pause(700);
    member = await describeMember(place, shell);
  }
  const { name, dataFolder } = member;
  return { name, dataFolder, runsAs: runsAs(member), ...(await readEnd(member, shell)) };
}
