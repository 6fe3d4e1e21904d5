import { type EtcdClient, type EtcdTarget, openClient } from '../../etcd/client.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import type { UndoStack } from '../../lib/undo-stack.ts';
import { eventually } from '../../lib/wait.ts';
import type { Request } from '../../record/history/operation.ts';
import type { Member } from '../member.ts';

/** Outside the keys that a run records, whose names begin with a letter. */
const key = 'drill/!running';
/** The id of the lease that a running repair holds: `drill` in ASCII. */
export const repairLease = '431416241260';
const ttlSeconds = 10;
const renewMs = 3000;
const deadlineMs = 3000;

export const allowWrites =
  'Let its user write the keys of drill: `etcdctl role grant-permission ROLE --prefix readwrite drill/`.';

/** Throws if another drill or a repair uses the cluster. The lock is a key with a lease, so it ends by itself if drill dies. */
export async function lockCluster(
  members: readonly Member[],
  run: string,
  undo: UndoStack,
  warn: (message: string) => void,
): Promise<void> {
  // Copies, because a run records the requests of `member.client` as those of its scenario.
  const clients = members.map(({ client }) => ({ ...client }));
  let lease = await grant(clients);
  let holder: string | undefined;
  const taken = async (): Promise<true | undefined> => {
    holder = await take(clients, run, lease);
    if (holder === run && (await isBeingRepaired(clients))) holder = byRepair;
    return holder === run || undefined;
  };
  let isReleased = false;
  let warnedOf: string | undefined;
  let retaking: Promise<void> | undefined;
  // It expires if drill reaches no member for a while.
  const retake = async (): Promise<void> => {
    const next = await grant(clients);
    const other = await take(clients, run, next);
    if (other === run) lease = next;
    else if (other === warnedOf) return;
    warnedOf = other;
    warn(
      other === run
        ? 'The lock of the cluster had expired, and was taken again: another drill may have used the cluster meanwhile.'
        : `The lock of the cluster had expired, and another drill uses the cluster now (${other}): its faults disturb this run.`,
    );
  };
  const renew = async (client: EtcdClient): Promise<void> => {
    const asked = lease;
    const answer = await askAny([client], { kind: 'lease-keepalive', lease });
    if (answer.kind !== 'lease-keepalive' || answer.ttlSeconds > 0) return;
    if (asked !== lease || holder !== run || isReleased) return;
    retaking ??= retake().finally(() => (retaking = undefined));
    await retaking;
  };
  undo.defer('release the lock of the cluster', async () => {
    clearInterval(renewing);
    isReleased = true;
    await Promise.allSettled([retaking]);
    await askAny(clients, { kind: 'lease-revoke', lease }).catch((error: unknown) => {
      warn(
        messageOf(error).includes('requested lease not found')
          ? 'The lock of the cluster expired before the end: another drill may have used it, too.'
          : `The lock of the cluster could not be released. It expires about ${ttlSeconds} s after the cluster has a leader.`,
      );
    });
  });
  const renewing = setInterval(() => {
    // In turn, a few members that hang would use up the TTL.
    for (const client of clients) renew(client).catch(() => undefined); // tried again
  }, renewMs);
  // The lock of a drill that was killed ends soon.
  const wait = { subject: 'the lock of the cluster', withinMs: 1000 * (ttlSeconds + 2) };
  await eventually({ ...wait, everyMs: 1000, code: exitCode.couldNotRun }, taken).catch(
    (error: unknown) => {
      if (holder === undefined) throw error;
      throw new DrillError(`Another drill uses this cluster (${holder}). Wait until it ends.`);
    },
  );
}

const byRepair = '`restore` or `replace`';

async function isBeingRepaired(clients: readonly EtcdClient[]): Promise<boolean> {
  const answer = await askAny(clients, { kind: 'lease-timetolive', lease: repairLease });
  return answer.kind === 'lease-timetolive' && answer.ttlSeconds >= 0;
}

async function grant(clients: readonly EtcdClient[]): Promise<string> {
  const granted = await askAny(clients, { kind: 'lease-grant', ttlSeconds });
  if (granted.kind !== 'lease-grant') throw new Error(`unexpected answer: ${granted.kind}`);
  return granted.lease;
}

/** Returns the run that has the lock afterwards. A transaction can succeed although its answer is lost. */
async function take(clients: readonly EtcdClient[], run: string, lease: string) {
  const answer = await askAny(clients, {
    kind: 'txn',
    compare: [{ target: 'create', key, is: '=', value: 0 }],
    success: [{ kind: 'put', key, value: run, lease }],
    failure: [{ kind: 'range', key }],
  });
  if (answer.kind !== 'txn' || answer.succeeded) return run;
  return answer.results.flatMap((result) => ('kvs' in result ? result.kvs : []))[0]?.value;
}

/** The run that has locked the cluster, even if its fault has cost the quorum. Undefined if there is none, or no answer. */
export async function lockHolder(target: EtcdTarget): Promise<string | undefined> {
  await using client = openClient(target);
  const outcome = await client.perform({ kind: 'range', key, serializable: true }, { deadlineMs });
  return outcome.status === 'ok' && 'kvs' in outcome.result
    ? outcome.result.kvs[0]?.value
    : undefined;
}

async function askAny(clients: readonly EtcdClient[], request: Request) {
  let last: string | undefined;
  for (const client of clients) {
    const outcome = await client.perform(request, { deadlineMs });
    if (outcome.status === 'ok') return outcome.result;
    last = outcome.error.message;
  }
  const advice = last?.includes('permission denied') ? ` ${allowWrites}` : '';
  throw new DrillError(`Cannot lock the cluster for this drill: ${last}.${advice}`);
}
