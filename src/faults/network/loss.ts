import { integer } from '../../lib/parameters.ts';
import { defineFault, along } from '../define-fault.ts';
import { passAll } from './packet-queue.ts';
import { type Pings, pingsFor } from './ping.ts';
import { linksTowards, shapeTraffic } from './shape-traffic.ts';

/** From this share on, the backoff of TCP stops writes at least half of the time; bursts also hit its retries. */
export const severingPercent = (burst: number): number => (burst === 1 ? 30 : 20);

export const loss = defineFault({
  name: 'loss',
  summary: 'Drop a share of the packets from the targets to their peers.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN; netem or NFQUEUE in the kernel',
  external: ['address', 'network', 'perl', 'tc'],
  traits: ['leaves-backoff'],
  on: 'links',
  parameters: {
    percent: integer({ min: 1, max: 100 }, 20, 'share of packets to drop, in percent'),
    burst: integer({ min: 1, max: 100 }, 1, 'mean number of packets dropped in a row'),
  },
  create(targets, towards, { percent, burst: asked }) {
    // At least one packet passes between two bursts, so a large share takes longer ones.
    const shortest = asked === 1 || percent === 100 ? 1 : Math.ceil(percent / (100 - percent));
    const burst = Math.max(asked, shortest);
    const links = linksTowards(targets, towards);
    const cut = { links: links.map(({ from, to }): [string, string] => [from.name, to.name]) };
    const inBursts = burst === 1 ? '' : `, ${burst} in a row`;
    return {
      title: `Drop ${percent}% of the packets ${along(links)}${inBursts}`,
      effect: `${percent}% of the packets ${along(links)} were lost`,
      ...(percent === 100 ? cut : percent >= severingPercent(burst) && { atTimes: cut }),
      ...shapeTraffic(
        links,
        () => ({
          qdisc: `netem limit 65536 ${lossModel(percent, burst)}`,
          queue: { ...passAll, loss: percent / 100, burst },
          evidence: (now, before) => moreLoss(now, before, percent),
        }),
        pingsFor(percent),
      ),
    };
  },
});

/** A third of the expected loss; less may be chance. */
export function moreLoss(now: Pings, before: Pings, percent: number): string | undefined {
  const [lost, lostBefore] = [now.sent - now.answered, before.sent - before.answered];
  if (lost <= lostBefore || lost / now.sent - lostBefore / before.sent < percent / 300)
    return undefined;
  return `${lost} of ${now.sent} pings lost (before: ${lostBefore})`;
}

/** Bursts follow the Gilbert model, which switches between a good and a bad state. */
function lossModel(percent: number, burst: number): string {
  if (burst === 1 || percent === 100) return `loss ${percent}%`;
  const enter = percent / (burst * (1 - percent / 100));
  return `loss gemodel ${enter.toFixed(3)}% ${(100 / burst).toFixed(3)}%`;
}
