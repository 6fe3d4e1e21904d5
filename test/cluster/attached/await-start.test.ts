import { expect, test } from 'vitest';
import { awaitStart } from '../../../src/cluster/attached/await-start.ts';

const [running, killed] = [{ state: 'running' }, { state: 'killed' }] as const;

/** Each request takes 20 s. Returns how long the wait took, and its warnings. */
async function waitFor(
  answersAtMs: number,
  { others = [running, running] as object[], state = 'running', isAborted = false } = {},
) {
  let ms = 0;
  const warnings: string[] = [];
  const status = async () =>
    ms >= answersAtMs ? {} : ((ms += 20_000), Promise.reject(new Error()));
  const member = { name: 'm1', state, admin: { status } };
  await awaitStart(member as never, [member, ...others] as never, {
    nowMs: () => ms,
    write: (event) => void (event.type === 'warning' && warnings.push(event.message)),
    signal: isAborted ? AbortSignal.abort() : new AbortController().signal,
  });
  return [ms, ...warnings];
}

test('waits for a member that starts slowly, and says how long it took', async () => {
  expect(await waitFor(0)).toEqual([0]);
  expect(await waitFor(40_000)).toEqual([
    40_000,
    expect.stringContaining('m1 answered clients 40 s after its start'),
  ]);
});

test('leaves a member that never answers to the checks', async () => {
  expect(await waitFor(Infinity)).toEqual([120_000]);
});

test.for([{ others: [killed, killed] }, { state: 'exited' }, { isAborted: true }])(
  'does not wait with %j',
  async (given) => {
    expect(await waitFor(Infinity, given)).toEqual([0]);
  },
);
