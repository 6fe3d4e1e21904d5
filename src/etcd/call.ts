import type { CallFailure } from './classify.ts';
import type { Connection, Session } from './connection.ts';
import { openStream, type RpcStream } from './stream.ts';

export type CallEnd =
  | { readonly kind: 'answer'; readonly message: Buffer }
  | { readonly kind: 'failure'; readonly failure: CallFailure };

export interface CallOptions {
  readonly deadlineMs: number;
  readonly metadata?: readonly string[];
  /** See `RpcHandlers`. */
  readonly mostBytes?: number | undefined;
}

/**
 * Sends one framed message to one endpoint, once. If there is no connection by the deadline, it is
 * `never-sent`.
 */
export function call(
  connection: Connection,
  path: string,
  framed: Buffer,
  options: CallOptions,
): Promise<CallEnd> {
  return new Promise((resolve) => {
    let stream: RpcStream | undefined;
    let session: Session | undefined;
    let message: Buffer | undefined;
    let sentMs = 0;

    const settle = (end: CallEnd): void => {
      clearTimeout(timer);
      resolve(end);
    };
    const fail = (failure: CallFailure): void => settle({ kind: 'failure', failure });
    const timer = setTimeout(onDeadline, options.deadlineMs);
    const withdraw = connection.acquire((acquired, error, unsent) => {
      if (acquired === undefined) return fail({ kind: 'never-sent', message: error, unsent });
      session = acquired;
      sentMs = performance.now();
      stream = openStream(acquired, path, options.metadata ?? [], {
        mostBytes: options.mostBytes,
        onMessage: (received) => (message = received),
        onEnd: (failure) => {
          // The connection accepts no more streams, e.g. because it ran out of stream ids.
          if (failure?.kind === 'never-sent') connection.retire(acquired);
          if (failure !== undefined) fail(failure);
          else if (message !== undefined) settle({ kind: 'answer', message });
          else fail({ kind: 'lost', message: 'the answer is empty' });
        },
      });
      stream.end(framed);
    });

    function onDeadline(): void {
      if (stream === undefined || session === undefined) {
        withdraw();
        const waited = `no connection within ${Math.round(options.deadlineMs)} ms`;
        return fail({ kind: 'never-sent', message: waited, unsent: 'silent' });
      }
      stream.cancel();
      // If nothing arrived since then, the connection may be dead.
      if (session.lastHeardMs < sentMs) connection.retire(session);
      fail({ kind: 'deadline', message: `no answer within ${Math.round(options.deadlineMs)} ms` });
    }
  });
}
