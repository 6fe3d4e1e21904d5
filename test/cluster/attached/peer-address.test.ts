import { expect, test } from 'vitest';
import { peerAddressOf, whyMissPeers } from '../../../src/cluster/attached/peer-address.ts';

const peerUrl = 'https://etcd-1:2380';

/** A machine with peer connections from these addresses. */
const machineWith = (...own: readonly string[]) => {
  const stdout = own.map((host) => `0      0      ${host}:2380    10.0.0.2:34256 \n`).join('');
  return { run: async () => ({ code: 0, stdout, stderr: '' }) };
};

test('the same address counts once, and loopback does not count', async () => {
  const machine = machineWith('127.0.0.1', '[::1]', '[::ffff:10.0.0.1]', '10.0.0.1');
  expect(await whyMissPeers(machine, peerUrl)).toBeUndefined();
  expect(await peerAddressOf(machine, peerUrl)).toBe('10.0.0.1');
  expect(await whyMissPeers(machineWith(), peerUrl)).toBeUndefined();
});

test.for([
  [['10.0.0.101', '10.0.0.1'], '10.0.0.1 and 10.0.0.101'],
  [['[::ffff:10.0.0.101]', '10.0.0.1'], '10.0.0.1 and 10.0.0.101'],
  [['[2001:db8::1]'], '2001:db8::1'],
] as const)('network faults would miss a member that uses %j', async ([own, named]) => {
  expect(await whyMissPeers(machineWith(...own), peerUrl)).toContain(`from ${named},`);
});
