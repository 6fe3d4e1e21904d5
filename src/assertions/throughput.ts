import { quantile, sum } from 'simple-statistics';
import { z } from 'zod';
import { nextStrikeMs } from '../facts/depositions.ts';
import { idleMs } from '../facts/idle.ts';
import { isServed } from '../facts/is-served.ts';
import { outOfReach } from '../facts/service.ts';
import { overlaps, type Span } from '../facts/span.ts';
import { stepsWithId } from '../facts/steps.ts';
import { writeGaps } from '../facts/write-gaps.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import { isWrite, type Operation, type Result } from '../record/history/operation.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { atLeastIf, defineCheck, type Findings, measurement } from './assertion.ts';
import { mostOfOthers } from './time/excuses.ts';
import { moreClients } from './time/weak-load.ts';

/** In a shorter step, one slow write changes the rate too much. */
const leastSeconds = 0.5;
/** A rate-limited load measures slightly below its limit, because a step cuts off requests at both ends. */
const keepsUp = 0.95;
/** A member that takes this long for an answer counts as not serving. */
const hangsMs = 1000;
/** Fewer requests do not show how many of them change a key. */
const leastSample = 100;
/** All clients share one thread. From this use of it, they wait for drill and not for etcd. */
const saturated = 0.85;
/** No answer comes sooner. Measured times cannot tell: those of a saturated thread are mostly its own. */
const quickestMs = 0.1;
/** The numbers of clients that are not the load, such as those with leases, begin here. */
const firstOtherClient = 1_000_000;

const options = z.strictObject({
  /** Acknowledged writes per second. */
  atLeast: z.number(),
  /** Id of the step that is measured. */
  during: z.string(),
  /** Keys that each write of the load changes, all of which count. */
  puts: z.number().optional(),
});

/**
 * The cluster acknowledges enough writes per second in every step with the id `during`. Too few are inconclusive if other
 * programs kept the processors busy, or if the load does not or cannot send enough, or was idle.
 */
export const throughput = defineCheck(
  'throughput',
  'The cluster keeps up with the load',
  judge,
  options,
);

