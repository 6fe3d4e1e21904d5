import type { Operation } from '../record/history/operation.ts';

/** The gRPC codes with which etcd refuses what a request asks for, such as a lease that has expired. */
const refusals = [3, 5, 6, 7, 9, 11];

/** Whether a member did its work, which includes a refusal of a wrong request. */
export const isServed = (outcome: Operation['outcome']): boolean =>
  outcome.status === 'ok' || isRefusal(outcome.error);

export const isRefusal = ({ code }: { readonly code: number }): boolean => refusals.includes(code);

/** A client without credentials gets the code of an invalid argument. */
export const isDenied = (error: { readonly code: number; readonly message: string }): boolean =>
  error.code === 7 || error.message.includes('user name is empty');

/** Whether a valid request exceeded the limit of etcd for its size or its number of operations. */
export const isOverLimit = ({ message }: { readonly message: string }): boolean =>
  /too many operations in txn request|request is too large|received message larger than max/.test(
    message,
  );

/** Why the settings or permissions of the cluster reject a valid request of the load, if they do. */
export function whyRejected({
  outcome,
  user,
}: Pick<Operation, 'outcome' | 'user'>): string | undefined {
  if (outcome.status === 'ok') return undefined;
  // Requests with a `user` are meant to test permissions.
  const lacksPermission = isDenied(outcome.error) && user === undefined;
  return lacksPermission || isOverLimit(outcome.error) ? outcome.error.message : undefined;
}

/** etcd answers a compaction once the old revisions are deleted, so neither its duration nor a timeout shows how a member serves. */
export const isCompaction = ({ request }: Operation): boolean => request.kind === 'compact';
