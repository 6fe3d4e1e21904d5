import { expect, test } from 'vitest';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';

test.each([
  'kill --members 1 --set times=2 --set hold=2s',
  'kill --members 2 --set times=2 --set hold=2s',
  'flapping --members 2 --short --set target=leader',
])('`%s` waits for no election while the quorum is lost', async (words) => {
  await using run = await startRun(words.split(' '));
  const { exitCode, stdout } = await run.ended;
  expect(exitCode, endingWithReasons(stdout)).toBe(0);
});
