import { median } from 'simple-statistics';
import { z } from 'zod';
import { retentionSeconds } from '../etcd/go-duration.ts';
import { defaultQuotaBytes } from '../etcd/quota.ts';
import { isExternal } from '../facts/external.ts';
import { faultsOf } from '../facts/faults.ts';
import { wasCutShort } from '../facts/load-end.ts';
import type { Span } from '../facts/span.ts';
import { stepsOf } from '../facts/steps.ts';
import { bytes, count, duration, quantity } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { bytesIn } from '../record/history/bytes-in.ts';
import {
  eventsOf,
  type Observed,
  observed,
  type RecordedRun,
} from '../record/journal/recorded-run.ts';
import type { Measurement } from '../record/verdict.ts';
import { atLeastIf, defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { exitReason } from './evidence/exit-reason.ts';
import { mostOfOthers } from './time/excuses.ts';

/** Two measurements of the same machine differ by less, unless other programs disturb them. */
const mostNoise = 0.1;
/** A byte of a small value takes more room than one of a large value, so the growth cannot be split by bytes. */
const leastShare = 0.8;
const hourMs = 3_600_000;
const noticedWithinMs = 5000;

const options = z.strictObject({
  /** 99 of 100 requests are answered within this time. */
  p99: durationOption,
  /** Requests per second. */
  atLeast: z.number(),
});

/** How many requests per second the cluster answers in time, and what keeps it from more (`findCapacity`). */
export const capacity = defineCheck(
  'capacity',
  'The cluster answers enough requests in time',
  judge,
  options,
);

/** A scenario may search several times, such as before and under a fault. The lowest capacity speaks for all. */
function judge(run: RecordedRun, asked: z.output<typeof options>): Findings {
  const paces = observed(run, 'pace');
  // Each call of `findCapacity` begins with the same pace, and never repeats it in its first search.
  const starts = paces.flatMap(({ search, perSecond }, index) =>
    search === 1 && perSecond === paces[0]?.perSecond ? index : [],
  );
  const found = starts
    .map((start, nth) => judgeCall(run, paces.slice(start, starts[nth + 1]), asked))
    .toSorted((one, other) => one.value - other.value);
  return {
    ...found[0],
    violations: found.flatMap(({ violations = [] }) => violations),
    gaps: [found.length === 0 && 'No load was sent', ...found.flatMap(({ gaps = [] }) => gaps)],
    counts: { paces: paces.length, requests: paces.reduce((sum, { sent }) => sum + sent, 0) },
  };
}

type Pace = Observed<'pace'>;
type Asked = z.output<typeof options>;

function judgeCall(
  run: RecordedRun,
  paces: readonly Pace[],
  asked: Asked,
): Findings & { readonly value: number } {
  const searched = searchOf(run, paces, asked);
  const { value, most, atLimit, late, isOpen, isUntried, isShared } = searched;
  const { p99: p99Ms, atLeast } = asked;
  const misjudged = paces.filter(
    ({ isSustained, p99Ms: tookMs }) =>
      tookMs !== null && (isSustained ? tookMs > p99Ms : tookMs <= p99Ms),
  );
  if (misjudged.some(({ isSustained }) => isSustained || value < atLeast)) {
    const other = `\`findCapacity\` searched with another limit than ${duration(p99Ms)}. Give it the same \`p99Ms\` as this check`;
    return { value, gaps: [other] };
  }
  const exit = exitUnderLoad(run, paces);
  if (exit !== undefined) return { value, gaps: [exit] };
  const limit = atLimit
    ? `. The limit is ${bottleneckIn(run, atLimit, wasLate(atLimit, p99Ms))}`
    : '';
  const absent = paces[0]?.without ? `, without ${paces[0].without}, which did not serve` : '';
  const told = `${count(value)} requests per second within ${duration(p99Ms)} (required: ${count(atLeast)})${absent}${limit}`;
  const isBound = late !== undefined || isOpen;
  return {
    value,
    violations: [most < atLeast && !isBound && !isShared && !isUntried && `Only ${told}`],
    gaps: doubtsOf(searched, atLeast, told, limit),
    measurements: [
      atLeastIf(
        isBound || misjudged.length > 0,
        measurement('capacity', 'Requests per second', value, 'per-second'),
      ),
      ...(isOpen ? [] : growth(run, paces, value)),
    ],
    held: told,
  };
}

/** What the search and its repetition found. */
function searchOf(run: RecordedRun, paces: readonly Pace[], { p99: p99Ms, atLeast }: Asked) {
  const found = [1, 2].flatMap((nth) => {
    const own = paces.filter(({ search }) => search === nth);
    const sustained = own.filter(({ isSustained }) => isSustained);
    return own.length === 0 ? [] : Math.max(0, ...sustained.map(({ perSecond }) => perSecond));
  });
  const [first = 0, second = first] = found;
  const [value, most] = [Math.min(first, second), Math.max(first, second)];
  const missedAbove = (rate: number): Pace | undefined =>
    paces
      .filter(({ isSustained, perSecond }) => !isSustained && perSecond > rate)
      .toSorted((one, other) => one.perSecond - other.perSecond)[0];
  const tooFast = missedAbove(value);
  // A pace that the other search exceeded shows noise, not what was busy.
  const atLimit = missedAbove(most) ?? tooFast;
  const hasEnded = !wasCutShort(run) && stepsOf(run).every(({ outcome }) => outcome !== 'failed');
  const differ = most > value * (1 + mostNoise) || (value < atLeast && atLeast <= most);
  // A second search that broke off has found less than it would have.
  const isUntried = most < atLeast && atLeast < (missedAbove(most)?.perSecond ?? 0);
  return {
    first,
    second,
    value,
    most,
    atLimit,
    late: [tooFast, atLimit].find((pace) => pace !== undefined && wasLate(pace, p99Ms)),
    isShared: tooFast !== undefined && tooFast.busyBefore >= mostOfOthers,
    isNoisy: differ && hasEnded,
    isUntried,
    isOpen: tooFast === undefined || (!hasEnded && (differ || isUntried)),
  };
}

/** Whether drill sent its requests late. */
const wasLate = ({ lateMs }: Pace, p99Ms: number): boolean => lateMs > p99Ms / 2;

function doubtsOf(
  searched: ReturnType<typeof searchOf>,
  atLeast: number,
  told: string,
  limit: string,
) {
  const { first, second, value, most, atLimit, late, isOpen, isUntried, isShared, isNoisy } =
    searched;
  return [
    isOpen && 'The run ended before the limit was found',
    isUntried &&
      !isOpen &&
      `The limit lies between ${count(most)} and ${count(atLimit?.perSecond ?? 0)} requests per second, as does the required rate (${count(atLeast)})`,
    late &&
      value < atLeast &&
      `drill could not send ${count(late.perSecond)} requests per second in time on this machine`,
    isShared && !late && value < atLeast && `Only ${told}. Repeat it on a quiet machine`,
    isNoisy &&
      `The machine is too noisy: one search found ${count(first)} requests per second, the other ${count(second)}${limit}`,
  ];
}

function exitUnderLoad(run: RecordedRun, paces: readonly Pace[]): string | undefined {
  const exit = eventsOf(run, 'member.state').find(
    ({ t, state }) => state === 'exited' && t > (paces[0]?.beganMs ?? 0),
  );
  if (exit === undefined || exit.t > loadEndMs(run, paces)) return undefined;
  const why = exit.detail === undefined ? '' : `: ${exitReason(exit.detail)}`;
  return `The limit is unknown, because ${exit.member} exited under the load${why}`;
}

/** A load step that an exit breaks off has no pace, and drill may notice the exit only after it. */
function loadEndMs(run: RecordedRun, paces: readonly Pace[]): number {
  const lastMs = paces.at(-1)?.t ?? 0;
  const next = stepsOf(run).find(({ startMs }) => startMs >= lastMs);
  const brokeOff = next?.outcome === 'failed' && next.role?.kind === 'pace';
  return brokeOff ? next.endMs + noticedWithinMs : lastMs;
}

/** By how much this load makes the database grow, and when it reaches its quota, if nothing is compacted. */
function growth(
  run: RecordedRun,
  paces: readonly Pace[],
  perSecond: number,
): (Measurement | false)[] {
  // The writes of others are not in the history.
  if (run.history.began !== undefined) return [];
  const [from, to] = [paces[0]?.beganMs ?? 0, paces.at(-1)?.t ?? 0];
  const samples = eventsOf(run, 'metrics').filter(({ t }) => t >= from && t <= to);
  // One member may be cut off, or catch up.
  const used = [...Map.groupBy(samples, ({ member }) => member).values()]
    .map((own) =>
      own.flatMap(({ values }) => values['etcd_mvcc_db_total_size_in_use_in_bytes'] ?? []),
    )
    .filter((sizes) => sizes.length > 1);
  const grown = used.map((sizes) => Math.max(...sizes) - Math.min(...sizes));
  const usedBefore = Math.max(...used.map((sizes) => Math.min(...sizes)));
  if (grown.length === 0) return [];
  const answered = paces.reduce((sum, pace) => sum + pace.answered, 0);
  // Older journals lack it. With NaN, the load gets all growth, and no overhead is reported.
  const putBytes = paces.reduce((sum, pace) => sum + (pace.putBytes ?? NaN), 0);
  const share = shareOfLoad(run, { startMs: from, endMs: to }, putBytes);
  if (share < leastShare) return [];
  const grownBytes = share * median(grown);
  const perRequest = grownBytes / answered;
  if (!(perRequest > 0) || perSecond === 0 || putBytes === 0) return [];
  if (compactsBy(run, answered, to)) return [];
  const quota = Number(eventsOf(run, 'run.started')[0]?.spec['quotaBytes'] ?? defaultQuotaBytes);
  const perMs = (perRequest * perSecond) / 1000;
  return [
    measurement('db.growth', 'Database growth in an hour', perMs * hourMs, 'bytes'),
    // The usual estimate is keys × (key + value) × revisions.
    putBytes > 0 &&
      measurement(
        'db.overhead',
        'Database growth, compared with the keys and values written',
        (100 * grownBytes) / putBytes,
        'percent',
      ),
    quota >= 0 &&
      measurement(
        'db.full-after',
        `Time until the quota of ${bytes(quota)}, without compaction`,
        Math.max(0, quota - usedBefore) / perMs,
      ),
  ];
}

/** The background clients of drill write, too. After a compaction, the size does not show what was written. */
function shareOfLoad(run: RecordedRun, { startMs, endMs }: Span, putBytes: number): number {
  let allBytes = 0;
  for (const { request, outcome, returnedMs } of run.history.operations()) {
    if (returnedMs < startMs || returnedMs > endMs || outcome.status !== 'ok') continue;
    if (request.kind === 'compact') return 0;
    allBytes += bytesIn(request, outcome.result);
  }
  return allBytes > putBytes ? putBytes / allBytes : 1;
}

/** Whether etcd compacts by itself within so many revisions, or by this time. */
function compactsBy(run: RecordedRun, revisions: number, t: number): boolean {
  const [started] = eventsOf(run, 'run.started');
  const { mode, retention } = (started?.spec['autoCompaction'] ?? {}) as Record<string, string>;
  const kept = mode === 'revision' ? Number(retention) : 1000 * retentionSeconds(retention ?? '');
  return kept > 0 && kept < (mode === 'revision' ? revisions : t);
}

const syncSeconds = 'etcd_disk_wal_fsync_duration_seconds_sum';
const isLeader = 'etcd_server_is_leader';
const cpuSeconds = 'process_cpu_seconds_total';
const mostOfIt = 0.8;
/** A member also computes between two syncs. */
const mostlySyncing = 0.6;
/** A throttled disk is the limit even where other programs use the processors. */
const alwaysSyncing = 0.9;

/** What kept a cluster from answering faster, by how busy each part was. `isLate`: drill sent its requests late. */
function bottleneckIn(run: RecordedRun, pace: Pace, isLate: boolean): string {
  const { beganMs: fromMs, t: toMs, busy: machine, busyBefore } = pace;
  const samples = eventsOf(run, 'metrics').filter(({ t }) => t >= fromMs && t <= toMs);
  const members = [...Map.groupBy(samples, ({ member }) => member).values()];
  const sharesOf = (name: string, ofSeconds = 1, among = members): number[] => {
    const shares = among.flatMap((own) => {
      const [first, last] = [own[0], own.at(-1)];
      if (!first || !last || last.t === first.t) return [];
      const grown = (last.values[name] ?? 0) - (first.values[name] ?? 0);
      return (1000 * grown) / (last.t - first.t) / ofSeconds;
    });
    return shares.toSorted((a, b) => a - b);
  };
  const [started] = eventsOf(run, 'run.started');
  const limit = started?.spec['cpus'];
  // A write waits for the disks of the quickest majority. The leader syncs one batch after another.
  const leading = members.filter((own) => own.every(({ values }) => values[isLeader] === 1));
  const majority = sharesOf(syncSeconds)[Math.floor(members.length / 2)];
  const disks = majority && Math.max(majority, ...sharesOf(syncSeconds, 1, leading));
  const cpus = typeof limit === 'number' ? (sharesOf(cpuSeconds, limit).at(-1) ?? 0) : 0;
  if (cpus >= mostOfIt)
    return `the CPU limit of a member, of which it uses ${percent(Math.min(cpus, 1))}`;
  if (busyBefore >= mostOfOthers)
    return `other programs: the processors of this machine were ${percent(busyBefore)} busy before the load began`;
  if (disks === undefined) return 'unknown, because the members reported too few metrics meanwhile';
  if (machine >= mostOfIt && disks < alwaysSyncing)
    return `the processors of this machine, which are ${percent(machine)} busy`;
  if (disks >= mostlySyncing)
    return `the disks, which sync ${percent(disks)} of the time${isLate ? ', or drill itself, which sent late' : ''}`;
  if (isLate) return 'drill itself: the cluster may answer more';
  const faults = faultsOf(run).filter(({ startMs, endMs }) => startMs < toMs && fromMs < endMs);
  // A limit stops a member in every 100 ms in which it has used its share, however low the mean is.
  const bursts = cpus > 0 ? 'bursts that reach the CPU limit, ' : '';
  const others = isExternal(run) ? 'the network, a CPU limit' : `${bursts}the network`;
  const suspect =
    faults.length > 0
      ? `probably the fault ${listed(faults.map(({ title }) => `"${title}"`))}`
      : `${others} or slow single syncs`;
  return `${suspect}: disks sync ${percent(disks)} of the time, and processors are ${percent(machine)} busy`;
}

const percent = (share: number): string => quantity(Math.round(100 * share), 'percent');
