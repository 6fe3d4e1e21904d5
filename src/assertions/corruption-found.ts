import satisfies from 'semver/functions/satisfies.js';
import { upAt } from '../facts/cluster.ts';
import { faultsOf, rejectsSnapshot, repairedWal } from '../facts/faults.ts';
import { wasCutShort } from '../facts/load-end.ts';
import { whenReplaced } from '../facts/replaced-files.ts';
import { lengthOf } from '../facts/span.ts';
import { brokenOffIn, type Step } from '../facts/steps.ts';
import { versionAt } from '../facts/versions.ts';
import { formatDuration } from '../lib/duration.ts';
import { exitCode } from '../lib/errors.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { exitReason, isAboutDamage, isAboutSystem } from './evidence/exit-reason.ts';
import { tooLate } from './time/late.ts';

/**
 * After each verified damage to a member's files, etcd must exit because of it, reject or repair the file, or raise the alarm
 * CORRUPT (`alarm` observations of that member). The time counts from the member's next start or, if it kept running,
 * from the damage.
 */
export const corruptionFound = defineCheck(
  'corruption-found',
  'etcd detects damaged data files',
  judge,
);

function judge(run: RecordedRun): Findings {
  const injections = faultsOf(run).filter(({ traits }) => traits.has('corrupts-data'));
  if (injections.length === 0) return { skipped: 'No data file was damaged' };
  const gaps: string[] = [];
  const unnoticed: Violation[] = [];
  const brokenOff = brokenOffIn(run);
  const found: (Detection & { readonly title: string })[] = [];
  for (const { title, file, targets, doubts, injectedMs } of injections) {
    if (doubts.length > 0) {
      gaps.push(...doubts);
      continue;
    }
    // A kill can tear the log, too, so its repair says nothing about other files.
    const rejects = file === 'wal' ? repairedWal : rejectsSnapshot;
    for (const member of targets) {
      // What happens after further damage says nothing about this one, if the member was started in between.
      const nextMs = injections.find(
        (next) =>
          next.targets.includes(member) && wasStarted(run, member, injectedMs, next.injectedMs),
      )?.injectedMs;
      const replacedMs = whenReplaced(run, member, injectedMs);
      const untilMs = Math.min(replacedMs, nextMs ?? Infinity);
      const notice = firstNotice(run, member, rejects, injectedMs, untilMs);
      const unclear = unclearExit(run, member, injectedMs, untilMs);
      const blind = whyUntold(run, member, file, injectedMs);
      const other = found.find((each) => each.event === notice?.event && each.title !== title);
      if (other !== undefined)
        gaps.push(
          `It is unknown whether etcd detected "${other.title}" or "${title}": ${other.text}. Start the member between them`,
        );
      else if (notice !== undefined) found.push({ ...notice, title });
      else if (unclear !== undefined)
        gaps.push(`${member} exited, but maybe not because of "${title}": ${unclear}`);
      else if (hadAlarm(run, injectedMs, untilMs))
        gaps.push(
          `etcd raised the alarm CORRUPT after "${title}", but maybe not for ${member}. Record it with \`observe('alarm', { alarm: 'CORRUPT' }, member)\``,
        );
      else if (
        !upAt(run, injectedMs).has(member) &&
        !ranBetween(run, member, injectedMs, replacedMs)
      )
        gaps.push(`${member} did not run after "${title}"`);
      else if (blind !== undefined) gaps.push(`"${title}" cannot be judged: ${blind}`);
      else if (wasCutShort(run))
        gaps.push(`etcd had not detected "${title}" when the run was stopped`);
      else if (brokenOff && untilMs === Infinity && brokenOff.exitCode !== exitCode.violated)
        gaps.push(`etcd had not detected "${title}" when "${brokenOff.name}" failed`);
      else unnoticed.push(neverDetected(title, untilMs === Infinity ? brokenOff : undefined));
    }
  }
  return {
    violations: unnoticed,
    gaps,
    counts: { damaged: injections.length, noticed: found.length },
    measurements: found.map(({ tookMs }) =>
      measurement('corruption.found', 'Time to detect the damage', tookMs),
    ),
    held: found
      .map(({ text, tookMs }) => `Detected after ${formatDuration(tookMs)}: ${text}`)
      .join('. '),
  };
}

