import { setTimeout as pause } from 'node:timers/promises';
import { isDown, type Outage } from '../../diagnosis/down/explain-down.ts';
import type { RepairFile } from '../../diagnosis/down/repair-commands.ts';
import type { SilentMachine, SilentMember } from '../../diagnosis/state/silent-member.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { remedyFor, type Silence } from '../../etcd/explain-silence.ts';
import {
  type StatusAnswer,
  answersWithinMs,
  askStatus,
  isAnswer,
} from '../../etcd/locate-member.ts';
import { quorum } from '../../facts/quorum.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { describeMember, NotInstalled } from './describe/describe-member.ts';
import { runsAs } from './describe/description.ts';
import { readEnd } from './describe/read-end.ts';
import { machineName, type MemberLocation } from './identify-members.ts';
import { requireForward } from './pods/require-forward.ts';
import { openHostShell } from './ssh.ts';

/** Which members of a cluster file answer, and what has happened to the others. Empty without hosts or containers. */
export interface Attendance {
  readonly answers: readonly Attendee[];
  /** They answer as a cluster of their own, as the first member of kubeadm does if it starts without its data. */
  readonly alone: readonly Attendee[];
  /** Only those in a unit, a static pod or a container, and those whose host cannot be read. */
  readonly silent: readonly SilentMember[];
}

export interface Attendee extends StatusAnswer {
  /** Empty if it does not tell, for example because logins need a leader. */
  readonly listed: readonly MemberInfo[];
}

export async function readAttendance(places: readonly MemberLocation[]): Promise<Attendance> {
  if (!places.some(machineName)) return { answers: [], alone: [], silent: [] };
  const read = await Promise.all(
    places.map(async (place) => {
      const asked = await askStatus(place.target);
      return isAnswer(asked)
        ? { answer: { ...asked, listed: await listedBy(asked) } }
        : { silent: await readSilent(place, asked) };
    }),
  );
  const all = read.flatMap(({ answer }) => answer ?? []);
  const silent = read.flatMap((each) => each.silent ?? []);
  const alone = all.filter((each) => isAlone(each, all, silent));
  return {
    answers: all.filter((each) => !alone.includes(each)),
    alone,
    silent,
  };
}

/** Whether members are down. If nothing answers and no host can be read, the fault may be on this machine. */
export const showsOutage = ({ answers, alone, silent }: Attendance): boolean =>
  alone.length > 0 ||
  (silent.some(isDown) && (answers.length > 0 || silent.some(({ machine }) => machine.value)));

/** Whether those that answer have no quorum without the silent ones, which may hang in a start script. */
export const waitsForQuorum = (attendance: Attendance): boolean =>
  attendance.answers.length > 0 && attendance.silent.length > 0 && !hasQuorum(attendance);

/** The outage of a cluster of which this many members were named. Those that answer may list more. */
export const outageOf = (attendance: Attendance, file: RepairFile, named: number): Outage => ({
  ...file,
  size: Math.max(named, listedIn(attendance).filter(({ isLearner }) => !isLearner).length),
  silent: attendance.silent,
  alone: attendance.alone.flatMap(({ listed }) => listed),
  hasQuorum: hasQuorum(attendance),
});

/** The member list, if any member tells it. */
export const listedIn = ({ answers }: Attendance): readonly MemberInfo[] =>
  answers.find(({ listed }) => listed.length > 0)?.listed ?? [];

/** A voter names its leader for some election timeouts after the quorum is gone, and a learner for ever. */
function hasQuorum({ answers, silent }: Attendance): boolean {
  const led = answers.find(({ status }) => status.leader !== undefined && !status.isLearner);
  if (led === undefined) return false;
  const voters = led.listed.filter(({ isLearner }) => !isLearner);
  const ended = voters.filter(({ name }) =>
    silent.some((each) => each.name === name && each.machine.value?.exit),
  );
  return ended.length === 0 || voters.length - ended.length >= quorum(voters.length);
}

async function listedBy({ target }: StatusAnswer): Promise<MemberInfo[]> {
  await using client = openClient(target);
  return await openAdmin(client)
    .memberList({ linearizable: false }, answersWithinMs)
    .catch((error: unknown) => (error instanceof EtcdError ? [] : Promise.reject(error)));
}

/** Whether it lists only itself, while another member expects it, or waits for a quorum with its data. */
function isAlone(
  { listed: [self, another] }: Attendee,
  all: readonly Attendee[],
  silent: readonly SilentMember[],
): boolean {
  if (self === undefined || another !== undefined) return false;
  const isSelf = ({ peerUrls }: MemberInfo) => peerUrls.some((url) => self.peerUrls.includes(url));
  return (
    all.some(({ listed }) => listed.length > 1 && listed.some(isSelf)) ||
    silent.some(({ machine: { value } }) => value?.hasData && !value.exit)
  );
}

/** What a member that waits for a quorum looks like. Other errors are about certificates or logins. */
const noReply = /no (?:connection|answer) within|ECONN|ENOTFOUND|EAI_AGAIN/;

async function readSilent(
  place: MemberLocation,
  silence: Silence,
): Promise<SilentMember | undefined> {
  const { target } = place;
  const where = machineName(place);
  if (where === undefined) return undefined;
  if (place.pod) await requireForward(place.pod, target.address);
  const error = messageOf(silence.error);
  const seen = {
    address: target.address,
    error,
    remedy: noReply.test(error) ? undefined : remedyFor(silence),
  };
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

async function readMachine(place: MemberLocation): Promise<SilentMachine & { name: string }> {
  await using shell = place.host === undefined ? undefined : await openHostShell(place.host);
  for (let look = 1; ; look += 1) {
    const member = await describeMember(place, shell);
    const end = await readEnd(member, shell);
    const { name, dataFolder } = member;
    if (end.exit || look === looks) return { name, dataFolder, runsAs: runsAs(member), ...end };
    await pause(700);
  }
}
