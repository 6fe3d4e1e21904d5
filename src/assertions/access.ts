import {
  accessOf,
  type Attachments,
  followAttachments,
  type Identity,
  type Need,
  needsOf,
} from '../checker/access.ts';
import type { KeyRange } from '../etcd/permissions.ts';
import type { FlawId } from '../etcd/releases/known-flaws.ts';
import { hasFlaw } from '../etcd/releases/releases.ts';
import { versionAt } from '../facts/versions.ts';
import { isOutOfSpace } from '../facts/writes.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { explainedBy } from './evidence/explained-by.ts';
import type { Violation } from '../record/verdict.ts';

/**
 * Judges the requests of users with known permissions (`user` observations). A request that was executed must have
 * been granted, and one that was granted must not be refused. The permissions must not change during the run.
 */
export const access = defineCheck(
  'access',
  'Users can do what their roles grant, and nothing else',
  judge,
);

/** One request of a user. `operation` is its position in the history. */
interface Attempt {
  readonly user: string;
  readonly member: string;
  readonly t: number;
  readonly what: string;
  readonly needs: readonly Need[];
  readonly end: 'executed' | 'refused' | 'other';
  readonly operation?: number;
}

function judge(run: RecordedRun): Findings {
  const users = usersOf(run);
  if (users.size === 0) return { skipped: 'The load had no users to test' };
  const wasFull = fullAt(run);
  const counts = { executed: 0, refused: 0 };
  const violations: Violation[] = [];
  const weigh = (attempt: Attempt, attachments: Attachments): void => {
    const { user, end, operation } = attempt;
    const identity = users.get(user);
    if (identity === undefined || end === 'other') return;
    const granted = accessOf(identity, attempt.needs, attachments);
    if (granted.state === 'unknown') return;
    counts[end] += 1;
    const report = (violation: Violation): void =>
      void violations.push({
        ...violation,
        ...(operation !== undefined && { operations: [operation] }),
      });
    if (granted.state === 'denied' && end === 'executed')
      report(tellExecuted(run, attempt, granted.missing, wasFull(attempt.t)));
    if (granted.state === 'allowed' && end === 'refused')
      report({
        message: `${attempt.member} refused ${attempt.what} to ${user}, whose role grants it`,
      });
  };
  const unknownSince = weighOperations(run, weigh);
  const noLeases = followAttachments();
  for (const attempt of [...watchAttempts(run), ...otherAttempts(run)]) weigh(attempt, noLeases);
  const { executed, refused } = counts;
  const gaps = [
    ...(executed === 0 ? ['No request that a role grants was executed'] : []),
    ...(refused === 0 ? ['No request was refused'] : []),
    ...(unknownSince === undefined
      ? []
      : [
          `Requests after ${formatDuration(unknownSince)} cannot be judged: the keys of the new cluster are unknown`,
        ]),
  ];
  return {
    violations,
    gaps,
    counts,
    held: `${amount(users.size, 'user')}: ${amount(executed, 'request')} executed and ${refused} refused, as granted`,
  };
}

const usersOf = (run: RecordedRun): ReadonlyMap<string, Identity> =>
  new Map(observed(run, 'user').map(({ user, permissions }) => [user, permissions]));

/**
 * Requests on keys and leases. Those of all users are sent one after the other. Returns the start of an epoch whose
 * initial state is unknown: from then on, the keys of a lease are unknown.
 */
function weighOperations(
  run: RecordedRun,
  weigh: (attempt: Attempt, attachments: Attachments) => void,
): number | undefined {
  const epochs = (run.history.epochStarts ?? []).values();
  let next = epochs.next().value;
  let attachments = followAttachments();
  let position = -1;
  for (const operation of run.history.operations()) {
    position += 1;
    const { user, member, request, outcome, invokedMs: t } = operation;
    while (next !== undefined && next.startedMs <= t) {
      if (next.unknownBecause !== undefined) return next.startedMs;
      attachments = followAttachments(next.state());
      next = epochs.next().value;
    }
    if (user === undefined) {
      attachments.doubt(operation);
      continue;
    }
    const end = outcome.status === 'ok' ? 'executed' : endOf(outcome.error.message);
    const what = `a ${request.kind}`;
    weigh(
      { user, member, t, what, needs: needsOf(request), end, operation: position },
      attachments,
    );
    attachments.follow(operation);
  }
  return undefined;
}

