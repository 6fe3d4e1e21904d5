import { expect, test } from 'vitest';
import type { FaultTarget } from '../../../src/cluster/fault.ts';
import { linkNumber } from '../../../src/faults/network/fault-number.ts';
import type { ShapedLink, Shaper } from '../../../src/faults/network/shape.ts';
import { trafficControl } from '../../../src/faults/network/traffic-control.ts';

const minor = linkNumber('f1', 0).toString(16);

/** What a shaper counts if `tc` prints this end of a filter, and these statistics. */
async function counted(filter: string, statistics: string): Promise<number | undefined> {
  const qdisc = `qdisc netem ${minor}: parent d411:${minor} limit 65536 loss 100%\n ${statistics}\n`;
  const session = {
    run: async (script: string) => ({
      code: 0,
      stdout: script.includes('| grep') ? `filter u32 key ht 800 bkt 0 ${filter} not_in_hw` : '',
    }),
    must: async (script: string) => (script.startsWith('ip ') ? '2: eth0 inet' : qdisc),
  };
  const from = { name: 'm1', address: '10.0.0.1', session } as unknown as FaultTarget;
  const link = { from, to: { name: 'm2', address: '10.0.0.2' }, qdisc: 'netem' } as ShapedLink;
  const shaper = (await trafficControl('f1', from, [link])) as Shaper;
  return (await shaper.countPackets()).get(link);
}

const sent = 'Sent 132 bytes 3 pkt (dropped 0, overlimits 0 requeues 0)';

test.each(['flowid', '*flowid'])('finds a filter that tc prints with %s', async (word) => {
  expect(await counted(`${word} d411:${minor}`, sent)).toBe(3);
});

test('does not take the filter of another class for its own', async () => {
  await expect(counted(`flowid d411:${minor}0`, sent)).rejects.toThrow('is missing on m1');
});

test('counts packets that were dropped', async () => {
  const dropped = 'Sent 0 bytes 0 pkt (dropped 42, overlimits 0 requeues 0)';
  expect(await counted(`flowid d411:${minor}`, dropped)).toBe(42);
});
