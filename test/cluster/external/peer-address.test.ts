import { expect, test } from 'vitest';
import {
  peerAddressOf,
  peerTrafficOf,
  whyMissPeers,
} from '../../../src/cluster/external/peer-address.ts';

const peerUrl = 'https://etcd-1:2380';

/** A machine with peer connections from these addresses. */
const machineWith = (...own: readonly string[]) => {
  const stdout = own.map((host) => `0      0      ${host}:2380    10.0.0.2:34256 \n`).join('');
  return { run: async () => ({ code: 0, stdout, stderr: '' }) };
};

const whyMiss = async (machine: ReturnType<typeof machineWith>) =>
  whyMissPeers(await peerTrafficOf(machine, peerUrl), []);

test('the same address counts once, and loopback does not count', async () => {
  const machine = machineWith('127.0.0.1', '[::1]', '[::ffff:10.0.0.1]', '10.0.0.1');
  expect(await whyMiss(machine)).toBeUndefined();
  expect(await peerAddressOf(machine, peerUrl)).toBe('10.0.0.1');
  expect(await whyMiss(machineWith())).toBeUndefined();
});

test.for([
  [['10.0.0.101', '10.0.0.1'], '10.0.0.1 and 10.0.0.101'],
  [['[::ffff:10.0.0.101]', '10.0.0.1'], '10.0.0.1 and 10.0.0.101'],
  [['[2001:db8::1]'], '2001:db8::1'],
] as const)('network faults would miss a member that uses %j', async ([own, named]) => {
  expect(await whyMiss(machineWith(...own))).toContain(`from ${named},`);
});

test.for([
  ['direct connections', [2, 3], [2, 3], [2, 3], false],
  ['a health check', [2, 3], [2, 3, 9], [2, 3], false],
  ['a peer that is cut off', [2], [2], [2, 3], false],
  ['a peer that is cut off, and one whose address is unknown', [3], [3], [2, 0], false],
  ['a proxy in front of each member', [12, 13], [11], [2, 3], true],
  ['a proxy in front of one peer', [2, 13], [2, 3], [2, 3], true],
  ['virtual addresses', [12, 13], [2, 3], [2, 3], true],
  ['source NAT', [2, 3], [254], [2, 3], true],
] as const)('tells whether network faults would miss a member with %s', async (row) => {
  const [, to, from, peers, isMissed] = row;
  const stdout = [
    ...to.map((host) => `0 0 10.0.0.1:40000 10.0.0.${host}:2380\n`),
    ...from.map((host) => `0 0 [::ffff:10.0.0.1]:2380 [::ffff:10.0.0.${host}]:40000\n`),
  ].join('');
  const run = async () => ({ code: 0, stdout, stderr: '' });
  const others = peers.map((host) =>
    host ? { own: [`10.0.0.${host}`], to: [], from: [] } : undefined,
  );
  const why = whyMissPeers(await peerTrafficOf({ run }, peerUrl), others);
  expect(why).toEqual(isMissed ? expect.stringContaining('proxy or NAT') : undefined);
});
