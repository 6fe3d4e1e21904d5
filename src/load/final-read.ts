import { setTimeout as pause } from 'node:timers/promises';
import { DrillError, exitCode } from '../lib/errors.ts';
import { openClient, type EtcdClient } from '../etcd/client.ts';
import { firstPage, nextPage } from '../etcd/next-page.ts';
import { wholeRange } from '../record/history/whole-range.ts';
import type { HistorySink } from '../record/history/history.ts';
import type { Outcome, RangeRequest, Request } from '../record/history/operation.ts';
import type { LoadTarget } from './load-target.ts';
import type { LoadSpec } from './spec.ts';

/** Above all process ids of loads and probes. */
let nextProcess = 2_000_000;

const betweenAttemptsMs = 200;
const deadlineMs = 3000;
const writeWithinMs = 20_000;
/** A large keyspace takes longer, as long as every page arrives. */
const pageWithinMs = 10_000;

/**
 * Ends a run's history with one acknowledged write through any member, and a linearizable read of the
 * whole keyspace through every member. Everything is recorded, including failed attempts. Returns the
 * highest revision, which every watcher must reach, and when the write was acknowledged.
 */
export async function finalRead(options: {
  readonly members: readonly LoadTarget[];
  readonly spec: LoadSpec;
  readonly nowMs: () => number;
  readonly sink: HistorySink;
  readonly isShared?: boolean;
}): Promise<{ readonly revision: number; readonly writtenMs: number }> {
  const { members, spec, nowMs, sink } = options;
  const clients = members.map(({ name, address, root }) =>
    openClient({ member: name, address, ...root }),
  );
  const perform = async (client: EtcdClient, request: Request): Promise<Outcome> => {
    const invokedMs = nowMs();
    const outcome = await client.perform(request, { deadlineMs, requireLeader: true });
    const { member } = client.target;
    // One process id per operation: after an unknown outcome, none may follow.
    sink.operation({
      client: nextProcess++,
      member,
      invokedMs,
      returnedMs: nowMs(),
      request,
      outcome,
    });
    return outcome;
  };
  try {
    const written = await writeOnce(clients, spec, perform, nowMs);
    const writtenMs = nowMs();
    const read = await Promise.all(clients.map((client) => readAll(client, perform, options)));
    return { revision: Math.max(written, ...read), writtenMs };
  } finally {
    for (const client of clients) await client[Symbol.asyncDispose]();
  }
}

type Perform = (client: EtcdClient, request: Request) => Promise<Outcome>;

async function writeOnce(
  clients: readonly EtcdClient[],
  spec: LoadSpec,
  perform: Perform,
  nowMs: () => number,
): Promise<number> {
  const giveUpMs = nowMs() + writeWithinMs;
  let last = 'there are no members';
  do {
    for (const client of clients) {
      const value = `final.${nextProcess}`;
      const outcome = await perform(client, { kind: 'put', key: `${spec.prefix}final`, value });
      if (outcome.status === 'ok') return outcome.result.revision;
      last = `${client.target.member} answered ${outcome.error.message}`;
    }
    await pause(betweenAttemptsMs);
  } while (nowMs() < giveUpMs);
  throw new DrillError(
    `No member acknowledged the final write within ${writeWithinMs / 1000} s: ${last}.`,
    exitCode.inconclusive,
  );
}

/** Reads all pages at the revision of the first one. */
async function readAll(
  client: EtcdClient,
  perform: Perform,
  { nowMs, sink, isShared = false }: Omit<Parameters<typeof finalRead>[0], 'members' | 'spec'>,
): Promise<number> {
  let revision = 0;
  let giveUpMs = nowMs() + pageWithinMs;
  let request: RangeRequest | undefined = firstPage(undefined, wholeRange(isShared));
  do {
    const outcome = await perform(client, request);
    if (outcome.status !== 'ok' || outcome.result.kind !== 'range') {
      await pause(betweenAttemptsMs);
      continue;
    }
    revision = Math.max(revision, outcome.result.revision);
    request = nextPage(request, outcome.result);
    await sink.drained?.();
    giveUpMs = nowMs() + pageWithinMs;
  } while (request !== undefined && nowMs() < giveUpMs);
  return revision;
}
