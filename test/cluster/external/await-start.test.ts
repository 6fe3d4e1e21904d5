import { expect, test } from 'vitest';
import { trackStarts } from '../../../src/cluster/external/await-start.ts';

const [running, killed] = [{ state: 'running' }, { state: 'killed' }] as const;

/** Each request takes 20 s. Returns how long the wait took, and its warnings. */
async function waitFor(
  answersAtMs: number,
  {
    others = [running, running] as object[],
    state = 'running',
    isAborted = false,
    isCut = false,
    laterMs = 0,
  } = {},
) {
  let ms = 0;
  const warnings: string[] = [];
  const status = async () =>
    ms >= answersAtMs ? {} : ((ms += 20_000), Promise.reject(new Error()));
  const member = { name: 'm1', state, admin: { status } };
  const starts = trackStarts(
    () => [member, ...others] as never,
    { isCut: () => isCut },
    {
      nowMs: () => ms,
      write: (event) => void (event.type === 'warning' && warnings.push(event.message)),
      signal: isAborted ? AbortSignal.abort() : new AbortController().signal,
    },
  );
  starts.add(member as never);
  ms += laterMs;
  await starts.answered();
  await starts.answered();
  return [ms, ...warnings];
}

test('waits for a member that starts slowly, and says how long it took', async () => {
  expect(await waitFor(0)).toEqual([0]);
  expect(await waitFor(40_000)).toEqual([
    40_000,
    expect.stringContaining('m1 answered clients 40 s after its start'),
  ]);
});

test('waits before the recovery for a member that its host restarted during the fault', async () => {
  expect(await waitFor(50_000, { laterMs: 30_000 })).toEqual([
    50_000,
    expect.stringContaining('50 s after its start'),
  ]);
  expect(await waitFor(1000, { laterMs: 30_000 })).toEqual([30_000]);
  expect(await waitFor(Infinity, { laterMs: 40_000 })).toEqual([120_000]);
});

test('leaves a member that never answers to the checks', async () => {
  expect(await waitFor(Infinity)).toEqual([120_000]);
});

test.for([{ others: [killed, killed] }, { state: 'exited' }, { isAborted: true }, { isCut: true }])(
  'does not wait with %j',
  async (given) => {
    expect(await waitFor(Infinity, given)).toEqual([0]);
  },
);
