import {
  type FaultTarget,
  FaultNotVerified,
  type HealableFault,
  type PreparedFault,
} from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { shellPhases } from '../define-fault.ts';
import { type Link, linksBetween } from './member-links.ts';
import type { PingPlan, Pings } from './ping.ts';
import { shaperFor } from './shaper.ts';
import type { Shape, ShapedLink, Shaper } from './shape.ts';
import { verifyNoBypass } from './verify-no-bypass.ts';
import {
  type Effects,
  type Senders,
  measureBefore,
  noPings,
  requireMeasurable,
  verifyShaped,
  verifyStillShaped,
  verifyUnshaped,
} from './verify-shaping.ts';

/** The links from `targets` to `towards`, or between the targets if nobody else is named. */
export const linksTowards = (
  targets: readonly FaultTarget[],
  towards: readonly FaultTarget[],
): Link[] => linksBetween(targets, towards.length === 0 ? targets : towards);

/** What all faults have in common that shape the packets of links. Verified by pings and by counters. */
export function shapeTraffic<L extends Link>(
  links: readonly L[],
  shapeOf: (link: L) => Shape,
  pings: PingPlan,
): Pick<HealableFault, 'prepare' | 'shaped'> {
  if (links.length === 0)
    throw new DrillError('The fault needs two different members: name other targets or peers.');
  const shaped = links.map((link): ShapedLink => ({ ...link, ...shapeOf(link) }));
  const senders = Map.groupBy(shaped, ({ from }) => from);
  return {
    shaped: links.map(({ from, to }) => [from.name, to.name]),
    prepare: (id) => prepare(id, senders, pings),
  };
}

async function prepare(id: string, senders: Senders, plan: PingPlan): Promise<PreparedFault> {
  const shapers = new Map<FaultTarget, Shaper>();
  for (const [from, links] of senders) shapers.set(from, await shaperFor(id, from, links));
  const before = await measureBefore(senders, plan);
  const pingsBefore = (link: ShapedLink): Pings => before.get(link) ?? noPings;
  let effects: Effects = new Map();

  const countPackets = async (): Promise<Map<ShapedLink, number>> => {
    const counts = await Promise.all([...shapers.values()].map((shaper) => shaper.countPackets()));
    return new Map(counts.flatMap((packets) => [...packets]));
  };
  const phases = shellPhases(
    ...[...shapers].map(([target, { inject, undo }]) => ({ target, inject, undo })),
  );
  // With an undo, a member that is removed keeps its address until the revert. Otherwise a new one would inherit the fault.
  const receivers = [...senders.values()]
    .flat()
    .flatMap(({ to }) => (to.isRemovable && to.state !== 'removed' ? to : []));
  return {
    ...phases,
    undoScripts: new Map([...receivers.map((to) => [to, 'true'] as const), ...phases.undoScripts]),

    async verify() {
      for (const link of before.keys()) requireMeasurable(link, pingsBefore(link));
      effects = await verifyShaped(senders, plan, pingsBefore);
      return [...(await countPackets())].map(([link, packets]) => {
        const { from, to } = link;
        const by = shapers.get(from)?.by;
        if (packets === 0)
          throw new FaultNotVerified(`the ${by} on ${from.name} saw no packet to ${to.name}`);
        return `${from.name} → ${to.name}: ${effects.get(link)?.evidence}; ${by} handled ${packets} packets`;
      });
    },

    async verifyActive(check) {
      await countPackets();
      if (check !== 'last') return;
      effects = await verifyStillShaped(senders, plan);
      await verifyNoBypass([...senders.values()].flat());
    },

    async verifyHealed() {
      await Promise.all([...shapers.values()].map((shaper) => shaper.verifyGone()));
      const gone = [...shapers].map(([{ name }, { by }]) => `${name}: the ${by} is removed`);
      return [...gone, ...(await verifyUnshaped(senders, plan, pingsBefore, effects))];
    },
  };
}
