import { membersAt } from '../facts/cluster.ts';
import { isExternal } from '../facts/external.ts';
import { faultsOf } from '../facts/faults.ts';
import { wasCaused } from '../facts/forced-exits.ts';
import { isCrash } from '../facts/stops.ts';
import { versionAt } from '../facts/versions.ts';
import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { atTime, defineCheck, type Findings } from './assertion.ts';
import { couldNotRejoin, noticedDamage, wasRemoved } from './evidence/caused-exits.ts';
import { exitReason } from './evidence/exit-reason.ts';

/**
 * Members are stopped, killed and started, but etcd never exits on its own, unless it was removed from the cluster or a
 * fault leaves it no choice.
 * Reports the version (from `version` observations) and the reason from the member's log. On an external cluster, others
 * may restart members, so a crash needs evidence from etcd or Docker, and any other unclean exit is inconclusive.
 */
export const membersSurvive = defineCheck('members-survive', 'No member crashes', judge);

function judge(run: RecordedRun): Findings {
  const isElsewhere = isExternal(run);
  const states = eventsOf(run, 'member.state');
  const starts = states.filter(({ state }) => state === 'starting').length;
  const exits = [...states, ...(isElsewhere ? exitsInLogs(run) : [])].filter(
    (change) =>
      change.state === 'exited' &&
      !wasRemoved(run, change) &&
      !wasCaused(run, change) &&
      !noticedDamage(run, change),
  );
  const ends = exits.filter((change) => !isElsewhere || isCrash(change));
  if (isElsewhere && ends.length === 0) return withoutCrash(run, exits);
  const [late = [], crashes = []] = [false, true].map((hadJoined) =>
    ends.filter((change) => (hasJoined(run, change) && !couldNotRejoin(run, change)) === hadJoined),
  );
  return {
    violations: crashes.map(({ t, member, detail }) => {
      const version = versionAt(run, member, t);
      const which = version === undefined ? member : `${member} (etcd ${version})`;
      return {
        message: `${which} crashed: ${exitReason(detail)}`,
        moments: [{ t, member, text: 'crashed' }],
        ...(version !== undefined && { etcdVersion: version }),
      };
    }),
    gaps: [
      ...(isElsewhere
        ? unexplained(run, exits)
        : [starts === 0 && 'No start of a member was recorded']),
      // Faults may have kept it from its peers.
      ...late.map(({ member, detail }) => `${member} never joined: ${exitReason(detail)}`),
    ],
    counts: { starts, ends: ends.length },
    held: `No crash in ${amount(starts, 'member start')}${panicWhileStopping(run)}`,
  };
}

/** It harms no client, so it does not fail the run. */
function panicWhileStopping(run: RecordedRun): string {
  const panic = eventsOf(run, 'log').find(
    ({ level, member, t }) => level === 'fatal' && wasStopping(run, member, t),
  );
  return panic ? `, except while stopping: ${panic.member} logged "${panic.message}"` : '';
}

/** The journal of a host passes lines on in batches. */
const journalDelayMs = 500;

function wasStopping(run: RecordedRun, member: string, loggedMs: number): boolean {
  const own = eventsOf(run, 'member.state').filter((change) => change.member === member);
  const sinceMs = loggedMs - (isExternal(run) ? journalDelayMs : 0);
  return own.some(
    ({ state, t }, at) =>
      state === 'stopped' && t <= loggedMs && sinceMs < (own[at + 1]?.t ?? Infinity),
  );
}

/** drill may see the last words or the new counters of a member before its exit. */
const noticesWithinMs = 5000;

/** A container goes on if a supervisor in it restarts etcd. */
function exitsInLogs(run: RecordedRun): StateChange[] {
  const states = eventsOf(run, 'member.state');
  const found: StateChange[] = [];
  for (const { level, member, t, message } of eventsOf(run, 'log')) {
    if (level !== 'fatal' || wasStopping(run, member, t)) continue;
    const own = states.filter((change) => change.member === member);
    const { state = 'running' } = own.findLast((change) => change.t <= t) ?? {};
    const isKnown = [...own, ...found].some(
      (exit) =>
        exit.member === member && exit.state === 'exited' && Math.abs(exit.t - t) < noticesWithinMs,
    );
    if (state === 'running' && !isKnown && !countedOn(run, member, t))
      found.push({ type: 'member.state', t, member, state: 'exited', detail: message });
  }
  return found;
}

