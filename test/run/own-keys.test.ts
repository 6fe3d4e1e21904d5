import { expect, test, vi } from 'vitest';
import type { EtcdClient } from '../../src/etcd/client.ts';
import type { HistorySink } from '../../src/record/history/history.ts';
import type { Request, WatchRecord } from '../../src/record/history/operation.ts';
import { ownKeys } from '../../src/record/history/whole-range.ts';
import {
  ownKeysClient,
  ownKeysWatch,
  ownWatches,
  requireOwnPrefix,
} from '../../src/run/own-keys.ts';

const newSink = () => ({ operation: vi.fn<HistorySink['operation']>(), watch: () => undefined });

async function fateOf(request: Request): Promise<string> {
  const sink = newSink();
  const client = { target: { member: 'm1' }, perform: async () => ({ status: 'ok' }) };
  await ownKeysClient(client as unknown as EtcdClient, { nowMs: () => 0, sink }).perform(request);
  return sink.operation.mock.calls.length > 0 ? 'recorded' : 'left out';
}

test.each<[Request, string]>([
  [{ kind: 'put', key: 'drill/a', value: '1' }, 'recorded'],
  [{ kind: 'range', key: 'drill/a/', end: 'drill/a0' }, 'recorded'],
  [{ kind: 'lease-grant', ttlSeconds: 5 }, 'recorded'],
  [{ kind: 'range', key: 'app/config' }, 'left out'],
  [{ kind: 'range', key: 'drill/a', end: '\0' }, 'left out'],
])('%j is %s', async (request, fate) => {
  expect(await fateOf(request)).toBe(fate);
});

test.each<Request>([
  { kind: 'put', key: 'app/config', value: '1' },
  { kind: 'put', key: 'drill/1', value: '1' },
  { kind: 'delete', key: 'drill/a', end: '\0' },
  {
    kind: 'txn',
    compare: [{ key: 'app/config', target: 'version', is: '>', value: 0 }],
    success: [{ kind: 'put', key: 'drill/a', value: '1' }],
    failure: [],
  },
])('%j is refused', async (request) => {
  await expect(fateOf(request)).rejects.toThrow('use keys that begin with `drill/` and a letter.');
});

test('no watch records the events of others, even on a stream with a watch of drill', () => {
  const all = { key: '\0', end: '\0', startRevision: 7 };
  expect(ownKeysWatch(all)).toEqual({ ...ownKeys, startRevision: 7 });
  const recorded: string[] = [];
  const sink = ownWatches({
    ...newSink(),
    watch: ({ kind, watchId }) => void recorded.push(`${kind} ${watchId}`),
  });
  const send = (kind: string, watchId: string, key?: string) =>
    sink.watch({ kind, watchId, ...(key && { request: { key } }) } as WatchRecord);
  send('created', '0', 'app/config');
  send('progress', '-1');
  send('created', '1', 'drill/a');
  for (const id of ['0', '1']) send('events', id);
  send('progress', '-1');
  expect(recorded).toEqual(['created 1', 'events 1', 'progress -1']);
});

test('refuses a load with the keys of others', () => {
  expect(() => requireOwnPrefix({ prefix: 'app/' })).toThrow('load.prefix is "app/". With `--on`');
  expect(() => requireOwnPrefix({ prefix: 'drill/' })).not.toThrow();
});

test('of the keys of a lease, the history has only those of drill', async () => {
  const sink = newSink();
  const outcome = {
    status: 'ok',
    result: { kind: 'lease-timetolive', keys: ['app/a', 'drill/a'] },
  };
  const client = {
    target: { member: 'm1' },
    perform: async () => outcome,
  } as unknown as EtcdClient;
  const own = ownKeysClient(client, { nowMs: () => 0, sink });
  expect(await own.perform({ kind: 'lease-timetolive', lease: '1' })).toMatchObject({
    result: { keys: ['app/a', 'drill/a'] },
  });
  expect(sink.operation.mock.calls).toMatchObject([
    [{ outcome: { result: { keys: ['drill/a'] } } }],
  ]);
});
