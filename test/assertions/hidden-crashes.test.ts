import { expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { hiddenCrashes } from '../../src/assertions/evidence/hidden-crashes.ts';
import { faultEvents, memberState, runOf } from '../fixtures/run-builder.ts';

test.for([
  ['served', 'exited', 2000, true, 1],
  ['was killed', 'killed', 2000, true, 0],
  ['never served since its start', 'exited', 500, true, 0],
  ['stays down, which shows at the end', 'exited', 2000, false, 0],
] as const)('a member that %s', ([, state, servedMs, isStarted, length]) => {
  const events = [
    memberState('m2', 'starting', 1000),
    { type: 'view', t: servedMs, member: 'm2', reachable: true, leader: 'm1', term: 2 } as const,
    memberState('m2', state, 3000),
    ...(isStarted ? [memberState('m2', 'starting', 4000)] : []),
  ];
  const run = runOf({ events });
  expect(hiddenCrashes(run)).toHaveLength(length);
  expect(JSON.stringify(converges().judge(run)).includes('m2 crashed at')).toBe(length > 0);
});

test.for([
  ['keeps them', [], 0],
  ['is removed', [45_000], 0],
  ['has started with new ones', [35_000], 1],
] as const)('a member with damaged files that %s', ([, removals, length]) => {
  const events = [
    ...faultEvents({ name: 'bit-flip' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
    ),
    ...removals.map((t) => ({ type: 'membership', t, member: 'm2', standing: 'out' }) as const),
    memberState('m2', 'starting', 40_000),
    { type: 'view', t: 41_000, member: 'm2', reachable: true, leader: 'm1', term: 2 } as const,
    memberState('m2', 'exited', 50_000),
    memberState('m2', 'starting', 51_000),
  ];
  expect(hiddenCrashes(runOf({ events }))).toHaveLength(length);
});
