import { formatDuration } from '../../lib/duration.ts';
import { duration, integer } from '../../lib/parameters.ts';
import { defineFault, along } from '../define-fault.ts';
import { pingsFor } from './ping.ts';
import { linksTowards, shapeTraffic } from './shape-traffic.ts';

export const reorder = defineFault({
  name: 'reorder',
  summary: 'Reorder packets from the targets to their peers.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN; netem in the kernel',
  on: 'links',
  parameters: {
    percent: integer({ min: 1, max: 99 }, 25, 'share of packets that overtake others, in percent'),
    delay: duration('10ms', 'delay of the packets that are overtaken', { min: 5, max: 2000 }),
  },
  create(targets, towards, { percent, delay: delayMs }) {
    const links = linksTowards(targets, towards);
    const pings = pingsFor(percent);
    return {
      title: `Let ${percent}% of the packets ${along(links)} overtake the others by ${formatDuration(delayMs)}`,
      effect: `${percent}% of the packets ${along(links)} were reordered`,
      atTimes: { delays: links.map(({ from, to }) => ({ from: from.name, to: to.name, delayMs })) },
      ...shapeTraffic(
        links,
        () => ({
          qdisc: `netem limit 65536 delay ${delayMs}ms reorder ${percent}%`,
          evidence: (now, before) =>
            now.overtaken <= before.overtaken
              ? undefined
              : `${now.overtaken} of ${now.sent} pings overtaken (before: ${before.overtaken})`,
        }),
        { ...pings, waitMs: pings.waitMs + delayMs },
      ),
    };
  },
});
