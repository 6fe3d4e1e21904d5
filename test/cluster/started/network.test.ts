import { expect, test } from 'vitest';
import { withNetwork } from '../../../src/cluster/started/network.ts';
import { containerId } from '../../../src/docker/query-engine.ts';
import type { Engine } from '../../../src/docker/engine.ts';

const local = { source: 'a socket', location: { kind: 'local' } } as Engine;
const remote = { source: 'ssh://ci', location: { kind: 'remote', address: 'ci' } } as Engine;

test.each(['127.0.0.1', '192.168.7.4', '::1'])('publishes ports on %s', (publish) => {
  expect(withNetwork(remote, { publish })).toMatchObject({ publish });
});

test.each(['everywhere', '300.1.1.1', '10.0.0.1:80', ''])('rejects the address "%s"', (publish) => {
  expect(() => withNetwork(local, { publish })).toThrow(
    `\`--publish\` is "${publish}", but must be an IP address of the Docker host, for example "127.0.0.1".`,
  );
});

test('needs an address for an engine on another host', () => {
  expect(() => withNetwork(remote, {})).toThrow(
    'The Docker Engine (ssh://ci) runs on another host, so its loopback ports cannot be reached',
  );
  expect(withNetwork(local, {})).toEqual(local);
});

test('uses the subnet', () => {
  const subnet = '10.99.0.0/24';
  expect(withNetwork(local, { subnet })).toMatchObject({ subnet });
});

test.each(['10.99.0.0', '10.99.0.0/31', '10.99.0/24', '10.99.0.0/24/1', 'fd00::/64', ''])(
  'rejects the subnet "%s"',
  (subnet) => {
    expect(() => withNetwork(local, { subnet })).toThrow(
      `\`--subnet\` is "${subnet}", but must be a range of IPv4 addresses`,
    );
  },
);

const id = 'ab'.repeat(32);
test.each([
  [
    'Docker',
    `712 700 254:0 /var/lib/docker/containers/${id}/hostname /etc/hostname rw - ext4 /dev/vda rw`,
    id,
  ],
  [
    'Podman',
    `712 700 0:25 /containers/storage/overlay-containers/${id}/userdata/hostname /etc/hostname rw - tmpfs tmpfs rw`,
    id,
  ],
  ['no container', '30 1 254:0 / / rw - ext4 /dev/vda rw', undefined],
  [
    'a host that runs containers',
    `90 30 0:44 / /var/lib/docker/containers/${id}/mounts/shm rw - tmpfs shm rw`,
    undefined,
  ],
])('recognises a container of %s', (_, mounts, expected) => {
  expect(containerId(mounts)).toBe(expected);
});
