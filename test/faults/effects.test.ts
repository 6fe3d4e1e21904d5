import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import type { DiskTarget } from '../../src/cluster/member-disk.ts';
import { crashLoop } from '../../src/faults/process/crash-loop.ts';
import { faultKinds } from '../../src/faults/registry.ts';
import {
  type ParameterTable,
  type ParameterValues,
  readParameters,
} from '../../src/lib/parameters.ts';

const disk = { container: 'helper', image: '/disks/m1.img' } as DiskTarget;
const members = ['m1', 'm2', 'm3'].map(
  (name) => ({ name, address: name, zone: name, disk, walDisk: disk }) as Member,
);

/** The effect of a fault on the first `targets` of three members. */
function effectOf(name: string, set: readonly string[] = [], targets = 1): string {
  const kind = faultKinds.find((one) => one.name === name)!;
  const place = {
    targets: members.slice(0, targets),
    towards: members.slice(targets),
  };
  const values = readParameters(name, kind.parameters, set) as ParameterValues<ParameterTable>;
  return kind.build(place, values).effect ?? '';
}

test('every fault describes its effect in the past tense', () => {
  const all: Record<string, string> = {};
  for (const { name } of faultKinds) all[name] = effectOf(name, [], name === 'zones' ? 3 : 1);
  expect(all).toMatchInlineSnapshot(`
    {
      "bandwidth": "traffic from m1 to m2 and m3 was limited to 1000 kbit/s",
      "bit-flip": "a bit was flipped in the db file of m1",
      "clock-skew": "the clock of m1 was 1 h ahead",
      "corrupt": "10% of the packets from m1 to m2 and m3 were corrupted",
      "cpu-burn": "m1 shared its CPUs with 4 busy processes",
      "cpu-quota": "m1 was limited to 5% of a CPU",
      "crash-loop": "m1 was killed repeatedly, 2 s after each restart",
      "data-loss": "m1 lost all data on disk",
      "delay": "packets from m1 to m2 and m3 were delayed by 50 ms",
      "disk-errors": "writes to the data disk of m1 failed",
      "disk-full": "the data disk of m1 was full",
      "disk-latency": "requests to the data disk of m1 were delayed by 50 ms",
      "disk-noisy": "2 other processes wrote to the data disk of m1",
      "disk-read-only": "the data disk of m1 was read-only",
      "disk-stall": "the data disk of m1 was stalled",
      "disk-throttle": "the data disk of m1 was throttled to 20 requests/s",
      "duplicate": "20% of the packets from m1 to m2 and m3 were duplicated",
      "evict": "m1 was evicted",
      "file-descriptors": "m1 was limited to 160 open files",
      "flapping": "m1 was cut off from m2 and m3 repeatedly (planned: 3 s on, 3 s off)",
      "kill": "m1 was killed and stayed down",
      "loss": "20% of the packets from m1 to m2 and m3 were lost",
      "memory-limit": "m1 ran out of memory, was killed by the kernel and stayed down",
      "partition": "m1 was cut off from m2 and m3",
      "pause": "m1 was paused",
      "pool-full": "the storage pool of m1 was full",
      "power-loss": "m1 lost power",
      "reorder": "25% of the packets from m1 to m2 and m3 were reordered",
      "reset": "peer connections of m1 were reset",
      "slow-start": "m1 was stopped, and its restart was delayed by 5 s after it had been down",
      "stop": "m1 was stopped and stayed down",
      "truncate": "the db file of m1 was truncated to 50%",
      "wrong-flag": "m1 was restarted with an invalid flag and stayed down",
      "zones": "round trips between zones took longer (m1-m2 60 ms, m1-m3 60 ms, m2-m3 60 ms)",
    }
  `);
});

test.each([
  ['partition', ['direction=inbound'], 2, 'm1 and m2 received nothing from m3'],
  ['partition', ['direction=outbound'], 1, 'm2 and m3 received nothing from m1'],
  ['partition', ['scope=client'], 2, 'm1 and m2 were cut off from their clients'],
  ['partition', ['shape=bridge'], 1, 'only m1 still connected m2 with m3'],
  ['loss', [], 3, '20% of the packets between m1, m2 and m3 were lost'],
  ['pause', [], 2, 'm1 and m2 were paused'],
])('%s %j on %i members', (name, set, targets, effect) => {
  expect(effectOf(name, set, targets)).toBe(effect);
});

test('a fault for one member takes a list of one, and refuses a longer one', () => {
  expect(crashLoop(members.slice(0, 1) as never).effect).toBe(
    'm1 was killed repeatedly, 2 s after each restart',
  );
  expect(() => crashLoop(members as never)).toThrow('takes one target, but got m1, m2 and m3');
});