/** The stream of a watch is named after its user. */
function* watchAttempts(run: RecordedRun): Generator<Attempt> {
  for (const {
    kind,
    request,
    stream,
    member,
    receivedMs: t,
    reason,
  } of run.history.watchRecords()) {
    if (request === undefined) continue;
    const { key, end: to } = request;
    const range = { key, ...(to !== undefined && { end: to }) };
    const toEnd = to === '\0' && ({ where: 'from a key to the end' } as const);
    const needs: Need[] = [{ kind: 'read', range, ...toEnd }];
    const version = versionAt(run, member, t);
    const isMisleading = version !== undefined && hasFlaw(version, '12385');
    const refusal = isMisleading ? 'other' : endOf(reason ?? '');
    const end = kind === 'created' ? 'executed' : refusal;
    yield { user: stream.replace(/-\d+$/, ''), member, t, what: 'a watch', needs, end };
  }
}

/** Calls that the history does not have, such as `member list`. */
const otherAttempts = (run: RecordedRun): Attempt[] =>
  observed(run, 'call').map(({ t, member, user, call, needs, error }) => {
    // `member remove` names no real member, which etcd notices after it has checked the permission.
    const end = error === undefined || /member not found/.test(error) ? 'executed' : endOf(error);
    return { user, member, t, what: `\`${call}\``, needs: [{ kind: needs }], end };
  });

/** Other errors do not tell whether the user had permission. */
const endOf = (error: string): Attempt['end'] =>
  /permission denied|user name is empty/.test(error) ? 'refused' : 'other';

/** Clients put keys all the time, so etcd refuses one within this time if it has the alarm NOSPACE. */
const refusesWithinMs = 5000;

function fullAt({ history }: RecordedRun): (t: number) => boolean {
  const refusals: number[] = [];
  for (const operation of history.operations())
    if (isOutOfSpace(operation)) refusals.push(operation.returnedMs);
  return (t) => refusals.some((refusedMs) => Math.abs(refusedMs - t) <= refusesWithinMs);
}

function tellExecuted(
  run: RecordedRun,
  attempt: Attempt,
  missing: Need,
  isFull: boolean,
): Violation {
  const { member, what, user, t } = attempt;
  const version = versionAt(run, member, t);
  const flaw = version === undefined ? undefined : uncheckedPermission(version, missing, isFull);
  const { where } = missing;
  const place = where === undefined || where === 'from a key to the end' ? '' : ` ${where}`;
  return explainedBy(flaw, `${member} executed ${what} for ${user}, ${obstacle(missing)}${place}`);
}

function obstacle(need: Need): string {
  switch (need.kind) {
    case 'read':
    case 'write':
      return `who may not ${need.kind} ${rangeText(need.range)}`;
    case 'lease':
      return `who may not write the keys of lease ${need.lease}`;
    case 'user':
    case 'user-at-least':
      return 'which requires a user';
    case 'root':
      return 'which requires the role root';
  }
}

const rangeText = ({ key, end }: KeyRange): string => {
  if (end === undefined) return key;
  return end === '\0' ? `every key from ${key} on` : `[${key}, ${end})`;
};

const inTransaction = new Set<Need['where']>(['in a transaction', 'in a nested transaction']);

/** The permissions that etcd does not check because of a flaw; the closest explanation comes first. */
const ignored: readonly (readonly [FlawId, (need: Need, isFull: boolean) => boolean])[] = [
  ['GHSA-rfx7-8w68-q57q', ({ where }) => where === 'in a nested transaction'],
  ['GHSA-x35m-3gp4-4fh5', ({ kind, where }) => inTransaction.has(where) && kind !== 'write'],
  ['GHSA-xg4h-6gfc-h4m8', ({ where }) => where === 'from a key to the end'],
  [
    'GHSA-q8m4-xhhv-38mg',
    ({ kind, where }) => where === undefined && kind !== 'read' && kind !== 'write',
  ],
  ['22386', ({ kind }, isFull) => isFull && ['read', 'write', 'lease', 'root'].includes(kind)],
];

/** The known flaw of this etcd version that explains why a permission was not checked. */
const uncheckedPermission = (version: string, need: Need, isFull: boolean): FlawId | undefined =>
  ignored.find(([id, ignores]) => ignores(need, isFull) && hasFlaw(version, id))?.[0];
