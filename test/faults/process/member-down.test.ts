import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { membersDown } from '../../../src/faults/process/member-down.ts';

test('a revert during the injection starts the member after it has stopped', async () => {
  const happened: string[] = [];
  const action = (name: string, turns: number) => ({
    async run() {
      for (let turn = 0; turn < turns; turn += 1) await setImmediate();
      happened.push(name);
    },
    byHand: () => name,
  });
  const member = { name: 'm1', state: 'running' } as Member;
  const fault = membersDown([member], action('stopped', 2), { bringUp: action('started', 0) });
  const prepared = await fault.prepare('f1');
  await Promise.all([prepared.inject(), prepared.heal()]);
  expect(happened).toEqual(['stopped', 'started']);
});
