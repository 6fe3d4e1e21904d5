import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { eventually, isTimeout } from '../../lib/wait.ts';
import type { Request, Result } from '../../record/history/operation.ts';
import { lockHolder, repairLease } from './lock-cluster.ts';

export interface RepairedMembers {
  /** The members that answer before the repair. */
  readonly answering: readonly EtcdTarget[];
  /** Finds each member during the repair, which may restart it at another address. */
  readonly locators: readonly (() => Promise<EtcdTarget>)[];
}

const ttlSeconds = 10;
const renewMs = 3000;
const deadlineMs = 2000;
const grant = { kind: 'lease-grant', lease: repairLease, ttlSeconds } as const;

/**
 * Shows drills, and repairs of other members, that a repair is running. It is a lease without keys, which changes no
 * revision. A cluster that cannot grant one must still be repaired, so only another holder is an error.
 */
export async function holdRepairLease(
  { answering, locators }: RepairedMembers,
  mayBreak: boolean,
): Promise<AsyncDisposable> {
  await using held = new AsyncDisposableStack();
  let isOwn = mayBreak;
  let renewing: Promise<void> | undefined;
  const timer = setInterval(() => {
    if (isOwn) renewing ??= renew(locators).finally(() => (renewing = undefined));
  }, renewMs);
  held.defer(async () => {
    clearInterval(timer);
    await renewing;
    if (isOwn) await askAny(await located(locators), { kind: 'lease-revoke', lease: repairLease });
  });
  // A drill takes its lock and then looks for the lease, so one of the two sees the other.
  await awaitNoHolder(async () => {
    if (await askAny(answering, grant)) isOwn = true;
    if (mayBreak) return undefined;
    if (!isOwn && (await isGranted(answering))) return 'Another repair of this cluster is running';
    const drill = (await Promise.all(answering.map(lockHolder))).find(Boolean);
    return drill && `A drill uses this cluster (${drill})`;
  });
  isOwn = true;
  return held.move();
}

/** What a killed drill or repair has held expires soon. */
async function awaitNoHolder(describeHolder: () => Promise<string | undefined>): Promise<void> {
  let holder: string | undefined;
  const wait = { subject: 'the lock', withinMs: 1000 * (ttlSeconds + 5), everyMs: 500 };
  await eventually({ ...wait, code: exitCode.couldNotRun }, async () => {
    holder = await describeHolder();
    return holder === undefined || undefined;
  }).catch((error: unknown) => {
    if (!isTimeout(error)) throw error;
    if (holder === undefined) return; // no member has answered
    throw new DrillError(
      `${holder}. Wait until it ends. If it hangs and you cannot end it, add \`--break-lock\`.`,
    );
  });
}

async function isGranted(members: readonly EtcdTarget[]): Promise<boolean> {
  const answer = await askAny(members, { kind: 'lease-timetolive', lease: repairLease });
  return answer?.kind === 'lease-timetolive' && answer.ttlSeconds >= 0;
}

/** A restored cluster starts without the lease. */
async function renew(locators: RepairedMembers['locators']): Promise<void> {
  const members = await located(locators);
  const answer = await askAny(members, { kind: 'lease-keepalive', lease: repairLease });
  if (answer?.kind === 'lease-keepalive' && answer.ttlSeconds <= 0) await askAny(members, grant);
}

/** A stopped container has no address. */
async function located(locators: RepairedMembers['locators']): Promise<EtcdTarget[]> {
  const found = await Promise.allSettled(locators.map((locate) => locate()));
  return found.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
}

/** Undefined if no member performs it. A login does not outlive a restore, so each request has its own connection. */
async function askAny(
  members: readonly EtcdTarget[],
  request: Request,
): Promise<Result | undefined> {
  for (const target of members) {
    await using client = openClient(target);
    const outcome = await client.perform(request, { deadlineMs, requireLeader: true });
    if (outcome.status === 'ok') return outcome.result;
  }
  return undefined;
}
