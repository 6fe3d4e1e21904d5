import { expect, test } from 'vitest';
import { requestSource } from '../../src/load/requests.ts';
import { hasWrites, loadSpec } from '../../src/load/spec.ts';
import { readParameters } from '../../src/lib/parameters.ts';
import { settled } from '../../src/run/cells.ts';
import throughput from '../../src/scenarios/throughput.ts';

test.each([
  [1000, 100],
  [10, 10],
])('with %i keys, a write of 100 counts as %i', (keys, counted) => {
  const { definition } = throughput;
  const given = ['puts=100', `keys=${keys}`];
  const cell = { parameters: readParameters('throughput', definition.parameters ?? {}, given) };
  const write = requestSource(loadSpec(settled(definition.load ?? {}, cell)), 1, 1).next();
  expect(write).toMatchObject({ kind: 'txn', success: { length: counted } });
  const [check] = settled(definition.assertions, cell);
  expect(check?.options).toMatchObject({ puts: counted });
});

test('the cluster can become steady before the capacity for reads is measured', () => {
  const { definition } = throughput;
  const given = ['reads=100', 'p99=50ms', 'value=200000', 'puts=100'];
  const cell = { parameters: readParameters('throughput', definition.parameters ?? {}, given) };
  const beside = loadSpec(settled(definition.load ?? {}, cell));
  expect(hasWrites(beside)).toBe(true);
  expect(beside).toMatchObject({ valueBytes: loadSpec({}).valueBytes, putsPerTxn: 1 });
});

test.for([
  [1e9, 'fulfilled', 10_000],
  [3e7, 'rejected', 1750],
] as const)(
  'with a quota of %d bytes, the load is %s at %d ms',
  async ([quotaBytes, status, endMs]) => {
    let nowMs = 0;
    const load = {
      run: async (ms: number) => void (nowMs += ms),
      counts: () => ({ acknowledgedWrites: 0.4 * nowMs }),
    };
    const admin = { status: async () => ({ dbSizeBytes: 8000 * nowMs, quotaBytes }) };
    const stage = {
      cluster: { leader: async () => ({ admin }) },
      load,
      nowMs: () => nowMs,
      observe: () => undefined,
      step: (_: unknown, body: () => unknown) => body(),
      parameters: readParameters('throughput', throughput.definition.parameters ?? {}, [
        'value=20000',
        'keys=1',
        'puts=128',
      ]),
    };
    const [ended] = await Promise.allSettled([throughput.timeline(stage as never)]);
    expect([ended.status, nowMs]).toEqual([status, endMs]);
  },
);

test.for([
  ['reads=80', ['drill/load/k0', 'drill/load/k1']],
  ['reads=0', []],
] as const)('with %s, these keys are written before the load: %j', async ([reads, keys]) => {
  const written: { key: string; value: string }[] = [];
  const admin = { status: async () => ({ dbSizeBytes: 0, quotaBytes: 1e9 }) };
  const given = [reads, 'keys=2', 'value=100', 'hold=0s'];
  const stage = {
    cluster: { leader: async () => ({ admin }) },
    client: () => ({ must: async ({ success = [] }) => written.push(...success) }),
    load: { whileIdle: (body: () => unknown) => body() },
    nowMs: () => 0,
    observe: () => undefined,
    step: (_: unknown, body: () => unknown) => body(),
    parameters: readParameters('throughput', throughput.definition.parameters ?? {}, given),
  };
  await throughput.timeline(stage as never);
  expect(written.map(({ key, value }) => [key, value.length])).toEqual(
    keys.map((key) => [key, 100]),
  );
});
