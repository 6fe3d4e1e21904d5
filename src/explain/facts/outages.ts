import type { Span } from '../../facts/span.ts';
import type { LinkError, LogEvent } from '../events.ts';
import type { MemberLog } from '../logs.ts';

type LinkDown = LogEvent<'link-down'>;

/** A time in which a member had no link to a peer, as the member saw it. */
export interface Outage extends Span {
  readonly member: string;
  readonly peer: string;
  readonly errors: readonly [LinkDown, ...LinkDown[]];
}

/** A link times out after 5 s of silence, and an idle one carries a message every 1.7 s. Some releases notice it only by their probes. */
export const leastSilentMs = 3000;
/** A member that cannot reach a peer says so at least every 30 s. */
const reportsWithinMs = 40_000;
/** The result of a probe may be this old. */
export const staleMs = 6000;

export function outagesOf(log: MemberLog): Outage[] {
  const byPeer = Map.groupBy(log.find('link-down'), ({ peer }) => peer);
  return [...byPeer].flatMap(([peer, errors]) => outagesOfLink(log, peer, errors));
}

function outagesOfLink(log: MemberLog, peer: string, all: readonly LinkDown[]): Outage[] {
  const outages: (Outage & { endMs: number; errors: [LinkDown, ...LinkDown[]] })[] = [];
  let restoredMs: number | undefined;
  for (const error of all) {
    const { startMs, endMs } = error;
    const isStale =
      restoredMs !== undefined && startMs >= restoredMs && endMs <= restoredMs + staleMs;
    if (error.isProbe && isStale) continue;
    const last = outages.at(-1);
    const goesOn = last && startMs <= (restoredMs ?? last.endMs + reportsWithinMs);
    const outage = goesOn
      ? last
      : { member: log.id, peer, startMs, endMs, errors: [error] satisfies [LinkDown] };
    if (goesOn) last.errors.push(error);
    else outages.push(outage);
    restoredMs = log
      .find('link-up', endMs, endMs + reportsWithinMs)
      .find((up) => up.peer === peer)?.startMs;
    outage.endMs = Math.max(outage.endMs, restoredMs ?? endMs);
  }
  return outages;
}

/** Since when the peer had not answered, at the latest. */
export const silentSince = ({ startMs, isProbe }: LinkDown): number =>
  startMs - (isProbe ? 0 : leastSilentMs);

/** Its first error of one of these kinds. */
export const errorOf = ({ errors }: Outage, ...kinds: readonly LinkError[]) =>
  errors.find(({ how }) => kinds.includes(how));
