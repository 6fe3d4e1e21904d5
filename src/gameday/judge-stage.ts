import { exitCode } from '../lib/errors.ts';
import { byGap, type Day } from './day.ts';
import { type Blindness, lacksSamples, type Reading } from './reading.ts';

type Stage = Day['stages'][number];

/** What the command of a stage found. Times are those of the day. */
export interface StageEnd extends Pick<
  Stage,
  'state' | 'result' | 'findings' | 'report' | 'injectedMs' | 'againMs'
> {
  /** When a drill without faults began to act. */
  readonly actedMs?: number;
  /** How long the first fault took to inject and verify. Its effect began within this time. */
  readonly onsetMs?: number;
  /** When it did something else that may raise an alert. */
  readonly causesMs?: readonly number[];
  /** The longest time for which some fault was active without a break, if that is known. */
  readonly faultMs?: number;
}

/** What the day itself saw during a stage. */
export interface StageFinding {
  readonly code:
    | Blindness['code']
    | `alert-${'in-time' | 'late' | 'silent' | 'early' | 'unknown'}`
    | 'broken'
    | 'doubtful'
    | 'no-data'
    | 'not-recovered'
    | 'pending'
    | 'unsettled'
    | 'stopped';
  readonly state: 'passed' | 'inconclusive' | 'stopped' | 'failed';
  readonly text: string;
}

/** How long the cluster may take to recover after a stage. */
export const recoversWithinMs = 60_000;

/**
 * How a stage ended, by the exit code of its command; null after a signal. A backup that cannot be taken or is damaged is a
 * failure, but a drill or rehearsal that cannot run says nothing about the cluster.
 */
export function stageState(
  code: number | null,
  isStopped: boolean,
  isAboutBackup = false,
): Stage['state'] {
  switch (code) {
    case exitCode.held:
      return 'passed';
    case exitCode.notRemoved:
      return 'cleanup-failed';
    case exitCode.inconclusive:
      return 'inconclusive';
    case exitCode.couldNotRun:
      return isAboutBackup ? 'failed' : 'inconclusive';
    case exitCode.interrupted:
    case null:
      return isStopped ? 'stopped' : 'inconclusive';
    default:
      return 'failed';
  }
}

/** From the best to the worst. */
const ranking: readonly Stage['state'][] = [
  'passed',
  'stopped',
  'inconclusive',
  'failed',
  'cleanup-failed',
];

/** The worst state counts, but a stage that was cut short stays stopped. */
export function withFindings(end: StageEnd, findings: readonly StageFinding[]): StageEnd {
  const states = [end.state, ...findings.map(({ state }) => state)];
  const worst = ranking.findLast((state) => states.includes(state)) ?? end.state;
  return {
    ...end,
    state: end.state === 'stopped' ? 'stopped' : worst,
    result: [end.result ?? '', ...findings.map(({ text }) => text)].join(' ').trim(),
    findings: findings.map(({ code }) => code),
  };
}

/** Judges a condition of the hypothesis by its worst reading. */
export function lapseFindings(
  title: string,
  { state, value }: Reading,
  blindness: Blindness | undefined,
): StageFinding[] {
  const seen = `${title} (${value}).`;
  if (state === 'holds') return [];
  if (state === 'no data')
    return [
      { code: 'no-data', state: 'inconclusive', text: `The hypothesis had no data: ${seen}` },
    ];
  if (!lacksSamples(blindness))
    return [{ code: 'broken', state: 'failed', text: `The hypothesis did not hold: ${seen}` }];
  const text = `The hypothesis did not hold, ${byGap}: ${seen}`;
  return [{ code: 'doubtful', state: 'inconclusive', text }];
}

export const blindFinding = (title: string, { code, text }: Blindness): StageFinding => ({
  code,
  state: 'inconclusive',
  text: `Data is missing for ${title}: ${text}.`,
});
