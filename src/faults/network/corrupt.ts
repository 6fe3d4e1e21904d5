import { integer } from '../../lib/parameters.ts';
import { defineFault, along } from '../define-fault.ts';
import { moreLoss, severingPercent } from './loss.ts';
import { pingsFor } from './ping.ts';
import { linksTowards, shapeTraffic } from './shape-traffic.ts';

/** The peer's kernel drops corrupt packets because of their checksums, so pings get lost. */
export const corrupt = defineFault({
  name: 'corrupt',
  summary: 'Flip a bit in a share of the packets from the targets to their peers.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN; netem in the kernel',
  on: 'links',
  parameters: {
    percent: integer({ min: 1, max: 100 }, 10, 'share of packets to corrupt, in percent'),
  },
  create(targets, towards, { percent }) {
    const links = linksTowards(targets, towards);
    return {
      title: `Corrupt ${percent}% of the packets ${along(links)}`,
      effect: `${percent}% of the packets ${along(links)} were corrupted`,
      ...(percent >= severingPercent(1) && {
        atTimes: { links: links.map(({ from, to }): [string, string] => [from.name, to.name]) },
      }),
      ...shapeTraffic(
        links,
        () => ({
          qdisc: `netem limit 65536 corrupt ${percent}%`,
          evidence: (now, before) => moreLoss(now, before, percent),
        }),
        pingsFor(percent),
      ),
    };
  },
});
