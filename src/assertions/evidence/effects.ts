import {
  type Operation,
  executedRequests,
  singleRequests,
  type Executed,
} from '../../record/history/operation.ts';

/** One change that an acknowledged write made, at the revision in its response. */
export type Effect =
  /** `value` is undefined if the put kept the existing one. */
  | { readonly kind: 'put'; readonly key: string; readonly value: string | undefined }
  /** `deleted` keys of `[key, end)`, or of the one key. */
  | {
      readonly kind: 'delete';
      readonly key: string;
      readonly end: string | undefined;
      readonly deleted: number;
    };

/** What an acknowledged operation changed, according to its response. Empty for other operations. */
export function effectsOf({ request, outcome }: Operation): Effect[] {
  if (outcome.status !== 'ok') return [];
  return executedRequests(request, outcome.result).flatMap(effectOf);
}

/** Every key and value that an operation may put, in either branch. */
export function putsOf({ request }: Operation): { readonly key: string; readonly value: string }[] {
  return singleRequests(request)
    .filter((each) => each.kind === 'put')
    .filter((put) => put.ignoreValue !== true);
}

/** Whether `key` lies in etcd's range `[from, end)`; `'\0'` as end means every key from `from` on. */
export function inRange(key: string, from: string, end: string | undefined): boolean {
  if (!end) return key === from;
  return compareKeys(key, from) >= 0 && (end === '\0' || compareKeys(key, end) < 0);
}

/** etcd orders keys by bytes. UTF-16 code units have the same order, except for surrogates. */
const compareKeys = (one: string, other: string): number =>
  Buffer.compare(Buffer.from(one), Buffer.from(other));

function effectOf({ request, result }: Executed): Effect[] {
  if (request.kind === 'put') {
    const value = request.ignoreValue === true ? undefined : request.value;
    return [{ kind: 'put', key: request.key, value }];
  }
  if (request.kind !== 'delete' || result?.kind !== 'delete' || result.deleted === 0) return [];
  return [{ kind: 'delete', key: request.key, end: request.end, deleted: result.deleted }];
}
