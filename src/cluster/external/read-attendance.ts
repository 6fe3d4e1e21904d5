import { setTimeout as pause } from 'node:timers/promises';
import { isDown } from '../../diagnosis/down/explain-down.ts';
import type { SilentMachine, SilentMember } from '../../diagnosis/state/silent-member.ts';
import { remedyFor, type Silence } from '../../etcd/explain-silence.ts';
import { type Answer, askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { describeMember, NotInstalled } from './describe/describe-member.ts';
import { runsAs } from './describe/description.ts';
import { readEnd } from './describe/read-end.ts';
import type { Place } from './identify-members.ts';
import { openHostShell } from './ssh.ts';

/** Which members of a cluster file answer, and what has happened to the others. */
export interface Attendance {
  readonly answers: readonly Answer[];
  /** Only those in a unit, a static pod or a container, and those whose host cannot be read. */
  readonly silent: readonly SilentMember[];
}

export async function readAttendance(places: readonly Place[]): Promise<Attendance> {
  const read = await Promise.all(
    places.map(async (place) => {
      const asked = await askStatus(place.target);
      return isAnswer(asked) ? { answer: asked } : { silent: await readSilent(place, asked) };
    }),
  );
  return {
    answers: read.flatMap(({ answer }) => answer ?? []),
    silent: read.flatMap(({ silent }) => silent ?? []),
  };
}

/** Whether members are down. If nothing answers and no host can be read, the fault may be on this machine. */
export const showsOutage = ({ answers, silent }: Attendance): boolean =>
  silent.some(isDown) && (answers.length > 0 || silent.some(({ machine }) => machine.value));

/** A learner never forgets its last leader. */
export const hasLeader = ({ answers }: Attendance): boolean =>
  answers.some(({ status }) => status.leader !== undefined && !status.isLearner);

/** What a member that waits for a quorum looks like. Other errors are about certificates or logins. */
const noReply = /no (?:connection|answer) within|ECONN|ENOTFOUND|EAI_AGAIN/;

async function readSilent(place: Place, silence: Silence): Promise<SilentMember | undefined> {
  const { host, container, target } = place;
  const where = host ?? container;
  if (where === undefined) return undefined;
  const error = messageOf(silence.error);
  const seen = { address: target.address, error, remedy: noReply.test(error) ? undefined : remedyFor(silence) };
  try {
    const { name, ...machine } = await readMachine(place);
    return { ...seen, name, machine: { value: machine } };
  } catch (failure) {
    if (failure instanceof NotInstalled) return undefined;
    if (!(failure instanceof DrillError)) throw failure;
    return { ...seen, name: where, machine: { unseen: failure.message } };
  }
}

/** A member that crashes at every start has a process for a moment each time. */
const looks = 3;

async function readMachine(place: Place): Promise<SilentMachine & { name: string }> {
  await using shell = place.host === undefined ? undefined : await openHostShell(place.host);
  for (let look = 1; ; look += 1) {
    const member = await describeMember(place, shell);
    const end = await readEnd(member, shell);
    const { name, dataFolder } = member;
    if (end.exit || look === looks) return { name, dataFolder, runsAs: runsAs(member), ...end };
    await pause(700);
  }
}
