import { expect, test } from 'vitest';
import latency from '../../src/scenarios/latency.ts';

/** A member whose quickest echo takes `rttMs()`. */
function member(name: string, rttMs: () => number) {
  const must = async (script: string): Promise<string> => {
    const [, count, peers = ''] = /^perl - (\d+) \d+ \d+ \d+ ([\w ]+\w)/.exec(script) ?? [];
    return peers
      .split(' ')
      .map((to) => `${to} ${count} 0:0:${1000 * rttMs()}`)
      .join('\n');
  };
  return { name, address: name, session: { must } };
}

const nothing = async () => ({ [Symbol.asyncDispose]: async () => {} });

/** The voters are 10 ms apart, and `addedMs` more under the fault. */
async function observedWith(parameters: object, addedMs: number): Promise<unknown[]> {
  let rttMs = 10;
  const voters = [member('m1', () => rttMs), member('m2', () => rttMs)];
  const observed: unknown[] = [];
  const members = [...voters, member('m3', () => 500)];
  const inject = () => {
    rttMs += addedMs;
    return nothing();
  };
  await latency.timeline({
    cluster: { members, voters: () => voters, inject, converges: nothing },
    load: { run: nothing },
    step: (_: string, act: () => unknown) => act(),
    observe: (_: string, data: unknown) => observed.push(data),
    parameters: { ...parameters, hold: 1 },
  } as never);
  return observed;
}

test('a distant learner does not count for the timeouts', async () => {
  expect(await observedWith({ rtt: 10, jitter: 0 }, 10)).toEqual([{ longestMs: 20 }]);
});

test('with jitter, the average round trip counts, not the luckiest echo', async () => {
  expect(await observedWith({ rtt: 130, jitter: 65 }, 60)).toEqual([{ longestMs: 140 }]);
});
