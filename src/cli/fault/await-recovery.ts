import type { Fault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { formatDuration } from '../../lib/duration.ts';
import { messageOf } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { retryWithin, sleep } from '../../lib/wait.ts';

type Checked = Pick<Member, 'name' | 'state' | 'health'> & {
  readonly admin: Pick<Member['admin'], 'status'>;
};

const recoversWithinMs = 60_000;
/** After a long cut, TCP may wait this long before it tries again. */
const backoffMs = 120_000;
const askEveryMs = 250;
const followsWithinMs = 2000;

export async function healthyOf<M extends Checked>(members: readonly M[]): Promise<M[]> {
  const healths = await Promise.all(members.map((member) => member.health()));
  return members.filter((_, index) => healths[index]?.healthy);
}

/** Leaves out learners that are already stuck, so that the next fault is not blamed for them. */
export async function withoutStuckLearners<M extends Checked>(
  members: readonly M[],
  withinMs = followsWithinMs,
): Promise<M[]> {
  await healthyOf(members); // adds a log entry, which a stuck learner does not get
  const behind = learnersBehind();
  let stuck: readonly Checked[] = [];
  await retryWithin(withinMs, async () => {
    stuck = await behind(members);
    if (stuck.length > 0) throw new Error('a learner is behind');
  }).catch(() => undefined); // `stuck` says it
  return members.filter((member) => !stuck.includes(member));
}

/**
 * A learner that is cut off goes on naming its leader, and so looks healthy. The returned function finds those that
 * lack entries that the cluster had at its first call. Call it after a check of health, which adds an entry.
 */
function learnersBehind(): (members: readonly Checked[]) => Promise<Checked[]> {
  let wanted: number | undefined;
  return async (members) => {
    const all = await Promise.all(members.map(({ admin }) => admin.status()));
    const least = (wanted ??= Math.max(...all.map(({ raftIndex }) => raftIndex)));
    return members.filter((_, index) => all[index]?.isLearner && all[index].raftIndex < least);
  };
}

/** Waits until the members that were healthy before a fault are healthy again, and says whether they are. */
export async function awaitRecovery(
  members: readonly Checked[],
  { atTimes, parameters }: Pick<Fault, 'atTimes' | 'parameters'>,
  say: (line: string) => void,
  interrupt: AbortSignal,
  withinMs = recoversWithinMs + (parameters['heal'] === 'natural' ? backoffMs : 0),
): Promise<boolean> {
  if (members.length === 0) return true;
  say(`  waiting up to ${formatDuration(withinMs)} for ${nameList(members)} to be healthy`);
  const endMs = performance.now() + withinMs;
  const behind = learnersBehind();
  for (; !interrupt.aborted; await sleep(askEveryMs, interrupt)) {
    // etcd has to exit on a full disk, and the revert does not start it.
    const down = members.filter(
      ({ name, state }) => state === 'exited' && atTimes?.down?.includes(name),
    );
    const awaited = members.filter((member) => !down.includes(member));
    const healths = await Promise.all(awaited.map((member) => member.health()));
    const problems = healths.flatMap(({ healthy, reason }, index) =>
      healthy ? [] : `${awaited[index]?.name} is unhealthy (${reason})`,
    );
    if (problems.length === 0)
      await behind(awaited).then(
        (late) => problems.push(...late.map(({ name }) => `the learner ${name} has not caught up`)),
        (error: unknown) => problems.push(messageOf(error)),
      );
    if (problems.length > 0 && performance.now() < endMs) continue;
    if (down.length > 0) say(`  warning: ${nameList(down)} exited during the fault`);
    if (awaited.length === 0) problems.push('no member is left');
    if (problems.length > 0) say(`  not recovered: ${problems.join('; ')}`);
    else say(`  healthy: ${nameList(awaited)}`);
    return problems.length === 0;
  }
  return false;
}
