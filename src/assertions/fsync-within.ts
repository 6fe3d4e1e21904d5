import { z } from 'zod';
import { membersAt, upAt, votersAt } from '../facts/cluster.ts';
import { type Fault, faultsOf, mayAct } from '../facts/faults.ts';
import { quorum } from '../facts/quorum.ts';
import { segmentsIn } from '../facts/timeline.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, durationOption, type Findings, measurement, worst } from './assertion.ts';
import { type FsyncTimes, fsyncTimes } from './evidence/fsync-times.ts';

const options = z.strictObject({
  p99: durationOption,
  /** `quorum`: the fastest majority, which is enough to commit a write; `targets`: every member with the fault. */
  of: z.enum(['quorum', 'targets']),
});

/**
 * During each fault, the p99 of WAL syncs is at most `p99`, by the members' own histogram
 * (`etcd_disk_wal_fsync_duration_seconds`, sampled every second). For `quorum` the slowest member of the
 * fastest majority counts. Every member is measured, also before the first fault. The buckets end at 1, 2, 4 … 8192 ms: any other
 * limit is inconclusive if the p99 is in its bucket.
 */
export const fsyncWithin = defineCheck('fsync-within', 'The WAL is synced in time', judge, options);

function judge(run: RecordedRun, asked: z.output<typeof options>): Findings {
  const windows = faultsOf(run);
  if (windows.length === 0) return { skipped: 'No fault was injected' };
  const found = windows.map((window) => judgeFault(run, window, asked));
  return {
    violations: found.flatMap(({ broken }) => broken),
    gaps: found.flatMap(({ gaps }) => gaps),
    counts: { faults: windows.length, syncs: found.reduce((sum, { syncs }) => sum + syncs, 0) },
    measurements: worst(found.flatMap(({ measurements }) => measurements)),
    held: found.map(({ held }) => held).join('. '),
  };
}

function judgeFault(
  run: RecordedRun,
  window: Fault,
  { p99: boundMs, of }: z.output<typeof options>,
) {
  const { title, injectingMs, injectedMs, endsMs } = window;
  const members = (of === 'quorum' ? votersAt : membersAt)(run, injectingMs);
  const firstMs = Math.min(...faultsOf(run).map((fault) => fault.injectingMs));
  const times = members.map((member) => ({
    member,
    before: fsyncTimes(run, member, { startMs: 0, endMs: firstMs }),
    during: fsyncTimes(run, member, { startMs: injectedMs, endMs: endsMs }),
  }));
  // A member that could sync nothing, or did not answer, is slower than any that did.
  const slowestOf = (paces: readonly Pace[]): Pace | undefined => {
    const byPace = paces.toSorted((one, other) => one.p99Ms - other.p99Ms);
    return of === 'quorum'
      ? byPace[quorum(members.length) - 1]
      : byPace.findLast(({ member }) => window.targets.includes(member));
  };
  const slowest = slowestOf(
    times.map(({ member, during }) => ({ member, ...always(Infinity), ...during })),
  );
  const measurements = times.flatMap(({ member, before, during }) => [
    ...(before ? [measurement(`fsync.p99.${member}.before`, `WAL sync p99 of ${member} before the fault`, before.p99Ms)] : []), // oxfmt-ignore
    ...(during ? [measurement(`fsync.p99.${member}`, `WAL sync p99 of ${member} under the fault`, during.p99Ms)] : []), // oxfmt-ignore
  ]);
  const syncs = times.reduce((sum, { during }) => sum + (during?.syncs ?? 0), 0);
  const none = slowest === undefined || slowest.p99Ms === Infinity;
  const isUnknown = !none && slowest.overMs < boundMs && boundMs < slowest.atMostMs;
  const stalled = members.filter((member) => isStalled(run, window, member));
  const doubt =
    of === 'quorum'
      ? quorumDoubt(run, window, times, stalled, boundMs)
      : hiddenStalls(stalled.filter((member) => window.targets.includes(member)));
  const gaps = [
    ...window.doubts,
    ...(!none && slowest.atMostMs <= boundMs ? doubt : []),
    ...(of === 'quorum' && !none ? unmeasured(run, window, times, boundMs) : []),
    ...(none ? [`Too few members reported WAL syncs during "${title}"`] : []),
    ...(isUnknown ? [whyUnknown(slowest, title, boundMs)] : []),
  ];
  if (gaps.length > 0 || none) return { broken: [], gaps, held: '', syncs, measurements };
  const whose = of === 'quorum' ? `slowest in the quorum: ${slowest.member}` : slowest.member;
  const isWithin = slowest.atMostMs <= boundMs;
  const p99 = isWithin
    ? `at most ${formatDuration(slowest.atMostMs)}`
    : `over ${formatDuration(slowest.overMs)}`;
  const held = `WAL sync p99 ${p99} (limit ${formatDuration(boundMs)}), ${whose}`;
  if (isWithin) return { broken: [], gaps, held, syncs, measurements };
  // A stall explains only the syncs near it.
  const calm = slowestOf(
    times.map(({ member, during }) => ({
      member,
      ...always(during === undefined ? Infinity : 0),
      ...fsyncTimes(run, member, { startMs: injectedMs, endMs: endsMs }, { calm: true }),
    })),
  );
  const unlessStalled = { fromMs: injectedMs, toMs: endsMs, forMs: slowest.p99Ms - boundMs };
  const isSlowAnyway = calm !== undefined && calm.overMs >= boundMs;
  const broken = [{ message: held, ...(!isSlowAnyway && { unlessStalled }) }];
  return { broken, gaps, held, syncs, measurements };
}

