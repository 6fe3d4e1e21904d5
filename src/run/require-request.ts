import { z } from 'zod';
import { DrillError } from '../lib/errors.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import type { RecordedClient } from '../load/recorded-client.ts';
import type { Request, WatchRequest } from '../record/history/operation.ts';

/** Scenarios run without a type check. A write that etcd executes but the history cannot store would be blamed on etcd. */
export const requireRequest = <R extends Request>(request: R): R => checked(anyRequest, request);

export const requireWatch = (request: WatchRequest): WatchRequest => checked(anyWatch, request);

/** Returns a copy: a request is recorded with its answer, and the scenario may change its object before that. */
function checked<R>(schema: z.ZodType, request: R): R {
  const { data, error } = schema.safeParse(request);
  const [issue] = error?.issues ?? [];
  if (issue === undefined) return data as R;
  const wrong = describeIssue(issue, 'request', () => [], request);
  throw new DrillError(`${wrong}. The request was not sent.`);
}

export const checkingRequests = (client: RecordedClient): RecordedClient => ({
  member: client.member,
  perform: async (request) => client.perform(requireRequest(request)),
  must: async (request) => client.must(requireRequest(request)),
});

const lease = z.string();
const keys = { key: z.string(), end: z.string().optional() };
const sort = z.looseObject({
  by: z.enum(['key', 'version', 'create', 'mod', 'value']),
  order: z.enum(['ascend', 'descend']),
});
const is = z.enum(['=', '!=', '<', '>']);

const compare = z.discriminatedUnion('target', [
  z.looseObject({ ...keys, is, target: z.enum(['value', 'lease']), value: z.string() }),
  z.looseObject({ ...keys, is, target: z.enum(['version', 'create', 'mod']), value: z.int() }),
]);

const branch: z.ZodType = z.lazy(() => z.array(z.discriminatedUnion('kind', operations)));

const operations = [
  z.looseObject({
    kind: z.literal('put'),
    key: z.string(),
    value: z.string(),
    lease: lease.optional(),
  }),
  z.looseObject({
    kind: z.literal('range'),
    ...keys,
    revision: z.int().optional(),
    limit: z.int().optional(),
    sort: sort.nullish(),
  }),
  z.looseObject({ kind: z.literal('delete'), ...keys }),
  z.looseObject({
    kind: z.literal('txn'),
    compare: z.array(compare),
    success: branch,
    failure: branch,
  }),
] as const;

const anyRequest = z.discriminatedUnion('kind', [
  ...operations,
  z.looseObject({ kind: z.literal('compact'), revision: z.int() }),
  z.looseObject({ kind: z.literal('lease-grant'), ttlSeconds: z.int(), lease: lease.optional() }),
  z.looseObject({ kind: z.enum(['lease-revoke', 'lease-keepalive', 'lease-timetolive']), lease }),
]);

const anyWatch = z.looseObject({ ...keys, startRevision: z.int().optional() });