function judge(
  run: RecordedRun,
  { atLeast, during, puts = 1 }: z.output<typeof options>,
): Findings {
  const {
    writesPerSecond = Infinity,
    requestsPerSecond,
    clients = 1,
  } = eventsOf(run, 'load.started')[0] ?? {};
  const most = puts * writesPerSecond;
  // Which requests write is drawn at random, so all count. Older journals have only the rate of writes.
  const isPaced = ({ client, request }: Operation): boolean =>
    requestsPerSecond === undefined ? isWrite(request) : client < firstOtherClient;
  const steps = stepsWithId(run, during).filter(({ startMs, endMs }) => endMs > startMs);
  const gaps = writeGaps(run, steps);
  const paces = steps.map((step, index) => {
    const { attempted = 0 } = gaps[index] ?? {};
    const answers = answersIn(run, step, puts, isPaced);
    const acknowledged = (gaps[index]?.acknowledged ?? 0) + answers.furtherKeys;
    const seconds = (step.endMs - step.startMs) / 1000;
    const rate = acknowledged / seconds;
    const value = rate < 100 ? Math.floor((100 * acknowledged) / seconds) / 100 : Math.floor(rate);
    const loadSeconds = seconds - idleMs(run, step) / 1000;
    return { ...step, ...answers, acknowledged, attempted, seconds, loadSeconds, value };
  });
  const [slowest] = paces.toSorted((one, other) => one.value - other.value);
  if (slowest === undefined)
    return { gaps: [`The run has no step with the id "${during}"`], held: '' };
  const told = (value: number): string =>
    `${value} ${puts > 1 ? 'keys written' : 'writes'} per second (required: ${atLeast})`;
  const done = paces.filter(({ attempted, outcome }) => attempted > 0 && outcome === 'done');
  const slow = done.filter(({ value }) => value < atLeast);
  /** Set if the load held the cluster back. */
  const limitOf = (pace: (typeof paces)[number]) => {
    const { byMember, unserved, loadSeconds, acknowledged, value, sent, unansweredWrites } = pace;
    const due = (requestsPerSecond ?? writesPerSecond) * keepsUp * loadSeconds;
    if (most < atLeast) return `${most}`;
    // What a cluster without any outage could have made of this load.
    const ofSent = (acknowledged + puts * unansweredWrites) / loadSeconds;
    const unsent = Math.max(0, 1 - sent / due);
    const best = sent >= leastSample ? ofSent / (1 - unsent) : ofSent + most * unsent;
    const isKeptUp = unserved.size === 0 && sum([...byMember.values()]) >= due;
    if (isKeptUp || (value > 0 && best < atLeast * keepsUp))
      return `${most}${value < most * keepsUp ? ' on average, and fewer of its requests changed a key' : ''}`;
    // Clients stay with their member, and those of the others do not make up for them.
    const each = (unserved.size > 0 ? Math.floor : Math.ceil)(clients / byMember.size);
    const served = [...byMember].filter(
      ([member, own]) => !unserved.has(member) && own >= (due * Math.max(1, each)) / clients,
    );
    const names = listed(served.map(([member]) => member).toSorted());
    return names ? `${most}, and the clients of ${names} sent their whole share` : undefined;
  };
  const busy = observed(run, 'idle-load').at(-1)?.busy ?? 0;
  const isSaturated = ({ startMs, endMs }: Span): boolean =>
    observed(run, 'sender').some(
      (each) => each.busy >= saturated && startMs < each.t && each.t <= endMs,
    );
  const excuseOf = (pace: (typeof paces)[number]): string | undefined => {
    const { name, value, seconds, acknowledged } = pace;
    if (acknowledged >= atLeast * pace.loadSeconds) return `the load was idle in "${name}"`;
    if (outOfReach(run).some((span) => overlaps(span, pace)))
      return `faults cut the load off from the cluster in "${name}"`;
    const limit = limitOf(pace);
    if (limit) return `the load sends at most ${limit}. Raise \`load.ratePerSecond\``;
    const more = pace.unserved.size > 0 && moreClients(run, pace.startMs, pace.byMember.size);
    if (more) return `the load may have reached only members that did not serve. ${more}`;
    if (value > 0 && 1000 * acknowledged >= atLeast * (pace.endMs - pace.heldUntilMs))
      return `clients still waited for requests that were lost before "${name}"`;
    // Each client waits for its answer.
    const isWithinReach = 1000 * puts * clients >= atLeast * quickestMs;
    if (pace.tookMs.length > 0 && isSaturated(pace) && isWithinReach)
      return 'drill could not send more on this machine';
    if (seconds < leastSeconds) return `"${name}" lasted only ${formatDuration(1000 * seconds)}`;
    // Other programs slow a cluster down, but do not stop it.
    if (value === 0 || busy < mostOfOthers) return undefined;
    return `other programs kept the processors ${Math.round(100 * busy)}% busy`;
  };
  return {
    violations: slow
      .filter((pace) => !excuseOf(pace))
      .map(({ value, seconds, acknowledged, startMs, endMs }) => ({
        message: `Only ${told(value)}`,
        unlessStalled: {
          fromMs: startMs,
          toMs: endMs,
          forMs: 1000 * (seconds - acknowledged / atLeast),
        },
      })),
    gaps: [
      ...slow.filter(excuseOf).map((pace) => `Only ${told(pace.value)}, but ${excuseOf(pace)}`),
      ...paces.flatMap(({ name, attempted, outcome }) => [
        ...(attempted > 0 ? [] : ['No write was tried']),
        outcome !== 'done' &&
          (outcome === 'failed' ? `The step "${name}" failed` : `The run ended during "${name}"`),
      ]),
    ],
    counts: { writes: sum(paces.map(({ acknowledged }) => acknowledged)) },
    measurements: [
      !slow.some(limitOf) &&
        atLeastIf(
          isSaturated(slowest),
          measurement('throughput', 'Throughput', slowest.value, 'per-second'),
        ),
      // Requests would have waited in drill.
      slowest.tookMs.length > 0 &&
        !isSaturated(slowest) &&
        measurement('throughput.p99', '99th percentile latency', quantile(slowest.tookMs, 0.99)),
    ],
    held: `${told(slowest.value)}${isSaturated(slowest) ? '. The limit is drill itself: the cluster may answer more' : ''}`,
  };
}

function answersIn(
  run: RecordedRun,
  { startMs, endMs }: Span,
  puts: number,
  isPaced: (operation: Operation) => boolean,
) {
  /** Answered requests of the load. */
  const byMember = new Map<string, number>();
  const unserved = new Set<string>();
  /** Beyond the first one of each write. Clients with leases and locks write single keys. */
  let furtherKeys = 0;
  const tookMs: number[] = [];
  let [sent, unansweredWrites] = [0, 0];
  /** Until when clients waited in vain for requests from before the step. */
  let heldUntilMs = startMs;
  const struckMs = nextStrikeMs(run, endMs);
  for (const operation of run.history.operations()) {
    const { member, outcome, invokedMs, returnedMs } = operation;
    if (returnedMs < startMs || invokedMs >= endMs) continue;
    const isAnswered = outcome.status === 'ok' && returnedMs < endMs;
    if (isAnswered) furtherKeys += Math.max(0, Math.min(puts, putsIn(outcome.result)) - 1);
    if (!isPaced(operation)) continue;
    sent += 1;
    if (outcome.status === 'ok') tookMs.push(returnedMs - invokedMs);
    if (!isAnswered && isWrite(operation.request)) unansweredWrites += 1;
    byMember.set(member, (byMember.get(member) ?? 0) + Number(isAnswered));
    const isUnserved = !isServed(outcome) || returnedMs - invokedMs >= hangsMs;
    const isStruck = returnedMs > struckMs && struckMs - invokedMs < hangsMs;
    if (isUnserved && !isStruck) unserved.add(member);
    if (!isServed(outcome) && invokedMs < startMs) heldUntilMs = Math.max(heldUntilMs, returnedMs);
  }
  return { byMember, unserved, furtherKeys, sent, unansweredWrites, tookMs, heldUntilMs };
}

const putsIn = (result: Result): number =>
  result.kind === 'txn' ? sum(result.results.map(putsIn)) : Number(result.kind === 'put');