const commitCount = 'etcd_disk_backend_commit_duration_seconds_count';

/** Other programs in the container write to the same log. The first answer after an exit may be an old one. */
function countedOn(run: RecordedRun, member: string, atMs: number): boolean {
  const own = eventsOf(run, 'metrics').filter((each) => each.member === member);
  const before = own.findLast(({ t }) => t < atMs)?.values[commitCount] ?? Infinity;
  const after = own.filter(({ t }) => t >= atMs);
  return (
    after.length > 1 &&
    after.slice(0, 2).every(({ values }) => (values[commitCount] ?? 0) >= before)
  );
}

/** Of an endpoint, or of an etcd that a supervisor restarts in its container, drill sees only that its counters begin again. */
function unexplainedRestarts(run: RecordedRun, exits: readonly StateChange[]): string[] {
  const states = [...eventsOf(run, 'member.state'), ...exits.filter(isCrash)];
  const commits = new Map<string, { t: number; count: number }>();
  return eventsOf(run, 'metrics').flatMap(({ t, member, values }) => {
    const count = values[commitCount];
    if (count === undefined) return [];
    const before = commits.get(member);
    commits.set(member, { t, count });
    // Two answers may overtake each other, so a small decrease is no restart.
    if (before === undefined || count >= before.count / 2) return [];
    const isKnown = states.some(
      (change) => change.member === member && before.t < change.t && change.t < t + noticesWithinMs,
    );
    return isKnown
      ? []
      : `${member} restarted ${atTime(t)}, and drill cannot tell whether it crashed`;
  });
}

/** Without these counters, only refused connections show that a member was down. */
function unexplainedRefusals(run: RecordedRun): string[] {
  const counted = eventsOf(run, 'metrics').filter(({ values }) => commitCount in values);
  const left = new Set(
    membersAt(run, Infinity).filter((name) => counted.every(({ member }) => member !== name)),
  );
  const isKnown = (name: string, t: number): boolean => {
    const own = eventsOf(run, 'member.state').filter(({ member }) => member === name);
    return (
      (own.findLast((change) => change.t <= t)?.state ?? 'running') !== 'running' ||
      own.some((change) => Math.abs(change.t - t) < noticesWithinMs) ||
      faultsOf(run).some(
        ({ injectingMs, overMs }) => injectingMs <= t && t < overMs + noticesWithinMs,
      )
    );
  };
  const found: string[] = [];
  for (const { member, returnedMs, outcome } of left.size > 0 ? run.history.operations() : []) {
    if (outcome.status !== 'never-sent' || !outcome.error.message.includes('ECONNREFUSED'))
      continue;
    if (left.has(member) && !isKnown(member, returnedMs) && left.delete(member))
      found.push(
        `${member} refused connections ${atTime(returnedMs)}, and drill cannot tell whether it crashed`,
      );
  }
  return found;
}

/** What may have been a crash on an external cluster. */
const unexplained = (run: RecordedRun, exits: readonly StateChange[]): string[] => [
  ...unexplainedRestarts(run, exits),
  ...unexplainedRefusals(run),
  ...exits.flatMap((exit) => {
    // A regular stop ends with 0 or SIGTERM. Static pods report no code.
    const [, code] = /^exit code (\d+)/.exec(exit.detail ?? '') ?? [];
    if (code === '0' || code === '143' || isCrash(exit)) return [];
    const how = code === undefined ? '' : ` with code ${code}`;
    return `${exit.member} exited${how} ${atTime(exit.t)}, and drill cannot tell whether it crashed`;
  }),
];

function withoutCrash(run: RecordedRun, exits: readonly StateChange[]): Findings {
  const exited = [...new Set(exits.map(({ member }) => member))];
  return {
    gaps: unexplained(run, exits),
    skipped:
      exited.length === 0
        ? `drill did not start the members, and saw none crash${panicWhileStopping(run)}`
        : `${listed(exited)} exited during the run, and drill does not know why`,
  };
}

type StateChange = JournalEventOf<'member.state'>;

/** Whether a member was part of the cluster from the start, or has answered since it was added. */
const hasJoined = (run: RecordedRun, { member, t }: StateChange): boolean =>
  eventsOf(run, 'cluster.started').some(({ members }) =>
    members.some(({ name }) => name === member),
  ) || eventsOf(run, 'view').some((view) => view.member === member && view.reachable && view.t < t);
