import { z } from 'zod';
import { plainWithLinks } from '../lib/markdown.ts';

export const noteKinds = ['noticed', 'diagnosed', 'acted', 'question'] as const;
export type NoteKind = (typeof noteKinds)[number];

/** Said of a doubtful break. */
export const byGap = 'perhaps only because of a gap in the scrapes';

const ms = z.number();
const spans = z.array(z.object({ fromMs: ms, toMs: ms.optional() }));

/** A game day, finished or not. Times are milliseconds since it began. */
export const daySchema = z.object({
  plan: z.string(),
  /** The cluster's file and endpoints, which tell plans with the same name apart. Missing in days saved by 0.2. */
  cluster: z.array(z.string()).optional(),
  startedAt: z.iso.datetime(),
  drillVersion: z.string(),
  state: z.enum(['running', 'passed', 'failed', 'inconclusive', 'stopped', 'not-started']),
  /** Why it did not pass. */
  reason: z.string().optional(),
  /** Why it ended early. A day that had failed by then stays failed. */
  stoppedBy: z.string().optional(),
  /** What to do about the cluster of the day, if it could not be removed. */
  left: z.string().optional(),
  endedMs: ms.optional(),
  roles: z.record(z.string(), z.string()),
  /** What was wrong without keeping the day from running: mistakes in the plan, receivers that were not told. */
  notices: z.array(z.string()).default([]),
  stages: z.array(
    z.object({
      title: z.string(),
      /** Older days lack it: see `kindOf`. */
      kind: z.enum(['breaking', 'exercise', 'pause', 'harmless']).optional(),
      expected: z.string().optional(),
      state: z.enum([
        'planned',
        'running',
        'passed',
        'failed',
        'inconclusive',
        'stopped',
        'skipped',
        'cleanup-failed',
      ]),
      startedMs: ms.optional(),
      /** Of its first fault. Older days lack it, and so do stages without a fault. */
      injectedMs: ms.optional(),
      /** When the next fault began, after the first one was over. */
      againMs: ms.optional(),
      endedMs: ms.optional(),
      /** What happened, in one sentence. */
      result: z.string().optional(),
      /** The codes of what the day itself saw during it. */
      findings: z.array(z.string()).optional(),
      /** The report of the drill, relative to this file. */
      report: z.string().optional(),
    }),
  ),
  hypothesis: z.array(
    z.object({
      title: z.string(),
      state: z.enum(['holds', 'broken', 'no data']),
      value: z.string(),
      /** When it did not hold. */
      broken: spans,
      /** When nobody could tell. */
      missing: spans.default([]),
      /** When it did not hold, but a gap in the scrapes may have been the cause. */
      doubtful: spans.optional(),
    }),
  ),
  notes: z.array(
    z.object({ t: ms, kind: z.enum(noteKinds), text: z.string(), by: z.string().optional() }),
  ),
  /** Missing if drill may not write. */
  longestGapMs: ms.optional(),
  /** Writes had not resumed after that gap when drill last looked. */
  isGapOpen: z.boolean().optional(),
  /** When no write was acknowledged for a second or longer. */
  gaps: z.array(z.object({ fromMs: ms, toMs: ms })),
});
export type Day = z.infer<typeof daySchema>;

type Stage = Day['stages'][number];

/** Days that were saved without kinds have them only in their titles. */
export function kindOf({ kind, title }: Stage): NonNullable<Stage['kind']> {
  if (kind !== undefined) return kind;
  if (/^(?:Drill(?! steady-state)|Fault)/.test(title)) return 'breaking';
  if (title.startsWith('Exercise')) return 'exercise';
  return title.startsWith('Pause') ? 'pause' : 'harmless';
}

