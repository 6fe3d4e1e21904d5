import { expect, test } from 'vitest';
import type { FaultTarget } from '../../src/cluster/fault.ts';
import { measureRoundTrips } from '../../src/steps/measure-round-trips.ts';

/** Members 40 ms apart, on a machine that delivers nothing during the first `stalledMs`. */
const membersOn = (stalledMs: number): FaultTarget[] =>
  ['10.0.0.1', '10.0.0.2'].map((address) => {
    const must = async (script: string): Promise<string> => {
      const [, count, spacingMs, to] = /^perl - (\d+) (\d+) \d+ \d+ (\S+)/.exec(script) ?? [];
      const answers = Array.from({ length: Number(count) }, (_, sequence) => {
        const sentMs = sequence * Number(spacingMs);
        return `${sequence}:${1000 * sentMs}:${1000 * Math.max(stalledMs, sentMs + 40)}`;
      });
      return [to, count, ...answers].join(' ');
    };
    return { name: address, address, session: { must } } as unknown as FaultTarget;
  });

test.each([0, 250, 1500])('a stall of %d ms does not change the round trip', async (stalledMs) => {
  expect(await measureRoundTrips(membersOn(stalledMs))).toBe(40);
});
