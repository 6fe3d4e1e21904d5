import { silentMsOf } from './compare-members.ts';
import type { Activity, MemberState } from './state.ts';

/**
 * Adds what happened to a member in a first watch, after which the members had changed. Rates and averages are those of
 * the second one alone: the change distorts them.
 */
export function withFirstWatch(member: MemberState, first: Partial<MemberState> = {}): MemberState {
  const { leaderlessMs = 0, allLeaderlessMs = 0, blindMs = 0, refusedMs = [], downMs = [] } = first;
  const { unreachedMs = 0 } = first;
  const silentMs = Math.max(silentMsOf(first), silentMsOf(member));
  return {
    ...member,
    ...(silentMs > 0 && { silentMs, hungMs: silentMs }),
    ...(leaderlessMs > (member.leaderlessMs ?? 0) && { leaderlessMs }),
    ...(allLeaderlessMs > (member.allLeaderlessMs ?? 0) && { allLeaderlessMs }),
    ...(first.hasRestarted === false && unreachedMs > (member.unreachedMs ?? 0) && { unreachedMs }),
    ...(first.absentMs && { absentMs: [...first.absentMs, ...(member.absentMs ?? [])] }),
    ...(blindMs > (member.blindMs ?? 0) && { blindMs }),
    ...(first.hasRestarted && {
      hasRestarted: true,
      starts: startsOf(first) + startsOf(member),
      refusedMs: [...refusedMs, ...(member.refusedMs ?? [])],
      downMs: [...downMs, ...(member.downMs ?? [])],
    }),
    ...(member.activity &&
      first.activity && { activity: withWorst(member.activity, first.activity) }),
  };
}

const startsOf = ({ hasRestarted, starts = 1 }: Partial<MemberState>): number =>
  hasRestarted ? Math.max(1, starts) : 0;

/** `second`, but with the longest waits for the disk of both. */
export function withWorst(second: Activity, first: Activity): Activity {
  const worst = (['longestSyncMs', 'longestCommitMs'] as const)
    .filter((name) => (first[name] ?? 0) > (second[name] ?? 0))
    .map((name) => [name, first[name]]);
  return { ...second, ...Object.fromEntries(worst) };
}
