import { expect, test } from 'vitest';
import growShrink from '../../src/scenarios/grow-shrink.ts';
import memberReplace from '../../src/scenarios/member-replace.ts';
import throughput from '../../src/scenarios/throughput.ts';

test.each([{ clients: 1 }, { rate: 500 }])('`throughput` refuses %j with `p99`', async (given) => {
  const parameters = { p99: 50, clients: 50, rate: 1_000_000, ...given };
  await expect(throughput.timeline({ parameters } as never)).rejects.toThrow(
    'With `p99`, drill chooses',
  );
});

test('`grow-shrink` refuses learners if one voter runs etcd 3.3', async () => {
  const voters = () => ['3.4.23', '3.3.25'].map((version) => ({ image: { version } }));
  const stage = { cluster: { voters }, parameters: { as: 'learners' } };
  await expect(growShrink.timeline(stage as never)).rejects.toThrow('etcd 3.3 has no learners');
});

test.each([
  [5000, 90_000],
  [30_000, 190_000],
])('with a start after %i ms, `member-replace` allows %i ms', (startsAfter, within) => {
  const { assertions } = memberReplace.definition;
  const checks = typeof assertions === 'function' ? assertions({ startsAfter }) : assertions;
  expect(checks.find(({ name }) => name === 'full-service-within')?.options).toEqual({ within });
});
