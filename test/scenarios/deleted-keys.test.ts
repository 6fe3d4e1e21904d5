import { expect, test } from 'vitest';
import { settled } from '../../src/run/cells.ts';
import deletedKeys from '../../src/scenarios/deleted-keys.ts';
import { recoveryEvents } from '../fixtures/recovery-events.ts';
import { runOf } from '../fixtures/run-builder.ts';

test.for([
  [10_000, 'held'],
  [500, 'violated'],
] as const)('writing back %d keys in 40 s is %s', ([keys, status]) => {
  const parameters = { keys, way: 'revision', after: 1000 } as const;
  const [inTime] = settled(deletedKeys.definition.assertions ?? [], { parameters });
  const events = recoveryEvents('Write them back', 10_000, [['write', 11_000, 50_000]]);
  expect(inTime?.judge(runOf({ events })).status).toBe(status);
});
