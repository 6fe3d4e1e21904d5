import { expect, test } from 'vitest';
import { parseClusterSpec } from '../../src/cluster/spec.ts';
import type { DrillRun } from '../../src/run/run-drill.ts';
import { startEvent } from '../../src/run/start-event.ts';

const read = { command: ['etcd'], environment: [] };

test.for([
  ['an endpoint', undefined, false, true],
  ['a container whose process cannot be read', { ...read, isGuess: true }, false, true],
  ['a container', read, false, false],
  ['a learner', undefined, true, false],
] as const)('whether the timeouts of %s are assumed', ([, invocation, isLearner, isAssumed]) => {
  const plan = {
    cell: { drill: 'x', scenario: { definition: { assertions: [] } }, parameters: {} },
    spec: parseClusterSpec({}),
    engine: {},
    images: [],
    laterImages: [],
    notices: [],
    shared: { members: [{ name: 'm1', info: { isLearner }, invocation }] },
  } as unknown as DrillRun;
  const { spec, notices } = startEvent(plan, 0) as { spec: object; notices: string[] };
  expect('assumed' in spec).toBe(isAssumed);
  expect(notices.join().includes('cannot read the timeouts of m1')).toBe(isAssumed);
});
