import { expect, test } from 'vitest';
import { endpointPattern } from '../../src/etcd/endpoint.ts';
import type { PreparedFault } from '../../src/cluster/fault.ts';
import type { Member } from '../../src/cluster/member.ts';
import { parseClusterSpec } from '../../src/cluster/spec.ts';
import {
  bitFlip,
  cpuQuota,
  delay,
  diskFull,
  diskNoisy,
  diskThrottle,
  flapping,
  flipBit,
  loss,
  partition,
  reorder,
  repeatedly,
  ridesOut,
  roundTripsBetween,
  zones,
} from '../../src/index.ts';
import { choice, readParameters } from '../../src/lib/parameters.ts';
import { currentPhases } from '../../src/released/phases.ts';
import { importFile } from '../../src/run/import-file.ts';

// It imports `etcd-drill`, as users do.
const released = await importFile(`${import.meta.dirname}/0.1/made-only.ts`);
const { everyFault } = released as unknown as typeof import('./0.1/made-only.ts');

const members = ['a', 'b', 'c'].map(
  (zone, index) => ({ name: `m${index + 1}`, zone, disk: { image: 'x.img' } }) as unknown as Member,
);
const [m1, ...others] = members as [Member, ...Member[]];

const dataOf = ({ title, parameters }: { title: string; parameters: object }) => ({
  title,
  parameters,
});

test('old options of faults mean the same as the current ones', () => {
  const pairs = [
    [
      delay([m1], others, { delayMs: 40, jitterMs: 5 }),
      delay([m1], others, { delay: 40, jitter: 5 }),
    ],
    [reorder([m1], others, { delayMs: 20 }), reorder([m1], others, { delay: 20 })],
    [diskFull(m1, { freeBytes: 4096 }), diskFull(m1, { free: 4096 })],
    [diskNoisy(m1, { sharingLimits: true }), diskNoisy(m1, { limited: true })],
    [diskThrottle(m1, { bytesPerSecond: 1e6 }), diskThrottle(m1, { bytes: 1e6, iops: 0 })],
    [diskThrottle(m1, { bytesPerSecond: 1e6, iops: 5 }), diskThrottle(m1, { bytes: 1e6, iops: 5 })],
    [bitFlip(m1, { file: 'wal', at: { text: 'x' } }), flipBit(m1, 'wal', { text: 'x' })],
    [
      zones(members, { 'a-b': 20, 'a-c': 80, 'b-c': 80 }),
      roundTripsBetween(members, { 'a-b': 20, 'a-c': 80, 'b-c': 80 }),
    ],
    [
      flapping(partition([m1], others), { on: '1s', off: 2000, cycles: 3 }),
      repeatedly(partition([m1], others), { onMs: 1000, offMs: 2000, cycles: 3 }),
    ],
  ] as const;
  for (const [old, current] of pairs) expect(dataOf(old)).toEqual(dataOf(current));
});

test('current options still work where the name of the function is the same', () => {
  expect(flapping([m1], others, { fault: 'reset' }).parameters).toMatchObject({ fault: 'reset' });
  expect(zones(members, { rtt: '30ms' }).parameters).toMatchObject({ 'a-b': 30 });
  expect(bitFlip(m1, { file: 'wal', percent: 10 }).parameters).toEqual({
    file: 'wal',
    percent: 10,
  });
});

test('every fault of 0.1 can be made', () => {
  expect(everyFault(members, m1)).toHaveLength(35);
});

test('flapping without a number of cycles goes on until it is reverted', () => {
  const endless = flapping(partition([m1], others), { on: '1s', off: '1s' });
  expect(endless.title).toBe('Flap 1 s on, 1 s off: Cut off m1 from m2 and m3 (peer traffic)');
  expect(endless.parameters).not.toHaveProperty('cycles');
});

test('the phases of a fault also work under their old names', async () => {
  const old = {
    undoScripts: new Map(),
    commands: { inject: [], heal: [] },
    inject: () => Promise.resolve(),
    heal: () => Promise.resolve(),
    prove: () => Promise.resolve(['it is there']),
    stillBites: () => Promise.reject(new Error('it is gone')),
    proveHealed: () => Promise.resolve(['it is gone']),
  };
  const phases = currentPhases<PreparedFault>(old);
  expect(await phases.verify()).toEqual(['it is there']);
  await expect(phases.verifyActive()).rejects.toThrow('it is gone');
  expect(await phases.verifyHealed()).toEqual(['it is gone']);
});

test('an old parameter is translated only where a drill has no such parameter', () => {
  const target = { target: choice(['all', 'one'], 'all', '') };
  expect(readParameters('power-loss', target, ['members=one'])).toEqual({ target: 'one' });
  const own = { members: choice(['all', 'one'], 'all', '') };
  expect(readParameters('power-loss', own, ['members=one'])).toEqual({ members: 'one' });
  expect(() => readParameters('kill', target, ['members=one'])).toThrow('no parameter `members`');
});

test('faults take the numbers of 0.1 that `--set` does not', () => {
  expect(loss([m1], others, { percent: 2.5, burst: 1.5 }).parameters).toEqual({
    percent: 2.5,
    burst: 1.5,
  });
  expect(cpuQuota(m1, { percent: 150 }).parameters).toEqual({ percent: 150 });
  expect(diskThrottle(m1, { iops: 20_000 }).parameters).toMatchObject({ iops: 20_000 });
  expect(() => loss([m1], others, { percent: 100.5 })).toThrow('from 1 to 100');
  expect(() => loss([m1], others, { percent: 0.5 })).toThrow('from 1 to 100');
  expect(() => diskNoisy(m1, { writers: 1.5 })).toThrow('a whole number');
});

test('bursts that are too short for the share of lost packets get longer', () => {
  const titleWith = (percent: number) => loss([m1], others, { percent, burst: 2 }).title;
  expect(titleWith(66)).toContain('2 in a row');
  expect(titleWith(80)).toContain('4 in a row');
});

test('a computed number of writes need not be whole', () => {
  const checks = ridesOut({ within: '10s', writes: 500 / 40, hold: 1500 });
  expect(checks.find(({ name }) => name === 'exercised')?.options).toMatchObject({
    writesDuringFault: 12.5,
  });
});

test('a flag of etcd that got a field later is still taken as a flag', () => {
  const extraFlags = ['--snapshot-catchup-entries=100'];
  expect(parseClusterSpec({ extraFlags })).toMatchObject({ extraFlags });
});

test('flags for TLS are refused only where drill sets them', () => {
  const extraFlags = ['--peer-client-cert-auth=false'];
  expect(parseClusterSpec({ extraFlags })).toMatchObject({ extraFlags });
  expect(() => parseClusterSpec({ extraFlags, tls: true })).toThrow('which drill sets itself');
});

test.each(['http://bücher.example:2379', 'http://[fe80::1%25eth0]:2379'])(
  'a cluster file of 0.2 may have the endpoint %s',
  (endpoint) => expect(endpoint).toMatch(endpointPattern),
);
