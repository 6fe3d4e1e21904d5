import { type FaultTarget, FaultNotVerified, StateNotRestored } from '../../cluster/fault.ts';
import { retryWithin } from '../../lib/wait.ts';
import { forEachMember } from './member-links.ts';
import { type PingPlan, type Pings, ping } from './ping.ts';
import type { ShapedLink } from './shape.ts';

/** The measured effect on each link. */
export type Effects = Map<ShapedLink, { readonly evidence: string; readonly pings: Pings }>;
/** Links by the member that sends. */
export type Senders = ReadonlyMap<FaultTarget, readonly ShapedLink[]>;

const verifiedWithinMs = 5000;

/** The result for a link that was not measured. */
export const noPings: Pings = {
  sent: 0,
  answered: 0,
  duplicates: 0,
  overtaken: 0,
  rttsMs: [],
  tookMs: 0,
};

/** Pings over every link. */
async function measure(senders: Senders, plan: PingPlan): Promise<Map<ShapedLink, Pings>> {
  const measured = await forEachMember(senders, async (from, links) => {
    const addresses = links.map(({ to }) => to.address);
    const pings = await ping(from, addresses, plan);
    return links.map((link): [ShapedLink, Pings] => [link, pings.get(link.to.address) ?? noPings]);
  });
  return new Map(measured.flat());
}

/**
 * Pings over every link before the fault, twice: a machine that stalls looks like a shaped link, so the better
 * measurement counts.
 */
export async function measureBefore(
  senders: Senders,
  plan: PingPlan,
): Promise<Map<ShapedLink, Pings>> {
  const first = await measure(senders, plan);
  const second = await measure(senders, plan);
  return new Map(
    [...first].map(([link, pings]): [ShapedLink, Pings] => {
      const other = second.get(link) ?? pings;
      const isWorse = pings.answered === 0 || link.evidence(pings, other) !== undefined;
      return [link, isWorse ? other : pings];
    }),
  );
}

/** Throws if pings could not show the effect of the fault on this link. */
export function requireMeasurable({ from, to, evidence }: ShapedLink, before: Pings): void {
  if (before.answered === 0)
    throw new FaultNotVerified(
      `${to.name} answered no ping of ${from.name} before the fault either`,
    );
  const shown = evidence(before, before);
  if (shown !== undefined)
    throw new FaultNotVerified(
      `${from.name} → ${to.name} was like this before the fault: ${shown}`,
    );
}

/** Measures until every link has shown the effect. */
export async function verifyShaped(
  senders: Senders,
  plan: PingPlan,
  before: (link: ShapedLink) => Pings,
): Promise<Effects> {
  const effects: Effects = new Map();
  return retryWithin(verifiedWithinMs, async () => {
    const measured = await measure(senders, plan);
    for (const [link, pings] of measured) {
      const evidence = link.evidence(pings, before(link));
      if (evidence !== undefined) effects.set(link, { evidence, pings });
    }
    const unaffected = [...measured].find(([link]) => !effects.has(link));
    if (!unaffected) return effects;
    const [{ from, to }, { answered, sent }] = unaffected;
    const found =
      answered === 0 ? 'cannot measure it: the link may be overloaded' : 'show no effect';
    throw new FaultNotVerified(
      `pings from ${from.name} to ${to.name} ${found} (${answered} of ${sent} answered)`,
    );
  });
}

/** A perfect link. */
const ideal: Pings = { ...noPings, sent: 1, answered: 1, rttsMs: [0] };

/**
 * Compares with a perfect link instead of the state before the fault, because another fault that was
 * active then may have been healed since.
 */
export const verifyStillShaped = (senders: Senders, plan: PingPlan): Promise<Effects> =>
  verifyShaped(senders, plan, () => ideal);

/**
 * Measures until every link is as before. If another fault has started since, it is enough that the link
 * is clearly better than during this one.
 */
export const verifyUnshaped = async (
  senders: Senders,
  plan: PingPlan,
  before: (link: ShapedLink) => Pings,
  during: Effects,
): Promise<string[]> =>
  retryWithin(verifiedWithinMs, async () => {
    const measured = [...(await measure(senders, plan))];
    return measured.map(([link, now]) => {
      const name = `${link.from.name} → ${link.to.name}`;
      if (now.answered === 0) return `${name}: no ping was answered, so the link was not measured`;
      const evidence = link.evidence(now, before(link));
      const then = during.get(link)?.pings;
      if (evidence === undefined || (then && link.evidence(then, now) !== undefined))
        return `${name}: pings show no effect any more`;
      throw new StateNotRestored(`${name} is still affected: ${evidence}`);
    });
  });
