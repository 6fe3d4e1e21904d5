import { z } from 'zod';
import { absences, absentMs } from '../facts/absences.ts';
import { votersAt } from '../facts/cluster.ts';
import { reducedLoad } from '../facts/external.ts';
import { type Fault, faultsOf } from '../facts/faults.ts';
import { idleMs } from '../facts/idle.ts';
import { sendingEndMs } from '../facts/load-end.ts';
import { quorum } from '../facts/quorum.ts';
import { outOfReach, withoutQuorum } from '../facts/service.ts';
import { lengthOf, overlaps, totalMs, without } from '../facts/span.ts';
import { stalledMs } from '../facts/stalled.ts';
import { type Duration, durationMs, formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { acknowledgedWrite } from '../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { fsyncTimes } from './evidence/fsync-times.ts';
import { butStalled } from './time/excuses.ts';

/** How long a fault lasts unless the run asks for less. */
const usualMs = 10_000;

/** Nobody asks for a shorter fault. Whoever writes 5 means seconds, but a number without a unit is in milliseconds. */
const leastMs = 100;

/** The share of the time in slow syncs that explains missing writes. A histogram may show only half of the real share. */
const slowShare = 0.15;

/** With a quorum for less of its time, a fault may allow few writes. */
const keptShare = 0.9;

const options = z.strictObject({
  writesDuringFault: z.number().nonnegative().default(500),
  faultLasted: durationOption.default(usualMs),
});

/**
 * Guards the other checks: passes only if every fault was verified and stayed active for `faultLasted` under load (or
 * for the run's parameter `hold`, if that is less), and if at least `writesDuringFault` writes were
 * acknowledged meanwhile, unless the quorum was lost for a tenth of that time. Never fails: otherwise the run is inconclusive.
 */
export const exercised = defineCheck(
  'exercised',
  'The fault took effect for long enough and under enough load',
  judge,
  options,
);

interface Needs {
  readonly writes: number;
  readonly lastedMs: number;
}

function judge(
  run: RecordedRun,
  { writesDuringFault, faultLasted }: z.output<typeof options>,
): Findings {
  const windows = underLoad(run);
  const writes = Math.ceil(writesDuringFault / reducedLoad(run));
  const requiredMs = Math.min(faultLasted, askedHoldMs(run) ?? Infinity);
  const { total, during, meanwhile } = acknowledged(run, windows);
  const lost = [...withoutQuorum(run), ...outOfReach(run)];
  const keepsQuorum = ({ injectedMs, endsMs }: Fault): boolean => {
    const active = { startMs: injectedMs, endMs: endsMs };
    return totalMs(without(active, lost)) >= keptShare * lengthOf(active);
  };
  const gaps = windows.flatMap((window, index) =>
    shortcomings(run, window, during[index] ?? 0, keepsQuorum(window), {
      writes,
      lastedMs: requiredMs,
    }),
  );
  if (windows.length === 0) gaps.push('No fault was injected');
  if (total === 0) gaps.push('No write was acknowledged in the whole run');
  const shortest = Math.min(...windows.map((window) => lasted(run, window)));
  if (requiredMs > 0 && requiredMs < leastMs && shortest < usualMs)
    gaps.push(
      `A fault of ${formatDuration(requiredMs)} was enough for this check, which shows nothing. Give durations a unit, for example "5s": numbers alone are milliseconds`,
    );
  const isCutShort = requiredMs < faultLasted && faultLasted !== usualMs;
  const usually = isCutShort ? faultLasted : usualMs;
  const short = shortest < usually ? ` (usually ${formatDuration(usually)})` : '';
  const active =
    windows.length === 1 ? 'Fault active for' : `${windows.length} faults active for at least`;
  const isMomentary = eventsOf(run, 'fault.injecting').every(({ momentary }) => momentary);
  const time = `${formatDuration(shortest)}${short}`;
  const told = isMomentary
    ? `Watched for ${time} after ${windows.length === 1 ? 'the' : 'each'} injection`
    : `${active} ${time}`;
  return {
    gaps,
    counts: { faults: windows.length, writes: total, writesDuringFaults: meanwhile },
    measurements: [
      !isMomentary &&
        measurement(
          'fault.lasted',
          windows.length > 1 ? 'Shortest fault' : 'Fault active',
          shortest,
        ),
    ],
    held: `${told}, ${amount(meanwhile, 'write')} acknowledged meanwhile`,
  };
}

/** A fault proves nothing about clients once they have stopped. */
function underLoad(run: RecordedRun): Fault[] {
  const ended = eventsOf(run, 'load.ended').at(-1);
  const loadEndMs = ended === undefined ? Infinity : sendingEndMs(ended);
  return faultsOf(run).map((window) => ({
    ...window,
    endsMs: Math.min(window.endsMs, window.endMs, loadEndMs),
  }));
}

/** Drills call the time a fault is left in place `hold`. In those of users it may be a word. */
function askedHoldMs(run: RecordedRun): number | undefined {
  const hold = eventsOf(run, 'run.started')[0]?.parameters['hold'];
  try {
    return durationMs(hold as Duration);
  } catch {
    return undefined;
  }
}

/** Acknowledged writes of the whole run, of each fault, and of all faults, which may overlap. */
function acknowledged(run: RecordedRun, windows: readonly Fault[]) {
  const during = windows.map(() => 0);
  const absent = windows.map((window) => absences(run, window));
  let total = 0;
  let meanwhile = 0;
  for (const operation of run.history.operations()) {
    if (!acknowledgedWrite(operation)) continue;
    total += 1;
    let isMeanwhile = false;
    for (const [index, { injectedMs, endsMs }] of windows.entries()) {
      const t = operation.returnedMs;
      if (t < injectedMs || t >= endsMs) continue;
      if (absent[index]?.some(({ startMs, endMs }) => startMs <= t && t < endMs)) continue;
      during[index] = (during[index] ?? 0) + 1;
      isMeanwhile = true;
    }
    if (isMeanwhile) meanwhile += 1;
  }
  return { total, during, meanwhile };
}

function shortcomings(
  run: RecordedRun,
  window: Fault,
  writes: number,
  quorumRemained: boolean,
  needs: Needs,
): string[] {
  if (window.doubts.length > 0) return [...window.doubts];
  const gaps: string[] = [];
  const [took, required] = [formatDuration(lasted(run, window)), formatDuration(needs.lastedMs)];
  // A timer may fire a little early.
  if (lasted(run, window) < needs.lastedMs && took !== required)
    gaps.push(
      `"${window.title}" lasted only ${took} (${required} required)${absentMs(run, window) > 0 ? ', without the time in which its target was down or removed' : ''}`,
    );
  // Enough acknowledged writes show a load, too: the scenario may send its own.
  const loadedMs =
    lasted(run, window) - idleMs(run, { startMs: window.injectedMs, endMs: window.endsMs });
  if (
    loadedMs < Math.min(lasted(run, window), needs.lastedMs) &&
    writes < Math.max(1, needs.writes)
  )
    gaps.push(
      `"${window.title}" lasted only ${formatDuration(loadedMs)} under load (${required} required)`,
    );
  if (quorumRemained && writes < needs.writes)
    gaps.push(
      `Only ${amount(writes, 'write')} acknowledged during "${window.title}" (${needs.writes} required)${butSlowMachine(run, window)}`,
    );
  return gaps;
}

/** Names a stall, or slow disks of most voters that no fault caused. */
function butSlowMachine(run: RecordedRun, fault: Fault): string {
  const active = { startMs: fault.injectedMs, endMs: fault.endsMs };
  const stalled = stalledMs(run, active);
  if (stalled > 0) return butStalled(stalled);
  const meanwhile = faultsOf(run).filter((each) =>
    overlaps({ startMs: each.injectedMs, endMs: each.endsMs }, active),
  );
  if (meanwhile.some(slowsSyncs)) return '';
  const voters = votersAt(run, active.startMs);
  const slowMs =
    voters
      .map((member) => fsyncTimes(run, member, active)?.slowMs ?? 0)
      .toSorted((one, other) => other - one)[quorum(voters.length) - 1] ?? 0;
  const share = Math.min(1, slowMs / lengthOf(active));
  return share >= slowShare
    ? `, but the disks were slow: most members spent at least ${Math.floor(100 * share)}% of that time in slow WAL syncs`
    : '';
}

const slowsSyncs = ({ loadsHost, traits }: Fault): boolean =>
  loadsHost || traits.has('slows') || traits.has('may-end-etcd');

const lasted = (run: RecordedRun, fault: Fault): number =>
  Math.max(0, fault.endsMs - fault.injectedMs - absentMs(run, fault));
