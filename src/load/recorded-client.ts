import { DrillError, exitCode } from '../lib/errors.ts';
import type { EtcdClient } from '../etcd/client.ts';
import type { HistorySink } from '../record/history/history.ts';
import type { Outcome, Request, Result } from '../record/history/operation.ts';
import type { Gate } from './gate.ts';

/** Result of an acknowledged request of kind `K`. */
export type ResultOf<K extends Request['kind']> = OfKind<Result, K>;
type OfKind<T, K> = T extends { readonly kind: infer Own } ? (K extends Own ? T : never) : never;

/** Sends single operations to one member, without retries, and records each. */
export interface RecordedClient {
  /** The name of the member. */
  readonly member: string;
  /** Never rejects: what went wrong is in the outcome. */
  perform(request: Request): Promise<Outcome>;
  /** Like `perform`, but a failure makes the run inconclusive. */
  must<R extends Request>(request: R): Promise<ResultOf<R['kind']>>;
}

export interface RecordedClientOptions {
  readonly nowMs: () => number;
  readonly sink: HistorySink;
  readonly deadlineMs?: number;
  /** A member without a leader refuses at once. */
  readonly requireLeader?: boolean;
  /** See `Operation.user`. */
  readonly user?: string;
  /** Only for background clients: operations of the drill itself are never held back. */
  readonly gate?: Gate;
}

/** Above all process ids of loads, probes and the final read. */
let nextProcess = 3_000_000;

/** One process id per operation: after an unknown outcome, none may follow. */
export const newProcess = (): number => nextProcess++;

/** Longer than etcd's own timeout of 7 s for a proposal. */
const defaultDeadlineMs = 10_000;
/** etcd answers once it has deleted the old revisions, which takes longer the more there are. */
const compactWithinMs = 60_000;

const largeValue = 16 * 1024;

export function recordedClient(
  client: EtcdClient,
  { nowMs, sink, deadlineMs, requireLeader = false, user, gate }: RecordedClientOptions,
): RecordedClient {
  const { member } = client.target;
  const perform = async (request: Request, usualMs = defaultDeadlineMs): Promise<Outcome> => {
    const process = newProcess();
    await gate?.passed();
    const invokedMs = nowMs();
    const outcome = await client.perform(request, {
      deadlineMs: deadlineMs ?? usualMs,
      requireLeader,
    });
    const returnedMs = nowMs();
    const by = { client: process, member, ...(user !== undefined && { user }) };
    sink.operation({ ...by, invokedMs, returnedMs, request, outcome });
    // On a busy machine, the history is slower than etcd.
    if (request.kind === 'put' && request.value.length >= largeValue) await sink.drained?.();
    return outcome;
  };
  return {
    member,
    perform: (request) => perform(request),
    async must(request) {
      const usualMs = request.kind === 'compact' ? compactWithinMs : undefined;
      const outcome = await perform(request, usualMs);
      if (outcome.status === 'ok' && answers(request, outcome.result)) return outcome.result;
      const reason = outcome.status === 'ok' ? outcome.result.kind : outcome.error.message;
      throw new DrillError(
        `${member} answered ${describe(request)} with "${reason}", so the drill cannot continue. ` +
          (outcome.status === 'failed' || reason.includes('space exceeded')
            ? 'If a scenario expects this answer, use `perform` instead of `must`.'
            : 'The machine may be overloaded: run `drill doctor`.'),
        exitCode.inconclusive,
      );
    },
  };
}

const answers = <R extends Request>(request: R, result: Result): result is ResultOf<R['kind']> =>
  result.kind === request.kind;

function describe(request: Request): string {
  if ('key' in request) return `a ${request.kind} of "${request.key}"`;
  return `a ${request.kind}`;
}
