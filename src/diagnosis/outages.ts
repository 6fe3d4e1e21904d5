import { sum } from 'simple-statistics';
import type { Period } from '../lib/period.ts';
import type { MemberState, Probe } from './state.ts';

/** Longer than a few lost packets or an election explain. */
export const outageMs = 5000;
/** An answer this late belongs to an outage. */
const lateMs = 1000;

/** Probes in a row that a member did not serve. */
export interface Outage extends Period {
  /** Nothing listened. A refusal comes through a network that works. */
  readonly wasRefused: boolean;
  /** It may have been a restart. */
  readonly isRestart: boolean;
}

export const lengthOf = ({ fromMs, toMs }: Outage): number => toMs - fromMs;

/** When it did not answer. */
export const outagesOf = (member: MemberState): Outage[] =>
  runsOf(member, ({ outcome, ms }) => ms >= lateMs || !isAnswer(outcome));

/** When it answered that it has no leader. */
export const timesWithoutLeader = (member: MemberState): Outage[] =>
  runsOf(member, ({ outcome }) => outcome === 'leaderless');

export const isAnswer = (outcome: Probe['outcome']): boolean =>
  outcome === 'answered' || outcome === 'leaderless';

/** The longest time in which it answered nothing. A member that starts may take its time. */
export function silentMsOf(member: MemberState): number {
  const silences = outagesOf(member).filter(({ isRestart }) => !isRestart);
  return Math.max(0, ...silences.map(lengthOf));
}

export const wasSilent = (member: MemberState): boolean => silentMsOf(member) >= outageMs;

/** How often it restarted at least. Without metrics, only refused connections show that. */
export function restartCount(member: MemberState): number {
  const { restarted, status } = member;
  const refusals = outagesOf(member).filter(({ isRestart, wasRefused }) => isRestart && wasRefused);
  // The last one of a member that is still down is no start.
  const starts = refusals.length - (status.value ? 0 : 1);
  return Math.max(restarted.value ? 1 : 0, starts);
}

/** One restart may be planned, and no write waits for a learner. */
export const keepsRestarting = (member: MemberState): boolean =>
  restartCount(member) > 1 && !member.isLearner;

/** For how long a member did not answer during an outage of another one. */
export const awayDuring = (member: MemberState, { fromMs, toMs }: Outage): number =>
  sum(
    outagesOf(member).map((own) =>
      Math.max(0, Math.min(own.toMs, toMs) - Math.max(own.fromMs, fromMs)),
    ),
  );

function runsOf({ probes, restarted }: MemberState, belongs: (probe: Probe) => boolean): Outage[] {
  const runs: Probe[][] = [[]];
  for (const probe of probes.value ?? []) {
    if (belongs(probe)) runs.at(-1)?.push(probe);
    else runs.push([]);
  }
  return runs
    .filter((run) => run.length > 0)
    .map((run) => {
      // A member that only hangs keeps its connection.
      const wasGone = run.some(({ outcome }) => outcome !== 'hung' && !isAnswer(outcome));
      const wasRefused = run.some(({ outcome }) => outcome === 'refused');
      return {
        fromMs: Math.min(...run.map(({ atMs }) => atMs)),
        toMs: Math.max(...run.map(({ atMs, ms }) => atMs + ms)),
        wasRefused,
        isRestart: restarted.value === undefined ? wasRefused : restarted.value && wasGone,
      };
    });
}
