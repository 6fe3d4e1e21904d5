import { randomInt } from 'node:crypto';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { exitCode } from '../src/lib/errors.ts';
import type { JournalEvent } from '../src/record/journal/events.ts';
import { type Run, drill, startRun } from '../test/fixtures/drill.ts';
import { difference } from '../test/fixtures/as-before.ts';
import type { Observer } from '../test/fixtures/docker/observer.ts';
import { awaitEvent } from './await-event.ts';
import type { Moment, PlannedKill } from './kill-plan.ts';

export type Kill = PlannedKill & (Spared | (Killed & Seen));

/** The run ended by itself, or was killed before or after its fault. */
type Spared = { readonly state: 'missed' | 'refused'; readonly why: string };

interface Killed {
  /** The actual phase of the fault, which may differ from the plan. */
  readonly struck: Moment;
  /** Left on the engine and its host after `drill clean`. */
  readonly leftovers: readonly string[];
}

/** `differs`: what was not restored when the lease expired. */
type Seen =
  | { readonly state: 'healed'; readonly healedMs: number }
  | { readonly state: 'left-on'; readonly differs: readonly string[] };

/** Time from the runner's death until the fault must be reverted. */
const leaseMs = 10_000;
const lookEveryMs = 1500;
const file = fileURLToPath(new URL('kill-drill.ts', import.meta.url));

/** The first event of each phase, and the maximum delay until the kill. */
const begins = {
  inject: { event: 'fault.injecting', atMostMs: 20 },
  prove: { event: 'fault.injected', atMostMs: 30 },
  hold: { event: 'fault.proved', atMostMs: 1000 },
  heal: { event: 'fault.healing', atMostMs: 20 },
} as const;

/**
 * Kills a runner with `kill -9` in the planned phase of its fault, checks from outside that the fault is
 * reverted within the lease, and runs `drill clean`.
 */
export async function killOnce(planned: PlannedKill, observer: Observer): Promise<Kill> {
  const hold = planned.moment === 'heal' ? '300ms' : '60s';
  const settings = [`fault=${planned.fault}`, `hold=${hold}`];
  if (observer.host.includes('device-mapper')) settings.push('mapper=true');
  const words = settings.flatMap((each) => ['--set', each]);
  // An engine on another host must publish its ports there.
  const publish = process.env['DRILL_TEST_PUBLISH'];
  if (publish !== undefined) words.push('--publish', publish);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'drill-kill-'));
  const env = { DRILL_SOAK_BEGIN: join(folder.path, 'begin') };
  await using run = await startRun([file, ...words, '--reporter', 'json'], { env });
  try {
    // After the steady state: before, the processes are still starting.
    await awaitEvent(run, 'step.ended');
    // The observer lists only processes that have run for two seconds, and etcd may be younger.
    await pause(2000);
    const look = (): Promise<string[]> => observer.observe(run.name);
    const before = run.running() ? await look() : [];
    await writeFile(env.DRILL_SOAK_BEGIN, '');
    await awaitEvent(run, begins[planned.moment].event);
    await pause(randomInt(begins[planned.moment].atMostMs));
    if (!run.running()) return { ...planned, ...(await endedItself(run)) };
    run.signal('SIGKILL');
    const killedAt = performance.now();
    await run.ended;
    const struck = momentOf(run.events());
    if (struck === undefined)
      return { ...planned, state: 'missed', why: `killed after ${lastOfFault(run.events())}` };

    const seen = await watchLease(before, look, killedAt);
    const cleaned = await drill(['clean', run.name]);
    const leftovers = await observer.left(run.name);
    if (cleaned.exitCode !== exitCode.held) leftovers.push(cleaned.stderr);
    return { ...planned, ...seen, struck, leftovers };
  } finally {
    if ((await observer.left(run.name)).length > 0) await drill(['clean', run.name]);
  }
}

/** The phase of the fault at the end of the journal; undefined before and after the fault. */
function momentOf(events: readonly JournalEvent[]): Moment | undefined {
  const last = lastOfFault(events);
  return (Object.keys(begins) as Moment[]).find((moment) => begins[moment].event === last);
}

const lastOfFault = (events: readonly JournalEvent[]): string | undefined =>
  events.findLast(({ type }) => type.startsWith('fault.'))?.type;

async function endedItself(run: Run): Promise<Spared> {
  const ended = await run.ended;
  const { reasons } = run.json();
  return ended.exitCode === exitCode.couldNotRun
    ? { state: 'refused', why: reasons.join('; ') }
    : { state: 'missed', why: `exit ${String(ended.exitCode)}: ${reasons.join('; ')}` };
}

/** Always watches until the lease expires: the runner's last requests may still take effect. */
async function watchLease(
  before: readonly string[],
  look: () => Promise<string[]>,
  killedAt: number,
): Promise<Seen> {
  let differs: string[] = [];
  let healedMs = 0;
  do {
    await pause(lookEveryMs);
    const differed = differs.length > 0;
    differs = difference(before, await look());
    if (differed && differs.length === 0) healedMs = performance.now() - killedAt;
  } while (performance.now() - killedAt < leaseMs);
  return differs.length > 0 ? { state: 'left-on', differs } : { state: 'healed', healedMs };
}
