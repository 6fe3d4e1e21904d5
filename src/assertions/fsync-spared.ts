import { z } from 'zod';
import { type Fault, faultsOf } from '../facts/faults.ts';
import { wasCutShort } from '../facts/load-end.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { type FsyncTimes, fsyncTimes } from './evidence/fsync-times.ts';

/** Ten times what etcd recommends for the p99 of WAL syncs. */
const slowMs = 100;

const options = z.strictObject({
  /** Compares the faults with this name, instead of those with the trait `loads-disk`. */
  fault: z.string().optional(),
  /** Factor by which the p99 of syncs must be higher under the last fault than under the first. */
  times: z.number().positive(),
});

/**
 * Compares two faults that load a disk of one member: the first on another disk, the last on the disk of
 * its WAL. Under the last one, the p99 of WAL syncs must be at least `times` as long. Other load on the
 * machine slows down both, so the difference comes from the disk. Only the bounds of etcd's buckets decide.
 */
export const fsyncSpared = defineCheck(
  'fsync-spared',
  'Load on another disk slows down the WAL less than load on its own',
  judge,
  options,
);

function judge(run: RecordedRun, { fault, times }: z.output<typeof options>): Findings {
  const windows = faultsOf(run).filter(({ name, traits }) =>
    fault === undefined ? traits.has('loads-disk') : name === fault,
  );
  const which = fault === undefined ? 'faults that load a disk' : `\`${fault}\` faults`;
  const names = new Set(faultsOf(run).map(({ name }) => `\`${name}\``));
  if (fault !== undefined && windows.length === 0 && names.size > 0)
    return { gaps: [`The run has no fault named \`${fault}\`, only ${listed([...names])}`] };
  const [beside, on] = [windows[0], windows.at(-1)];
  if (beside === undefined || on === undefined || beside === on)
    return { skipped: `The comparison needs two ${which}, but this run has fewer` };
  const [member] = beside.targets;
  if (member === undefined || on.targets[0] !== member)
    return { skipped: `The ${which} were not on the same member` };

  // A throttle that comes and goes with the first load is part of it.
  const [first = beside] = faultsOf(run).filter(
    ({ targets, endsMs }) =>
      targets.includes(member) && beside.injectingMs <= endsMs && endsMs <= on.injectingMs,
  );
  const before = fsyncTimes(run, member, { startMs: 0, endMs: first.injectingMs });
  const [spared, struck] = [beside, on].map(({ injectedMs, endsMs }) =>
    fsyncTimes(run, member, { startMs: injectedMs, endMs: endsMs }),
  );
  const found = {
    counts: { syncsBeside: spared?.syncs ?? 0, syncsOn: struck?.syncs ?? 0 },
    measurements: [
      measured(member, 'before', 'without load', before),
      measured(member, 'beside', during(run, beside), spared),
      measured(member, 'on', during(run, on), struck),
    ],
  };
  const doubts = [...beside.doubts, ...on.doubts];
  if (spared === undefined || struck === undefined || doubts.length > 0) {
    const gaps = doubts.length > 0 ? doubts : [`${member} reported no WAL syncs during one of the faults`]; // oxfmt-ignore
    return { ...found, gaps, held: '' };
  }
  return { ...found, ...compare(run, { before, spared, struck }, times) };
}

interface Compared {
  readonly before: FsyncTimes | undefined;
  readonly spared: FsyncTimes;
  readonly struck: FsyncTimes;
}

function compare(run: RecordedRun, { before, spared, struck }: Compared, times: number): Findings {
  const seen = struck.p99Ms / spared.p99Ms;
  const held = `WAL syncs about ${seen.toFixed(1)}× slower on a busy disk (expected ${times}×): p99 ${at(struck)}, not ${at(spared)}`;
  const unknown = (why: string): Findings => ({ gaps: [`${held}, ${why}`] });
  const [least, most] = [struck.overMs / spared.atMostMs, struck.atMostMs / spared.overMs];
  if (least >= times) return { held };
  if (before !== undefined && before.p99Ms > slowMs)
    return unknown(`but ${at(before)} even without load: the disk is too slow to compare`);
  if (before !== undefined && spared.p99Ms < times * before.p99Ms)
    return unknown(`and ${at(before)} without load: the load is too weak to compare the disks`);
  if (struck.atMostMs === Infinity)
    return unknown(`but etcd does not measure how much longer than ${at(struck)} syncs took`);
  if (most > times)
    return unknown(
      `but etcd measures no finer than between ${least.toFixed(1)}× and ${most.toFixed(1)}×`,
    );
  return wasCutShort(run) ? unknown('but the run was stopped') : { violations: [held] };
}

const at = ({ p99Ms }: FsyncTimes): string => formatDuration(Math.round(p99Ms));

const measured = (member: string, name: string, when: string, times: FsyncTimes | undefined) =>
  times &&
  measurement(`fsync.p99.${member}.${name}`, `WAL sync p99 of ${member} ${when}`, times.p99Ms);

/** Other faults of that member, such as a throttle, have their share in the time. */
function during(run: RecordedRun, fault: Fault): string {
  const active = faultsOf(run).filter(
    ({ targets, injectingMs, endsMs }) =>
      targets.includes(fault.targets[0] ?? '') &&
      injectingMs < fault.endsMs &&
      fault.injectedMs < endsMs,
  );
  return `with ${listed((active.length > 0 ? active : [fault]).map(({ title }) => `"${title}"`))}`;
}