type Times = readonly { member: string; during: FsyncTimes | undefined }[];

/** Why fast syncs may not have made a quorum all the time. Members may have been away at once, or in turn. */
function quorumDoubt(
  run: RecordedRun,
  window: Fault,
  times: Times,
  stalled: readonly string[],
  boundMs: number,
): string[] {
  const changed = eventsOf(run, 'membership')
    .filter(
      ({ t, standing }) => standing !== 'learner' && window.injectingMs < t && t < window.endsMs,
    )
    .map(({ member }) => member);
  const away = [...new Set([...awayDuring(run, window), ...stalled, ...changed])];
  const slow = times.filter(({ during }) => during && during.atMostMs > boundMs);
  const fast = times.filter(
    (each) => each.during && !slow.includes(each) && !away.includes(each.member),
  );
  const added = changed.filter((name) => times.every(({ member }) => member !== name));
  if (fast.length >= quorum(times.length + new Set(added).size)) return [];
  if (slow.length === 0) return hiddenStalls(stalled);
  const disks = listed(slow.map(({ member }) => member));
  return [
    `Without ${listed(away)} for a part of "${window.title}", the quorum may have needed the slow disk of ${disks}`,
  ];
}

/** A member that drill cannot reach may still make a fast quorum, unless it is away or slowed down. */
function unmeasured(run: RecordedRun, window: Fault, times: Times, boundMs: number): string[] {
  const hindered = [
    ...awayDuring(run, window),
    ...faultsOf(run)
      .filter(
        (fault) => fault.traits.has('slows') && mayAct(fault, window.injectedMs, window.endsMs),
      )
      .flatMap(({ targets }) => targets),
  ];
  const up = upAt(run, window.injectedMs);
  const silent = times.flatMap(({ member, during }) =>
    !during && up.has(member) && !hindered.includes(member) ? member : [],
  );
  const lacking =
    quorum(times.length) - times.filter(({ during }) => during && during.overMs < boundMs).length;
  return 0 < lacking && lacking <= silent.length
    ? [
        `${listed(silent)} reported no WAL syncs during "${window.title}", but may have been in the quorum`,
      ]
    : [];
}

const hiddenStalls = (stalled: readonly string[]): string[] =>
  stalled.length > 0 ? [`The p99 of WAL syncs does not show the stalls of ${listed(stalled)}`] : [];

/** A stall is one sync among hundreds. */
const isStalled = (run: RecordedRun, window: Fault, member: string): boolean =>
  faultsOf(run).some(
    ({ traits, targets, injectedMs, endsMs }) =>
      traits.has('stalls-disk') &&
      targets.includes(member) &&
      injectedMs < window.endsMs &&
      window.injectedMs < endsMs,
  );

/** Members that were down, cut off or behind a bad link for some of the time. */
function awayDuring(run: RecordedRun, { injectedMs, endsMs }: Fault): string[] {
  const away = segmentsIn(run, { startMs: injectedMs, endMs: endsMs }).flatMap(
    ({ atWorst: { isolated, stranded, down } }) => [...isolated, ...stranded, ...down],
  );
  return [...new Set(away)];
}

type Pace = Pick<FsyncTimes, 'p99Ms' | 'overMs' | 'atMostMs'> & { readonly member: string };

const always = (ms: number) => ({ p99Ms: ms, overMs: ms, atMostMs: ms });

function whyUnknown({ member, overMs, atMostMs }: Pace, title: string, boundMs: number): string {
  const unchecked = `so the limit of ${formatDuration(boundMs)} cannot be checked`;
  return atMostMs === Infinity
    ? `WAL sync p99 of ${member} over ${formatDuration(overMs)} during "${title}": etcd does not measure how much, ${unchecked}`
    : `WAL sync p99 of ${member} between ${overMs} and ${atMostMs} ms during "${title}": etcd measures no finer, ${unchecked}. Use one of these as the limit`;
}
