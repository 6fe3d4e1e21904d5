import { expect, test } from 'vitest';
import { quorumCut } from '../../../src/assertions/evidence/without-quorum.ts';
import type { Cut } from '../../../src/record/journal/events.ts';
import { faultEvents, runOf } from '../../fixtures/run-builder.ts';

const led = { scope: 'peer', leader: 'm1', term: 2 } as const;
const flaps: Cut = {
  ...led,
  links: [
    ['m1', 'm2'],
    ['m2', 'm1'],
  ],
};
const flapping = faultEvents({
  name: 'flapping',
  id: 'f2',
  injectedMs: 12_050,
  healingMs: 18_000,
}).map((event) => (event.type === 'fault.injecting' ? { ...event, flaps } : event));

test('a flapping link takes the quorum only if the third member is down', () => {
  const kill = faultEvents({ name: 'kill', cut: { ...led, links: [], down: ['m3'] } });
  expect(quorumCut(runOf({ events: flapping }))).toEqual([]);
  expect(quorumCut(runOf({ events: [...kill, ...flapping] }))).toEqual([
    { startMs: 12_000, endMs: 18_000 },
  ]);
});
