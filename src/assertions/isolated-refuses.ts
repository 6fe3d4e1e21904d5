import { contains, lengthOf } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { isLinearizableRead, isWrite } from '../record/history/operation.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { defineCheck, describeOperation, type Findings } from './assertion.ts';
import {
  type IsolatedOperation,
  isolationsByFaults,
  whileIsolated,
} from './time/isolated-operations.ts';

/** A request without an answer for this long counts as refused, even if the answer came after the heal. */
const heldBackMs = 1000;
/** During a shorter isolation, all clients may still wait for earlier requests. */
const longMs = 5000;

/**
 * An isolated member answers no write and no linearizable read that was sent during the fault. This
 * includes the old leader: etcd confirms a linearizable read with a quorum. Passes only if each isolated
 * member got both kinds of requests, and at least one request in each long isolation.
 */
export const isolatedRefuses = defineCheck(
  'isolated-refuses',
  'Isolated members accept no write and serve no linearizable read',
  (run) => whileIsolated(run, (isolated, operations) => judge(run, isolated, operations)),
);

function judge(
  run: RecordedRun,
  isolated: readonly string[],
  operations: Iterable<IsolatedOperation>,
): Findings {
  const counts = { writes: 0, reads: 0 };
  const violations: Violation[] = [];
  const refused = { write: new Set<string>(), read: new Set<string>() };
  let unasked = isolationsByFaults(run).filter((each) => lengthOf(each) >= longMs);
  for (const asked of operations) {
    const { request, member, invokedMs } = asked.operation;
    if (!isWrite(request) && !isLinearizableRead(request)) continue;
    const kind = isWrite(request) ? 'write' : 'read';
    if (asked.ending === 'ok') violations.push(violationOf(asked));
    if (!isEvidence(asked)) continue;
    counts[`${kind}s`] += 1;
    refused[kind].add(member);
    unasked = unasked.filter((each) => each.member !== member || !contains(each, invokedMs));
  }
  const untried = (kind: 'write' | 'read', name: string) => {
    const members = isolated.filter((member) => !refused[kind].has(member));
    return members.length > 0 && `No ${name} was tried on ${listed(members)} while isolated`;
  };
  const never = [untried('write', 'write'), untried('read', 'linearizable read')];
  const untested = unasked.map(
    ({ member, startMs }) =>
      `No write or linearizable read was tried on ${member} while isolated from ${formatDuration(startMs)} on`,
  );
  return {
    violations,
    gaps: never.some(Boolean) ? never : untested,
    counts,
    held: `${listed(isolated)} acknowledged no write while isolated: ${counts.writes.toLocaleString('en-US')} tried, ${amount(counts.reads, 'read')} unanswered`,
  };
}

function violationOf({ operation, position, isolation }: IsolatedOperation): Violation {
  const { member, request, invokedMs, returnedMs } = operation;
  const deed = isWrite(request) ? 'acknowledged a write' : 'answered a linearizable read';
  return {
    message: `${member} ${deed} ${formatDuration(returnedMs - isolation.startMs)} after it was isolated: ${describeOperation(operation, position)}, sent at ${formatDuration(invokedMs)}`,
    operations: [position],
  };
}

const isEvidence = ({ operation, isolation, ending }: IsolatedOperation): boolean =>
  ending === 'pending' ? isolation.endMs - operation.invokedMs >= heldBackMs : ending !== 'unsent';
