import type { HealableFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import { duration } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { delayShape, pingsForRtt } from './delay.ts';
import { linksBetween } from './member-links.ts';
import { shapeTraffic } from './shape-traffic.ts';

/** Round trips between zones in milliseconds, each pair once: `{ 'a-b': 40 }`. */
export type RoundTrips = Readonly<Record<string, number>>;

/** Twice the longest delay. */
const longestMs = 4000;

export const zones = defineFault({
  name: 'zones',
  summary: 'Add latency between the zones of the targets.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN; netem or NFQUEUE in the kernel; a cluster with `zones`',
  on: 'members',
  parameters: { rtt: duration('60ms', 'round trip between any two zones') },
  create: (members, { rtt }) => roundTripsBetween(members, sameRoundTrips(zonesOf(members), rtt)),
});

/**
 * Like `zones`, with a round trip for each pair of zones. Half of it is added in either direction; members of one zone
 * are not affected.
 */
export function roundTripsBetween(
  members: readonly Member[],
  roundTrips: RoundTrips,
): HealableFault {
  const links = linksBetween(members, members).flatMap(({ from, to }) => {
    const [a, b] = [zoneOf(from), zoneOf(to)];
    return a === b ? [] : [{ from, to, rttMs: roundTripOf(roundTrips, a, b) }];
  });
  const listed = Object.entries(roundTrips).map(([pair, ms]) => `${pair} ${formatDuration(ms)}`);
  return {
    name: 'zones',
    undo: 'leased',
    title: `Add latency between zones (round trips: ${listed.join(', ')})`,
    effect: `round trips between zones took longer (${listed.join(', ')})`,
    targets: members,
    parameters: roundTrips,
    atTimes: {
      delays: links.map(({ from, to, rttMs }) => ({
        from: from.name,
        to: to.name,
        delayMs: rttMs / 2,
      })),
    },
    ...shapeTraffic(
      links,
      ({ rttMs }) =>
        delayShape({ delayMs: rttMs / 2, jitterMs: 0, distribution: 'uniform' }, rttMs),
      pingsForRtt(Math.max(...links.map(({ rttMs }) => rttMs))),
    ),
  };
}

const zonesOf = (members: readonly Member[]): string[] =>
  [...new Set(members.flatMap(({ zone }) => zone ?? []))].toSorted();

function zoneOf({ name, zone }: Member): string {
  if (zone !== undefined) return zone;
  throw new DrillError(
    `${name} has no zone: name one per member in the cluster's \`zones\`, for example ['a', 'b', 'c'].`,
  );
}

function roundTripOf(roundTrips: RoundTrips, a: string, b: string): number {
  const rttMs = roundTrips[`${a}-${b}`] ?? roundTrips[`${b}-${a}`];
  if (rttMs === undefined) {
    const known = Object.keys(roundTrips).join(', ') || 'none';
    throw new DrillError(
      `There is no round trip for the zones ${a}-${b}, only for ${known}: add it.`,
    );
  }
  if (rttMs >= 1 && rttMs <= longestMs) return rttMs;
  throw new DrillError(
    `A round trip of ${rttMs} ms between ${a} and ${b} is out of range: use 1 to ${longestMs} ms.`,
  );
}

const sameRoundTrips = (names: readonly string[], rttMs: number): RoundTrips =>
  Object.fromEntries(
    names.flatMap((a, index) => names.slice(index + 1).map((b) => [`${a}-${b}`, rttMs] as const)),
  );