/** Why a member says nothing about a damaged file, although it copes with it. */
function whyUntold(
  run: RecordedRun,
  member: string,
  file: string | undefined,
  t: number,
): string | undefined {
  if (file === 'snapshot' && satisfies(versionAt(run, member, t) ?? '', '>=3.7.0-0'))
    return 'from 3.7 on, etcd starts without reading that file';
  const isQuiet = eventsOf(run, 'leader').length > 0 && eventsOf(run, 'elected').length === 0;
  return (file === 'wal' || file === 'snapshot') && isQuiet
    ? 'only the log tells of a repair, and it needs `--log-level=info`'
    : undefined;
}

/** A machine that was stalled for half of the step that `waited` for it may have left etcd no time. */
function neverDetected(title: string, waited: Step | undefined): Violation {
  const message = `etcd never detected "${title}"`;
  if (waited === undefined) return { message };
  return tooLate(message, waited, lengthOf(waited) / 2);
}

/** Whether there was an alarm for which the scenario recorded no member. */
function hadAlarm(run: RecordedRun, sinceMs: number, untilMs: number): boolean {
  const isMeanwhile = (t: number): boolean => t >= sinceMs && t < untilMs;
  const recorded = eventsOf(run, 'observation').filter(
    ({ t, name, data }) => name === 'alarm' && data['alarm'] === 'CORRUPT' && isMeanwhile(t),
  );
  if (recorded.length > 0) return recorded.some(({ member }) => member === undefined);
  const lists = observed(run, 'final-state').filter(({ t }) => isMeanwhile(t));
  if (lists.some(({ alarms }) => alarms?.join().includes('CORRUPT'))) return true;
  for (const { invokedMs, outcome } of run.history.operations())
    if (outcome.status !== 'ok' && isMeanwhile(invokedMs))
      if (outcome.error.message.includes('corrupt cluster')) return true;
  return false;
}

const became =
  (...states: string[]) =>
  (run: RecordedRun, member: string, sinceMs: number, untilMs: number) =>
    eventsOf(run, 'member.state').some(
      ({ t, state, member: one }) =>
        t >= sinceMs && t < untilMs && one === member && states.includes(state),
    );

const wasStarted = became('starting');
/** A paused member runs again without a start. */
const ranBetween = became('starting', 'running');

interface Detection {
  readonly event: Notice;
  readonly text: string;
  readonly tookMs: number;
}

function firstNotice(
  run: RecordedRun,
  member: string,
  rejects: RegExp,
  sinceMs: number,
  untilMs: number,
): Detection | undefined {
  const notice = run.events.find(
    (event): event is Notice =>
      event.t >= sinceMs && event.t < untilMs && tells(event, member, rejects),
  );
  if (notice === undefined) return undefined;
  const started = eventsOf(run, 'member.state').find(
    (event) =>
      event.member === member &&
      event.state === 'starting' &&
      event.t >= sinceMs &&
      event.t <= notice.t,
  );
  return { event: notice, text: told(notice, member), tookMs: notice.t - (started?.t ?? sinceMs) };
}

type Notice = JournalEventOf<'member.state' | 'log' | 'observation'>;

function told(notice: Notice, member: string): string {
  if (notice.type === 'member.state') return `${member} exited${lastWords(notice.detail ?? '')}`;
  if (notice.type === 'log') return `${member} logged "${notice.message}"`;
  return notice.data['namesNoMember'] === true
    ? 'alarm CORRUPT, which names no member'
    : `alarm CORRUPT on ${member}`;
}

/** The state's detail ends with the last line of the log, as etcd wrote it. */
function lastWords(detail: string): string {
  const words = /"error":"([^"]+)"/.exec(detail) ?? /"msg":"([^"]+)"/.exec(detail);
  return words ? ` ("${words[1]}")` : '';
}

/** Why the member exited, if that may have been the damage. */
function unclearExit(
  run: RecordedRun,
  member: string,
  sinceMs: number,
  untilMs: number,
): string | undefined {
  const exit = eventsOf(run, 'member.state').find(
    (event) =>
      event.t >= sinceMs &&
      event.t < untilMs &&
      hasExited(event, member) &&
      !isAboutSystem(event.detail),
  );
  return exit && exitReason(exit.detail);
}

const hasExited = (event: JournalEventOf<'member.state'>, member: string): boolean =>
  event.member === member && event.state === 'exited';

function tells(
  event: RecordedRun['events'][number],
  member: string,
  rejects: RegExp,
): event is Notice {
  if (event.type === 'log') return event.member === member && rejects.test(event.message);
  if (event.type === 'member.state') return hasExited(event, member) && isAboutDamage(event.detail);
  if (event.type !== 'observation' || event.name !== 'alarm') return false;
  return event.member === member && event.data['alarm'] === 'CORRUPT';
}
