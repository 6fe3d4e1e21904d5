import { expect, test } from 'vitest';
import { isAfterStart } from '../../src/diagnosis/edited.ts';
import type { EtcdInvocation } from '../../src/etcd/settings.ts';
import { parseClusterSpec } from '../../src/cluster/spec.ts';
import type { DrillRun } from '../../src/run/run-drill.ts';
import { startEvent } from '../../src/run/start-event.ts';

const usual = {
  cell: { drill: 'x', scenario: { definition: { assertions: [] } }, parameters: {} },
  spec: parseClusterSpec({}),
  engine: {},
  images: [],
  laterImages: [],
  notices: [],
};
const read = { command: ['etcd'], environment: [] };

test.for([
  ['an endpoint', undefined, false, true],
  ['a container whose process cannot be read', { ...read, isGuess: true }, false, true],
  ['a container', read, false, false],
  ['a file from before the start', { ...read, fileChangedAtMs: 61_000 }, false, false],
  ['a file from after the start', { ...read, fileChangedAtMs: 90_000 }, false, true],
  ['a learner', undefined, true, false],
] as const)('whether the timeouts of %s are assumed', ([, invocation, isLearner, isAssumed]) => {
  const plan = {
    ...usual,
    shared: {
      members: [
        {
          name: 'm1',
          info: { isLearner },
          invocation,
          isEdited: isAfterStart(
            (invocation as EtcdInvocation | undefined)?.fileChangedAtMs,
            60_000,
          ),
        },
      ],
    },
  } as unknown as DrillRun;
  const { spec, notices } = startEvent(plan, 0) as { spec: object; notices: string[] };
  expect('assumed' in spec).toBe(isAssumed);
  expect(notices.join().includes('cannot read the timeouts of m1')).toBe(isAssumed);
});

test('the reasons for another version of etcd are one line', () => {
  const notice = 'etcd 3.4.9 is not available:\n  Debian: has 3.4.23\n  Go: not installed';
  const plan = { ...usual, images: [{ version: '3.7.3', notice }] } as unknown as DrillRun;
  expect(startEvent(plan, 0)).toMatchObject({
    notices: ['etcd 3.4.9 is not available; Debian: has 3.4.23; Go: not installed'],
  });
});
