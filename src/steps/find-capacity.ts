import { withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { readQuota } from '../cluster/metrics.ts';
import { patientMs } from '../etcd/admin.ts';
import { defaultQuotaBytes } from '../etcd/quota.ts';
import { quorum } from '../facts/quorum.ts';
import { requireMs } from '../lib/duration.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { nameList } from '../lib/listed.ts';
import { retryWithin } from '../lib/wait.ts';
import { keyNames, requestSource } from '../load/requests.ts';
import { processorShare, sendAtPace } from '../load/send-at-pace.ts';
import { type LoadSpec, type LoadSpecInput, loadSpec } from '../load/spec.ts';
import { bytes } from '../lib/format.ts';
import type { Stage } from '../run/stage.ts';
import { withRole } from '../run/step.ts';

/** The result of one load step. */
interface Tried {
  readonly perSecond: number;
  readonly isSustained: boolean;
}

/** The number of a client is part of its values, and none may be written twice in a run. */
let nextClient = 1_000_000;
const firstPace = 100;
const lowestPace = 5;
/** Two paces that are this close are the same. */
const closeEnough = 1.05;

/**
 * Raises and lowers the requests per second until it knows how many are answered within `p99Ms`. It does so twice, so
 * that the check can tell a noisy machine. Records a `pace` for each load step.
 */
export async function findCapacity(
  stage: Pick<Stage, 'cluster' | 'client' | 'step' | 'observe' | 'nowMs' | 'random'> &
    Partial<Pick<Stage, 'load'>>,
  { load, p99Ms, holdMs }: { load: LoadSpecInput; p99Ms: number; holdMs: number },
): Promise<void> {
  requireMs('findCapacity', { p99Ms, holdMs });
  const forMs = stepMs(holdMs, p99Ms);
  const spec = loadSpec(load);
  const [seed, keys] = [stage.random.integer(2 ** 31), keyNames(spec)];
  const newSource = () => requestSource(spec, seed, nextClient++, keys);
  // The clients of the scenario are no other programs.
  const measure = () => processorShare(2000);
  const busyBefore = await stage.step(
    'See how busy the machine is',
    () => stage.load?.whileIdle(measure) ?? measure(),
  );
  // Learners refuse these requests.
  const all = stage.cluster.voters();
  const voters = await serving(all, withElection(stage.cluster, electsWithinMs));
  const without = nameList(all.filter((member) => !voters.includes(member)));
  const clients = voters.map((member) => stage.client(member));
  const search = async (nth: number, startAt: number): Promise<number> => {
    const tried: Tried[] = [];
    for (let pace = nextPace(tried, startAt); pace !== undefined; pace = nextPace(tried, startAt)) {
      const perSecond = pace;
      await stage.step(withRole('pace', `Send ${perSecond} requests per second`), async () => {
        await requireRoom(voters, spec, (perSecond * forMs) / 1000);
        const beganMs = stage.nowMs();
        const found = await sendAtPace({
          ...stage,
          clients,
          newSource,
          perSecond,
          forMs,
        });
        const isSustained = found.p99Ms <= p99Ms;
        tried.push({ perSecond, isSustained });
        // JSON has no Infinity.
        const slowest = Number.isFinite(found.p99Ms) ? found.p99Ms : null;
        stage.observe('pace', {
          ...found,
          p99Ms: slowest,
          search: nth,
          perSecond,
          beganMs,
          isSustained,
          busyBefore,
          ...(voters.length < all.length && { without }),
        });
      });
    }
    return sustained(tried);
  };
  const capacity = await search(1, firstPace);
  if (capacity > 0) await search(2, Math.round(0.7 * capacity));
}

/** A queue may drain for `p99Ms` after a step, so a short step would take a burst for a rate. Exported for its test. */
export const stepMs = (holdMs: number, p99Ms: number): number => Math.max(holdMs, 10 * p99Ms);

const electsWithinMs = 10_000;

/**
 * Clients turn away from a member that is down or cut off. Without a healthy majority in time, the running ones show that
 * nothing is answered. Exported for its test.
 */
export async function serving<M extends Pick<Member, 'health' | 'state'>>(
  voters: readonly M[],
  withinMs: number,
): Promise<readonly M[]> {
  const running = voters.filter(({ state }) => state === 'running');
  const healthyMajority = async (): Promise<M[]> => {
    const healths = await Promise.all(running.map((member) => member.health()));
    const healthy = running.filter((_, index) => healths[index]?.healthy);
    if (healthy.length < quorum(voters.length)) throw new Error('no majority is healthy');
    return healthy;
  };
  return retryWithin(withinMs, healthyMajority).catch(() =>
    running.length > 0 ? running : voters,
  );
}

/** What etcd stores beside the value of a key, about; large values also leave parts of pages empty. */
const overheadBytes = 200;
const pageShare = 2;

/** Throws (inconclusive) if `requests` may fill the database. etcd would refuse the rest, as if it were slow. */
export async function requireRoom(
  members: readonly Pick<Member, 'admin' | 'client'>[],
  { mix, putsPerTxn, valueBytes }: Pick<LoadSpec, 'mix' | 'putsPerTxn' | 'valueBytes'>,
  requests: number,
): Promise<void> {
  const weights = Object.values(mix).reduce((sum, weight) => sum + weight, 0);
  const { put = 0, cas = 0, txn = 0, 'range-txn': rangeTxn = 0 } = mix;
  const puts = (requests * (putsPerTxn * put + cas + 2 * txn + rangeTxn)) / weights;
  const neededBytes = pageShare * puts * (valueBytes + overheadBytes);
  for (const { admin, client } of members) {
    const { dbSizeBytes, quotaBytes = (await readQuota(client.target)) ?? defaultQuotaBytes } =
      await admin.status(patientMs);
    if (dbSizeBytes + neededBytes <= quotaBytes) continue;
    throw new DrillError(
      `The load may soon write ${bytes(neededBytes)}, but the database has ${bytes(dbSizeBytes)} already, and a quota of ${bytes(quotaBytes)}. Run again with smaller values, a shorter \`hold\`, or a larger quota: \`--cluster quotaBytes=${4 * quotaBytes}\`.`,
      exitCode.inconclusive,
    );
  }
}

const sustained = (tried: readonly Tried[]): number =>
  Math.max(0, ...tried.flatMap((each) => (each.isSustained ? each.perSecond : [])));

/** Doubles until one fails, then halves the distance. Undefined if the answer is known. */
export function nextPace(tried: readonly Tried[], startAt: number): number | undefined {
  const low = sustained(tried);
  const failed = tried.flatMap((each) =>
    !each.isSustained && each.perSecond > low ? each.perSecond : [],
  );
  const high = Math.min(...failed);
  if (tried.length === 0) return startAt;
  if (low === 0) return high / 2 < lowestPace ? undefined : Math.round(high / 2);
  if (high === Infinity) return 2 * low;
  const between = Math.round(Math.sqrt(low * high));
  return high / low <= closeEnough || between === low || between === high ? undefined : between;
}
