import { expect, test } from 'vitest';
import type { EtcdClient } from '../../src/etcd/client.ts';
import { recordedClient } from '../../src/load/recorded-client.ts';
import type { Outcome, Request } from '../../src/record/history/operation.ts';

const put: Request = { kind: 'put', key: 'a', value: 'b' };
const compact: Request = { kind: 'compact', revision: 9 };

/** How long a client waits for an answer that does not come. */
async function waits(request: Request, method: 'perform' | 'must', deadlineMs?: number) {
  const deadlines: number[] = [];
  const client = {
    target: { member: 'm1', address: '127.0.0.1:1' },
    async perform(_: Request, options: { readonly deadlineMs: number }): Promise<Outcome> {
      deadlines.push(options.deadlineMs);
      return { status: 'unknown', error: { code: 4, message: 'late' } };
    },
  } as unknown as EtcdClient;
  const sink = { operation: () => undefined, watch: () => undefined };
  const recorded = recordedClient(client, {
    nowMs: () => 0,
    sink,
    ...(deadlineMs !== undefined && { deadlineMs }),
  });
  const answer = recorded[method](request);
  await (method === 'must' ? expect(answer).rejects.toThrow('cannot continue') : answer);
  return deadlines;
}

test('waits longer for a compaction that the drill needs', async () => {
  expect(await waits(compact, 'must')).toEqual([60_000]);
  expect(await waits(put, 'must')).toEqual([10_000]);
  // `chaos` also compacts on members that are cut off.
  expect(await waits(compact, 'perform')).toEqual([10_000]);
  expect(await waits(compact, 'must', 3000)).toEqual([3000]);
});

test('does not blame the machine for a full database', async () => {
  const error = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
  const client = {
    target: { member: 'm1', address: '127.0.0.1:1' },
    perform: async (): Promise<Outcome> => ({ status: 'unknown', error }),
  } as unknown as EtcdClient;
  const sink = { operation: () => undefined, watch: () => undefined };
  await expect(recordedClient(client, { nowMs: () => 0, sink }).must(put)).rejects.toThrow(
    /space exceeded", so the drill cannot continue. If a scenario expects this answer/,
  );
});
