import { exitCode } from '../lib/errors.ts';
import { sentenceCase } from '../lib/format.ts';
import { byGap, type Day } from './day.ts';

export const leftBy = ({ title }: Day['stages'][number]): string =>
  `${title}: something could not be reverted or removed`;

/** How the day ended. What nobody knows is never a pass. */
export function judgeDay(
  { stages, hypothesis }: Pick<Day, 'stages' | 'hypothesis'>,
  stoppedBy: string | undefined,
): Pick<Day, 'state' | 'reason' | 'stoppedBy'> {
  const left = stages.filter(({ state }) => state === 'cleanup-failed').map(leftBy);
  const failures = [
    ...left,
    ...stages.flatMap(({ title, state }) => (state === 'failed' ? [`${title} failed`] : [])),
    ...hypothesis.flatMap(({ title, broken }) =>
      broken.length === 0 ? [] : [`the hypothesis did not hold: ${title}`],
    ),
  ];
  if (stoppedBy !== undefined) {
    const reason = sentenceCase([...new Set([...failures, stoppedBy])].join('; '));
    return { state: failures.length > 0 ? 'failed' : 'stopped', reason, stoppedBy };
  }
  const unknown = [
    ...stages.flatMap(({ title, state }) => {
      if (['passed', 'failed', 'skipped', 'cleanup-failed'].includes(state)) return [];
      return [state === 'inconclusive' ? `${title} was inconclusive` : `${title} did not end`];
    }),
    ...hypothesis.flatMap(({ title, doubtful = [], missing }) => [
      ...(doubtful.length === 0 ? [] : [`the hypothesis did not hold, ${byGap}: ${title}`]),
      ...(missing.length === 0 ? [] : [`the hypothesis had no data for a while: ${title}`]),
    ]),
  ];
  const reasons = [...failures, ...unknown];
  if (reasons.length === 0) return { state: 'passed' };
  return {
    state: failures.length > 0 ? 'failed' : 'inconclusive',
    reason: sentenceCase(reasons.join('; ')),
  };
}

/** A day that leaves its own cluster behind has failed, like one whose stage leaves something. */
export function withLeftCluster(
  { state, reason }: Pick<Day, 'state' | 'reason'>,
  left: string,
): Pick<Day, 'state' | 'reason' | 'left'> {
  return {
    state: state === 'stopped' || state === 'not-started' ? state : 'failed',
    reason: reason === undefined ? left : `${reason.replace(/\.$/, '')}. ${left}`,
    left,
  };
}

/** The exit code of a day, for `gameday run` and for `merge`. */
export function codeOfDay({ state, stages, left }: Pick<Day, 'state' | 'stages' | 'left'>): number {
  if (left !== undefined || stages.some((stage) => stage.state === 'cleanup-failed'))
    return exitCode.notRemoved;
  if (state === 'passed') return exitCode.held;
  if (state === 'inconclusive' || state === 'running') return exitCode.inconclusive;
  return state === 'not-started' ? exitCode.couldNotRun : exitCode.violated;
}