/** How long people took after the first fault of the day, by the kind of their first note before the next fault. */
export function reactions({ stages, notes, hypothesis, cluster }: Day): Record<string, number> {
  const struck = stages.find(({ injectedMs }) => injectedMs !== undefined);
  // Days of 0.2 know only when their stages began.
  const begun = stages.find((stage) => !cluster && kindOf(stage) === 'breaking');
  const sinceMs = struck?.injectedMs ?? begun?.startedMs;
  if (sinceMs === undefined) return {};
  // A rolling restart or a transfer injects nothing, but disturbs the cluster, too.
  const nextMs = Math.min(
    ...stages
      .filter((stage) => ['breaking', 'exercise'].includes(kindOf(stage)))
      .map(({ startedMs = -Infinity, injectedMs = startedMs }) => injectedMs)
      .filter((beganMs) => beganMs > sinceMs),
  );
  const first = (kind: NoteKind): number | undefined =>
    notes.find((note) => note.kind === kind && note.t >= sinceMs && note.t < nextMs)?.t;
  // The next fault or stage waits for the recovery, so what breaks later has another cause.
  const following = stages.find(({ startedMs = 0 }) => startedMs > sinceMs);
  const goesOnMs = struck?.againMs ?? following?.startedMs ?? Infinity;
  const isCaused = ({ fromMs, toMs = Infinity }: z.infer<typeof spans>[number]): boolean =>
    fromMs < goesOnMs && toMs >= sinceMs;
  // A span is no recovery if it is still open or doubtful, or if it only closed because the data stopped.
  const ends = hypothesis.flatMap(({ broken, doubtful = [], missing }) =>
    doubtful.some(isCaused)
      ? Infinity
      : broken
          .filter(isCaused)
          .map(({ toMs = Infinity }) =>
            missing.some(({ fromMs }) => fromMs === toMs) ? Infinity : toMs,
          ),
  );
  const recoveredMs = Math.max(...ends);
  const found = {
    'Time until noticed': first('noticed'),
    'Time until diagnosed': first('diagnosed'),
    'Time until recovered': Number.isFinite(recoveredMs) ? recoveredMs : undefined,
  };
  return Object.fromEntries(
    Object.entries(found).flatMap(([name, t]) => (t === undefined ? [] : [[name, t - sinceMs]])),
  );
}

/** What is left to do, one sentence each. */
export function followUps({
  stages,
  notes,
  hypothesis,
  notices,
  state,
  reason,
  stoppedBy = state === 'stopped' ? reason : undefined,
  left,
}: Day): string[] {
  const times = ({ length }: readonly unknown[]): string =>
    length === 1 ? 'once' : `${length} times`;
  const isOver = state !== 'running' && state !== 'not-started';
  /** People note what they saw from the fault until the next stage with an expectation begins. */
  const isUnseen = (stage: Stage, index: number): boolean => {
    const next = stages.slice(index + 1).find(({ expected }) => expected !== undefined);
    const [fromMs = 0, toMs = Infinity] = [stage.injectedMs ?? stage.startedMs, next?.startedMs];
    return notes.every(({ t }) => t < fromMs || t > toMs);
  };
  return [
    ...(left === undefined ? [] : [left]),
    ...notices,
    ...stages.flatMap((stage, index) => {
      const { title, state: end, result, expected, startedMs } = stage;
      // A pause that was cut short or left out leaves nothing to do.
      if (kindOf(stage) === 'pause' && (end === 'stopped' || end === 'planned')) return [];
      if (end !== 'passed' && startedMs !== undefined) return [`${title}: ${result || end}`];
      if (startedMs === undefined) return isOver ? [`${title}: it did not run`] : [];
      // drill cannot judge what people expect to see.
      return expected !== undefined && isUnseen(stage, index)
        ? [`${title}: nobody noted whether this happened: ${expected}`]
        : [];
    }),
    ...hypothesis.flatMap(({ title, broken, doubtful = [], missing }) => [
      ...(broken.length === 0 ? [] : [`Did not hold ${times(broken)}: ${title}`]),
      ...(doubtful.length === 0 ? [] : [`Did not hold ${times(doubtful)}, ${byGap}: ${title}`]),
      ...(missing.length === 0 ? [] : [`Had no data ${times(missing)}: ${title}`]),
    ]),
    ...(stoppedBy === undefined ? [] : [`The day was stopped: ${stoppedBy}`]),
    ...notes.flatMap(({ kind, text }) => (kind === 'question' ? [`Open question: ${text}`] : [])),
  ];
}

/** The follow-ups as a Markdown checklist, in which all text stays text. */
export function checklist(day: Day): string {
  const { owner } = day.roles;
  const suffix = owner === undefined ? '' : ` (${owner})`;
  return followUps(day)
    .map((each) => `- [ ] ${plainWithLinks(`${each.replaceAll(/\s+/g, ' ')}${suffix}`)}\n`)
    .join('');
}
