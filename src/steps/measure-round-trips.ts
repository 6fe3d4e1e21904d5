import { DrillError } from '../lib/errors.ts';
import type { FaultTarget } from '../cluster/fault.ts';
import { ping } from '../faults/network/ping.ts';

/** Far enough apart that one short stall does not delay them all. */
const plan = { count: 10, spacingMs: 200, payloadBytes: 56, waitMs: 4500 };

/**
 * Returns the longest round trip between any two members, in milliseconds. Per link the shortest of ten
 * echoes counts, so that a busy machine does not distort it; with jitter, that is less than the average.
 * Throws if a link returns none.
 */
export async function measureRoundTrips(members: readonly FaultTarget[]): Promise<number> {
  const measured = await Promise.all(
    members.map(async (from) => {
      const others = members.filter((to) => to !== from);
      const echoes = await ping(
        from,
        others.map(({ address }) => address),
        plan,
      );
      return others.map((to) => {
        const rttMs = echoes.get(to.address)?.rttsMs[0];
        if (rttMs !== undefined) return rttMs;
        throw new DrillError(
          `${to.name} answered none of ${plan.count} echoes from ${from.name} within ${plan.waitMs} ms. Check that no fault cuts this link.`,
        );
      });
    }),
  );
  return Math.round(Math.max(...measured.flat()) * 10) / 10;
}
