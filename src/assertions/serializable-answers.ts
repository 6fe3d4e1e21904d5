import { unansweredLogin } from '../etcd/explain-silence.ts';
import { downtimesOf } from '../facts/downtimes.ts';
import { faultsOf, mayAct } from '../facts/faults.ts';
import { isServed } from '../facts/is-served.ts';
import { contains, lasting, lengthOf, overlaps } from '../facts/span.ts';
import { isExplained } from '../facts/stalled.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { isSerializableRead, type Operation } from '../record/history/operation.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, describeOperation, type Findings } from './assertion.ts';
import { type IsolatedOperation, whileIsolated } from './time/isolated-operations.ts';

/** A connection, or the news of an exit, takes less than this. */
const timeoutMs = 1000;
/** A member that started this long before a cut has had a quorum. */
const startsWithinMs = 2000;
/** The default deadline of the load. With a longer one, a read may wait until the cut ends. */
const hangsAfterMs = 3000;
const excuse = 'another fault, a defragmentation or a stall of drill';

/**
 * A member answers serializable reads on its own, so it must answer each one while it is isolated. Passes
 * only if each isolated member got at least one.
 */
export const serializableAnswers = defineCheck(
  'serializable-answers',
  'Isolated members still answer serializable reads',
  (run) => whileIsolated(run, (isolated, operations) => judge(run, isolated, operations)),
);

function judge(
  run: RecordedRun,
  isolated: readonly string[],
  operations: Iterable<IsolatedOperation>,
): Findings {
  const tries = new Map<string, number>();
  const unanswered = new Map<string, IsolatedOperation[]>();
  /** Members whose last read could not be sent, and why. */
  const unsent = new Map<string, string>();
  /** How long a read had waited when the cut ended. */
  const waiting = new Map<string, number>();
  /** The member of each read that was excused. */
  const excused: string[] = [];
  for (const asked of operations) {
    const { member, invokedMs, returnedMs, request, outcome } = asked.operation;
    const [isPending, waitedMs] = [asked.ending === 'pending', asked.isolation.endMs - invokedMs];
    if (!isSerializableRead(request) || (isPending && waitedMs < hangsAfterMs)) continue;
    const tookMs = returnedMs - invokedMs;
    if (outcome.status === 'never-sent') {
      if (Math.min(tookMs, returnedMs - asked.isolation.startMs) >= timeoutMs)
        unsent.set(member, whyUnsent(run, asked, outcome.error.message));
      continue;
    }
    unsent.delete(member);
    // A user without permission gets an answer, too.
    const isFailed = isPending || !isServed(outcome);
    if (isFailed && isExcused(run, asked.operation)) {
      excused.push(member);
      continue;
    }
    if (isPending) {
      waiting.set(member, Math.max(waiting.get(member) ?? 0, waitedMs));
      continue;
    }
    tries.set(member, (tries.get(member) ?? 0) + 1);
    if (isFailed) unanswered.set(member, [...(unanswered.get(member) ?? []), asked]);
  }
  const untried = isolated.filter(
    (member) => !tries.has(member) && !waiting.has(member) && !excused.includes(member),
  );
  const unjudged = isolated.filter((member) => !tries.has(member) && excused.includes(member));
  const silence = `No serializable read was tried on ${listed(untried)} while isolated`;
  const reads = [...tries.values()].reduce((sum, one) => sum + one, 0);
  return {
    violations: [...unanswered].map(([member, failed]) => violationOf(member, failed, tries)),
    gaps: [
      untried.length > 0 && silence,
      unjudged.length > 0 &&
        `No serializable read was answered by ${listed(unjudged)} while isolated, but ${excuse} may explain that`,
      ...unsent.values(),
      ...[...waiting].map(
        ([member, forMs]) =>
          `A serializable read had waited ${formatDuration(forMs)} for ${member} when the cut ended`,
      ),
    ],
    counts: { reads },
    held: `${amount(reads, 'serializable read')} answered by ${listed(isolated)} while isolated, ${excused.length === 0 ? 'none failed' : `and ${excused.length} failed, which ${excuse} may explain`}`,
  };
}

/** Whether something other than the isolation may have kept a member from answering. */
function isExcused(run: RecordedRun, { member, invokedMs, returnedMs }: Operation): boolean {
  const asked = { startMs: invokedMs, endMs: returnedMs };
  const isSlowed = faultsOf(run).some(
    (fault) =>
      fault.traits.has('slows') &&
      fault.targets.includes(member) &&
      mayAct(fault, invokedMs, returnedMs),
  );
  const isDefragmented = observed(run, 'defragmented').some(
    (each) => each.member === member && overlaps(lasting(each.startedMs, each.durationMs), asked),
  );
  // drill learns of an exit after the clients do.
  const noticed = { ...asked, endMs: returnedMs + timeoutMs };
  const isEnded = downtimesOf(run).some(
    (each) =>
      each.member === member && each.cause === 'forced' && contains(noticed, each.recordedMs),
  );
  // The answer may have come in time, and drill noticed it too late.
  return isSlowed || isDefragmented || isEnded || isExplained(run, asked, lengthOf(asked) / 2);
}

function whyUnsent(
  run: RecordedRun,
  { isolation, operation }: IsolatedOperation,
  error: string,
): string {
  const { member, returnedMs } = operation;
  const hasRestarted = eventsOf(run, 'member.state').some(
    (change) =>
      change.member === member &&
      change.state === 'starting' &&
      isolation.startMs - startsWithinMs < change.t &&
      change.t < returnedMs,
  );
  const unconnected = `Clients could not connect to ${member} while isolated`;
  if (hasRestarted)
    return `${unconnected}. After a restart, etcd accepts no clients until it has a quorum`;
  return unansweredLogin.test(error) || error.endsWith('leader changed')
    ? `Clients could not log in to ${member} while isolated, because that needs a quorum. A token that expires during the cut cannot be renewed`
    : `${unconnected}: ${error}`;
}

function violationOf(
  member: string,
  failed: readonly IsolatedOperation[],
  tries: ReadonlyMap<string, number>,
) {
  const first = failed.slice(0, 1).map(({ operation, position }) => {
    const { outcome, invokedMs } = operation;
    const error = outcome.status === 'ok' ? '' : `: ${outcome.error.message}`;
    return `${describeOperation(operation, position)}, sent at ${formatDuration(invokedMs)}${error}`;
  });
  return {
    message: `${failed.length} of ${amount(tries.get(member) ?? 0, 'serializable read')} failed on ${member} while isolated, first ${first.join('')}`,
    operations: failed.slice(0, 1).map(({ position }) => position),
  };
}
