import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { examine, type Patient } from '../../src/training/examine.ts';

/** Blocks this process for `stallMs`, and then times out. */
async function timeOut(stallMs: number): Promise<never> {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
  await setTimeout(100);
  throw new Error('deadline exceeded');
}

test('a stall during the first look makes timeouts doubtful', async () => {
  const member = {
    name: 'm1',
    client: { perform: () => Promise.resolve({ status: 'unknown' }) },
    admin: { status: () => timeOut(0), memberList: () => timeOut(1200), alarms: () => timeOut(0) },
  };
  const cluster = { members: [member], view: () => ({ leader: null, term: 1 }) };
  const patient = { cluster, broken: {} } as unknown as Patient;
  const lines = await examine(patient, () => {}, new AbortController().signal);
  expect(lines[0]?.text).toMatch(/^No member reports a leader, but the machine was stalled for /);
  expect(lines.filter(({ isDoubtful }) => !isDoubtful)).toEqual([]);
});
