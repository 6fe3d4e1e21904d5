import { messageOf } from '../lib/errors.ts';
import type { CallFailure, Unsent } from './classify.ts';

/**
 * A failed call. `code` is the gRPC status (-1 if there is none), `details` the message from etcd or the
 * connection.
 */
export class EtcdError extends Error {
  readonly code: number;
  readonly details: string;
  readonly kind: CallFailure['kind'];
  readonly isTooLarge: boolean;
  readonly unsent: Unsent | undefined;
  constructor(method: string, member: string, failure: CallFailure) {
    const code = failure.kind === 'status' ? failure.code : -1;
    const status = code < 0 ? '' : ` (gRPC code ${code})`;
    super(`${method} on ${member} failed: ${failure.message}${status}`);
    this.name = 'EtcdError';
    this.code = code;
    this.details = failure.message;
    this.kind = failure.kind;
    this.isTooLarge = failure.isTooLarge === true;
    this.unsent = failure.unsent;
  }
}

/** Whether an answer was larger than the caller allows. */
export const isTooLarge = (error: unknown): boolean =>
  error instanceof EtcdError && error.isTooLarge;

/** Whether a message of etcd refuses the user, or asks for one. */
export const needsLogin = (said: string): boolean =>
  /user name is empty|permission denied/.test(said);

/** etcd gives this refusal and the next one the same code, so only its text tells them apart. */
export const isCompacted = (error: unknown): boolean =>
  messageOf(error).includes('has been compacted');

export const isFutureRevision = (error: unknown): boolean =>
  messageOf(error).includes('future revision');
