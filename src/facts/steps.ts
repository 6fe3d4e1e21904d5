import { exitCode } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { rehearsalOf } from '../record/rehearsal.ts';
import { upAt, votersAt } from './cluster.ts';
import { wasIdle } from './idle.ts';
import { lengthOf } from './span.ts';
import { isExplained } from './stalled.ts';
import { onlyReads, writesOf } from './writes.ts';

/** One step of the drill. `running`: drill was killed during it, so it lasts until the end of the run. */
export interface Step
  extends
    Pick<JournalEventOf<'step.started'>, 'id' | 'effect' | 'role'>,
    Pick<JournalEventOf<'step.ended'>, 'error' | 'exitCode'> {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome: 'done' | 'failed' | 'running';
  /** Why it was not possible at its moment. */
  readonly skipped?: string;
}

/** Steps in order of their start. They may be nested: an end closes the latest open step of this name and id. */
export function stepsOf(
  run: Pick<RecordedRun, 'events'>,
  durationMs = run.events.at(-1)?.t ?? 0,
): Step[] {
  const steps: Step[] = [];
  const update = (isMeant: (step: Step) => boolean, change: Partial<Step>): void => {
    const index = steps.findLastIndex((one) => one.outcome === 'running' && isMeant(one));
    const open = steps[index];
    if (open !== undefined) steps[index] = { ...open, ...change };
  };
  for (const event of run.events) {
    if (event.type === 'step.started') {
      const { type: _, step: name, t: startMs, ...about } = event;
      steps.push({ ...about, name, startMs, endMs: durationMs, outcome: 'running' });
    } else if (event.type === 'step.ended') {
      const { type: _, id, step: name, t: endMs, ...end } = event;
      update((one) => one.name === name && one.id === id, { endMs, ...end });
    }
    for (const { action, reason } of observed({ events: [event] }, 'skipped'))
      update((one) => one.name === action, { skipped: reason });
  }
  return steps;
}

/** The step with which the drill broke off. It has not undone what it did, such as filling the database. */
export const brokenOffIn = (run: RecordedRun): Step | undefined => lastFailures(run)[0];

/** Whether the drill ended early in a step that says nothing about etcd, for example because Docker was too slow. */
export function wasAbandoned(run: RecordedRun): boolean {
  const step = lastFailures(run).at(-1);
  if (step?.exitCode === undefined) return false;
  return step.exitCode !== exitCode.violated || wasStalled(run, step);
}

/** The failed steps after which the drill did not go on, the outermost first. */
function lastFailures(run: RecordedRun): Step[] {
  const outside = failedOutsideSteps(run);
  if (outside !== undefined) return [outside];
  const loadEndMs = eventsOf(run, 'load.ended').at(-1)?.t ?? 0;
  const ended = stepsOf(run).filter(({ endMs }) => endMs < loadEndMs);
  const lastStartMs = ended.at(-1)?.startMs ?? 0;
  return ended.filter(({ outcome, endMs }) => outcome === 'failed' && endMs >= lastStartMs);
}

/** If the scenario failed outside of any step: the time since the last step or change of a fault, as a step. */
export function failedOutsideSteps(run: RecordedRun): Step | undefined {
  const failure = eventsOf(run, 'observation').findLast(({ name }) => name === 'broken-off');
  if (failure === undefined) return undefined;
  const { t: endMs, data } = failure;
  const last = run.events.findLast(({ type, t }) => t < endMs && /^(step|fault)\./.test(type));
  const ended = { outcome: 'failed', exitCode: Number(data['exitCode']) } as const;
  return { name: 'the scenario', startMs: last?.t ?? 0, endMs, ...ended };
}

/** What did not happen in time says nothing about etcd if stalls of the machine explain half of that time. */
export const wasStalled = (run: RecordedRun, step: Step): boolean =>
  isExplained(run, step, lengthOf(step) / 2);

/** The steps of the scenario with this id, or else those whose names begin with it, in the order they began. */
export function stepsWithId(run: RecordedRun, id: string): Step[] {
  const steps = ofScenario(stepsOf(run));
  const own = steps.filter((step) => step.id === id);
  return own.length > 0 ? own : steps.filter(({ name }) => name.startsWith(id));
}

/** Leaves out the steps that drill adds around a scenario, which may use the same titles. */
function ofScenario(all: readonly Step[]): Step[] {
  const steady = all.findIndex(({ role }) => role?.kind === 'steady');
  // The start of the cluster has failed.
  if (steady === -1 && all[0]?.role?.kind === 'added') return [];
  return all.slice(steady + 1).filter(({ role }) => role?.kind !== 'added');
}

type Part = Pick<Step, 'startMs' | 'endMs' | 'outcome'>;

/**
 * One recovery of a run, from the start of the outage to full service. Times are milliseconds of the run; without
 * an end, that of the last event.
 */
