import { expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { hiddenCrashes } from '../../src/assertions/evidence/hidden-crashes.ts';
import { memberState, runOf } from '../fixtures/run-builder.ts';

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
