import type { Client } from '../../cluster/client.ts';
import type { HealableFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { type Duration, formatDuration } from '../../lib/duration.ts';
import { nameList } from '../../lib/listed.ts';
import { duration, readOptions } from '../../lib/parameters.ts';
import { delayRangeMs, delayShape, pingsForRtt } from '../network/delay.ts';
import { linksTowards, shapeTraffic } from '../network/shape-traffic.ts';
import { onClient, verifyAddresses } from './on-client.ts';

const parameters = { delay: duration('200ms', 'delay of each packet', delayRangeMs) };

/** Delays every packet from members to a client, by 200 ms unless `delay` says otherwise. */
export function clientDelay(
  client: Client,
  from: readonly Member[],
  options?: { readonly delay?: Duration },
): HealableFault {
  const { delay: delayMs } = readOptions('clientDelay', parameters, options);
  const link = `from ${nameList(from)} to ${client.name}`;
  return {
    ...onClient('client-delay', client, { delay: delayMs }),
    title: `Delay packets ${link} by ${formatDuration(delayMs)}`,
    effect: `packets ${link} were delayed by ${formatDuration(delayMs)}`,
    async prepare(id) {
      const [own, addresses] = await Promise.all([client.sidecar(), client.addresses()]);
      const shape = () => delayShape({ delayMs, jitterMs: 0, distribution: 'uniform' });
      const links = linksTowards(from, [own]);
      const prepared = await shapeTraffic(links, shape, pingsForRtt(delayMs)).prepare(id);
      return {
        ...prepared,
        verifyActive: (check) =>
          Promise.all([verifyAddresses(client, addresses), prepared.verifyActive(check)]),
      };
    },
  };
}