export interface Recovery extends Part {
  readonly title: string;
  /** Start of the outage. The recovery time counts from here. */
  readonly sinceMs: number;
  /** Of one that failed: whether etcd did not recover. Otherwise something else failed, such as the machine. */
  readonly failure?: { readonly violated: boolean; readonly error: string };
  /** It ended while the load was idle, or the write of a rehearsal failed: no write shows that the cluster served again. */
  readonly isUnseen?: true;
  /** The scenario ended it, but every later write failed. It is still running at the last one. */
  readonly isUnserved?: true;
  /** In order of their start. */
  readonly phases: readonly (Part & Pick<Step, 'id' | 'name'>)[];
}

/** The recoveries that a drill measured (`stage.recovery`), in their order. */
export function recoveriesOf(run: RecordedRun): Recovery[] {
  const steps = stepsOf(run);
  const starts = steps.flatMap(({ role }, index) => (role?.kind === 'recovery' ? [index] : []));
  return starts.flatMap((start, nth) => {
    const [whole, ...inside] = steps.slice(start, starts[nth + 1]);
    if (whole?.role?.kind !== 'recovery') return [];
    const phases = inside
      .filter(({ role }) => role?.kind === 'phase')
      .map((phase) => ({ ...(phase.id && { id: phase.id }), name: phase.name, ...partOf(phase) }));
    const { name: title, role, error = 'unknown error' } = whole;
    const violated = whole.exitCode === exitCode.violated;
    const failure = whole.outcome === 'failed' && { failure: { violated, error } };
    return untilServed(run, { title, sinceMs: role.sinceMs, ...partOf(whole), ...failure, phases });
  });
}

/** A scenario may end a recovery as soon as it has started the members. It lasts while clients still wait for a write. */
function untilServed(run: RecordedRun, recovery: Recovery): Recovery {
  const { startMs, endMs, outcome: ending, phases } = recovery;
  if (ending !== 'done') return recovery;
  const changes = [...eventsOf(run, 'member.state'), ...eventsOf(run, 'fault.injected')];
  const fromMs = Math.max(startMs, ...changes.map(({ t }) => t).filter((t) => t <= endMs));
  let hasWaited = false;
  let failedMs: number | undefined;
  for (const { failed, invokedMs, returnedMs } of writesOf(run)) {
    if (returnedMs < fromMs) continue;
    const isDone = !failed;
    if (returnedMs <= endMs) {
      if (isDone && invokedMs >= fromMs) return recovery;
      continue;
    }
    hasWaited ||= invokedMs <= endMs || !isDone;
    if (!isDone) {
      failedMs = returnedMs;
      continue;
    }
    if (!hasWaited) break;
    const last = { name: 'first write', startMs: endMs, endMs: returnedMs, outcome: ending };
    return { ...recovery, endMs: returnedMs, phases: [...phases, last] };
  }
  if (failedMs !== undefined)
    return { ...recovery, endMs: failedMs, outcome: 'running', isUnserved: true };
  const isRefused = rehearsalOf(run)?.restored?.write.kind === 'unknown';
  return isRefused || wasIdle(run, endMs) || onlyReads(run)
    ? { ...recovery, isUnseen: true }
    : recovery;
}

const partOf = ({ startMs, endMs, outcome }: Step): Part => ({ startMs, endMs, outcome });

/**
 * Where the time of a recovery went, for one line: a phase with an id has a sentence as its name. Before the recovery
 * begins, drill injects the fault, and the scenario may wait.
 */
export const recoveryParts = ({ sinceMs, startMs, phases }: Recovery) => [
  { name: 'until it began', tookMs: startMs - sinceMs },
  ...phases.map((phase) => ({ name: phase.id ?? phase.name, tookMs: lengthOf(phase) })),
];

/** From the start of the outage to the end. */
export const recoveryTimeMs = ({ sinceMs, endMs }: Recovery): number => endMs - sinceMs;

/** The observer may ask a member after the scenario did. */
const viewedWithinMs = 2000;

/** The scenario decides when a recovery ends, which may be before every member is back. */
export function serviceAfter(run: RecordedRun, { endMs }: Recovery): string {
  const up = upAt(run, endMs);
  const lacksLeader = (voter: string): boolean => {
    const views = eventsOf(run, 'view').filter(({ member }) => member === voter);
    const last = views.findLast(({ t }) => t <= endMs);
    const next = views.filter(({ t }) => endMs < t && t <= endMs + viewedWithinMs);
    return last !== undefined && [last, ...next].every(({ leader }) => leader === null);
  };
  const down = votersAt(run, endMs).filter((voter) => !up.has(voter) || lacksLeader(voter));
  return down.length === 0 ? 'full service' : `service without ${listed(down)}`;
}
