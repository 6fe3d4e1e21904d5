import { needsOf } from '../checker/access.ts';
import type { EtcdClient } from '../etcd/client.ts';
import { type KeyRange, permits } from '../etcd/permissions.ts';
import { DrillError } from '../lib/errors.ts';
import {
  type RecordedClient,
  type RecordedClientOptions,
  recordedClient,
} from '../load/recorded-client.ts';
import type { LoadSpec } from '../load/spec.ts';
import type { HistorySink } from '../record/history/history.ts';
import { isWrite, type Request, type WatchRequest } from '../record/history/operation.ts';
import { isWhole, ownKeys, ownPrefix } from '../record/history/whole-range.ts';
import { ScenarioError } from './scenario-error.ts';

/** Whether the cluster has clients whose writes the history cannot contain. */
export const hasOtherClients = (run: {
  readonly cluster: { readonly isShared: boolean };
  readonly kubernetes?: object | undefined;
  readonly application?: object | undefined;
}): boolean => run.cluster.isShared || (run.kubernetes ?? run.application) !== undefined;

/** Where others write, too, the history has only the keys of drill: reads of other keys are left out, writes refused. */
export function ownKeysClient(client: EtcdClient, options: RecordedClientOptions): RecordedClient {
  const clientFor = (request: Request): RecordedClient => {
    const other = rangesOf(request).find((range) => !isOwn(range));
    if (other !== undefined && isWrite(request))
      throw new DrillError(`A ${request.kind} names the key ${JSON.stringify(other.key)}. ${rule}`);
    return recordedClient(client, {
      ...options,
      sink: other === undefined ? sinkFor(request, options.sink) : nowhere,
    });
  };
  return {
    member: client.target.member,
    perform: async (request) => clientFor(request).perform(request),
    must: async (request) => clientFor(request).must(request),
  };
}

/** Others may attach keys to a lease of drill. */
const sinkFor = ({ kind }: Request, sink: HistorySink): HistorySink =>
  kind === 'lease-timetolive' ? withOwnKeys(sink) : sink;

const withOwnKeys = (sink: HistorySink): HistorySink => ({
  watch: (record) => sink.watch(record),
  operation(done) {
    const { outcome } = done;
    if (outcome.status !== 'ok' || outcome.result.kind !== 'lease-timetolive')
      return sink.operation(done);
    const result = { ...outcome.result, keys: outcome.result.keys.filter((key) => isOwn({ key })) };
    return sink.operation({ ...done, outcome: { status: 'ok', result } });
  },
});

/** A watch of all keys gets those of drill. */
export const ownKeysWatch = (request: WatchRequest): WatchRequest =>
  isWhole(request) ? { ...request, ...ownKeys } : request;

/** The sink of one stream, which leaves out watches of other keys. */
export function ownWatches(sink: HistorySink): HistorySink {
  const others = new Set<string>();
  let hasOwn = false;
  return {
    operation: (done) => sink.operation(done),
    watch(record) {
      const { request, watchId } = record;
      if (request && !isOwn(request)) others.add(watchId);
      else if (request) hasOwn = true;
      if (!others.has(watchId) && (hasOwn || others.size === 0)) sink.watch(record);
    },
  };
}

export const writesOwnKeys = (request: Request): boolean =>
  needsOf(request).some((need) => need.kind === 'write' && meetsOwn(need.range));

const meetsOwn = ({ key, end }: KeyRange): boolean =>
  end === undefined ? isOwn({ key }) : key < ownKeys.end && (end === '\0' || end > ownKeys.key);

export function requireOwnPrefix({ prefix }: Pick<LoadSpec, 'prefix'>): void {
  if (!isOwn({ key: `${prefix}k` })) throw new ScenarioError(`load.prefix is "${prefix}". ${rule}`);
}

const rule = `With \`--on\`, \`--kubernetes\` or an application, use keys that begin with \`${ownPrefix}\` and a letter.`;

const rangesOf = (request: Request): KeyRange[] =>
  needsOf(request).flatMap((need) => ('range' in need ? need.range : []));

const isOwn = (range: KeyRange): boolean => permits([{ type: 'read', ...ownKeys }], 'read', range);

const nowhere: HistorySink = { operation: () => undefined, watch: () => undefined };
