import { openAdmin } from '../../../etcd/admin.ts';
import type { EtcdClient } from '../../../etcd/client.ts';
import { EtcdError, isCompacted } from '../../../etcd/error.ts';
import { aborted, sleep } from '../../../lib/wait.ts';
import { digestOf } from '../files/events.ts';
import { readNewest, readSettings, readTimeToLive, type Settings } from './ask-member.ts';
import type { ChainWriter, Reading, SentRevision } from './chain-writer.ts';
import { Interruption } from './interruption.ts';
import { watchRevisions } from './watch-revisions.ts';

export interface Visit {
  readonly client: EtcdClient;
  readonly chain: ChainWriter;
  /** How long an answer may take. */
  readonly deadlineMs: () => number;
  readonly signal: AbortSignal;
  /** The member has shown that it continues the chain. */
  readonly onConfirmed: () => void;
  readonly onSettings: (settings: Settings) => void;
}

const readEveryMs = 1000;
/** Asking for the auth revision adds an entry to the log of every member. */
const settingsEveryMs = 5000;
const leasesAtOnce = 64;
const leasesEveryMs = 50;
/** For a watch that begins far back, etcd first reads all revisions since, which takes longer than other answers. */
const silentDeadlines = 2.5;

/**
 * Adds the revisions of one member to the chain, until `signal` aborts. Throws an `Interruption` or an `EtcdError` if the
 * member fails. Nothing is added before the member has repeated the last revision of the chain.
 */
export async function followMember(visit: Visit): Promise<void> {
  const { client, chain } = visit;
  const reading = await readSameCluster(visit);
  await requireSameKeys(visit);
  await requireSameUsers(visit);
  const failed = new AbortController();
  const fail = (error: unknown): void => failed.abort(error);
  const watching = { ...visit, signal: AbortSignal.any([visit.signal, failed.signal]) };
  const gate = openGate(visit, reading);
  using watch = watchRevisions(client, chain.received.revision, gate.take, fail);
  const check = async (): Promise<void> => {
    // Silence counts only if the member has owed a revision since the reading before.
    if (watch.silentMs() > silentDeadlines * visit.deadlineMs()) gate.requireNothingOwed();
    const next = await readSameCluster(visit);
    if (!watching.signal.aborted) gate.note(next);
  };
  // They end by themselves, and waiting for a member that is cut off would delay the change to the next one.
  repeat(readEveryMs, watching.signal, check).catch(fail);
  repeat(settingsEveryMs, watching.signal, () => requireSameUsers(visit)).catch(fail);
  repeat(leasesEveryMs, watching.signal, () => askForLeases(watching)).catch(fail);
  await aborted(watching.signal);
  failed.signal.throwIfAborted();
}

/** Lets revisions and readings through to the chain once the member has repeated its last revision. */
function openGate({ chain, onConfirmed }: Visit, first: Reading) {
  const { revision: last, digest } = chain.received;
  const expected = digest();
  let newest = first;
  let isConfirmed = false;
  const confirm = (): void => {
    isConfirmed = true;
    chain.addReading(newest);
    onConfirmed();
  };
  // The first revision of a cluster has no event, and neither has one that a restore made up.
  if (expected === digestOf([])) confirm();
  return {
    take(sent: SentRevision): void {
      if (!isConfirmed && sent.revision > last) throw lacks(last);
      if (sent.revision === last) {
        if (digestOf(sent.events) === expected) return confirm();
        throw new Interruption(`it has other writes at revision ${last}`, 'other-history');
      }
      const next = chain.received.revision + 1;
      if (sent.revision !== next) throw lacks(next);
      chain.add(sent);
    },
    note(reading: Reading): void {
      newest = reading;
      if (isConfirmed) chain.addReading(reading);
    },
    requireNothingOwed(): void {
      if (!isConfirmed && newest.revision === last) throw lacks(last);
      if (newest.revision > chain.received.revision)
        throw new Interruption(`its watch is silent before revision ${newest.revision}`);
    },
  };
}

const lacks = (revision: number): Interruption =>
  new Interruption(`it does not send revision ${revision}`, 'missing-revision');

/** The member belongs to another cluster than the chain. */
export class OtherCluster extends Interruption {}

async function readSameCluster({ client, chain, deadlineMs }: Visit): Promise<Reading> {
  const { revision } = chain.received;
  const reading = await readNewest(client, deadlineMs());
  if (reading.clusterId !== chain.base.clusterId)
    throw new OtherCluster(`it is in cluster ${reading.clusterId}`, 'other-history');
  if (reading.revision < revision)
    throw new Interruption(`it is back at revision ${reading.revision}`, 'other-history');
  return reading;
}

/** Two histories can have the same write at the same revision, as when one program fills an emptied cluster again. */
async function requireSameKeys({ client, chain }: Visit): Promise<void> {
  const { revision, keys } = chain.received;
  const counted = await openAdmin(client)
    .countKeys(revision)
    .catch((error: unknown) => {
      if (!isCompacted(error)) throw error;
      throw new Interruption(`it has compacted revision ${revision}`, 'compacted');
    });
  if (counted === keys) return;
  const message = `it had ${counted} keys at revision ${revision}, not ${keys}`;
  throw new Interruption(message, 'other-history');
}

async function requireSameUsers({ client, chain, deadlineMs, onSettings }: Visit): Promise<void> {
  const settings = await readSettings(client, deadlineMs());
  const { enabled, revision } = settings.auth;
  if (enabled !== chain.auth.enabled || revision !== chain.auth.revision)
    throw new Interruption('its users or roles have changed', 'users');
  onSettings(settings);
}

async function askForLeases({ client, chain, deadlineMs, signal }: Visit): Promise<void> {
  const ask = async (id: bigint): Promise<void> => {
    const seconds = await readTimeToLive(client, id, deadlineMs());
    if (!signal.aborted) chain.addLease(id, seconds);
  };
  try {
    while (chain.unknownLeases.size > 0 && !signal.aborted)
      await Promise.all(chain.unknownLeases.values().take(leasesAtOnce).map(ask));
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    // Only the leader knows. Keys are worth saving meanwhile, and a replay says which leases stayed unknown.
    await sleep(readEveryMs, signal);
  }
}

/** Runs `work` after each pause, until `signal` aborts. */
export async function repeat(
  pauseMs: number,
  signal: AbortSignal,
  work: () => Promise<void>,
): Promise<void> {
  for (await sleep(pauseMs, signal); !signal.aborted; await sleep(pauseMs, signal)) await work();
}
