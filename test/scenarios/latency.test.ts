import { expect, test } from 'vitest';
import latency from '../../src/scenarios/latency.ts';

/** A member whose echoes take `rttMs`. */
function member(name: string, rttMs: number) {
  const must = async (script: string): Promise<string> => {
    const [, count, peers = ''] = /^perl - (\d+) \d+ \d+ \d+ ([\w ]+\w)/.exec(script) ?? [];
    return peers
      .split(' ')
      .map((to) => `${to} ${count} 0:0:${1000 * rttMs}`)
      .join('\n');
  };
  return { name, address: name, session: { must } };
}

test('a distant learner does not count for the timeouts', async () => {
  const voters = [member('m1', 10), member('m2', 10)];
  const observed: unknown[] = [];
  const nothing = async () => ({ [Symbol.asyncDispose]: async () => {} });
  const members = [...voters, member('m3', 150)];
  await latency.timeline({
    cluster: { members, voters: () => voters, inject: nothing, converges: nothing },
    load: { run: nothing },
    step: (_: string, act: () => unknown) => act(),
    observe: (_: string, data: unknown) => observed.push(data),
    parameters: { rtt: 10, jitter: 0, hold: 1 },
  } as never);
  expect(observed).toEqual([{ longestMs: 10 }]);
});
