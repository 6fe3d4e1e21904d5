import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { reach } from '../../../src/cluster/external/find-containers.ts';
import type { Engine } from '../../../src/docker/engine.ts';

const inNetwork = (mode: string, urls: string): Docker.ContainerInspectInfo =>
  ({
    Name: '/etcd1',
    Path: 'etcd',
    Args: [`--listen-client-urls=${urls}`],
    Config: { Env: [] },
    HostConfig: { NetworkMode: mode },
    NetworkSettings: {
      Ports: {},
      Networks: { [mode]: { IPAddress: mode === 'host' ? '' : '172.18.0.2' } },
    },
  }) as unknown as Docker.ContainerInspectInfo;

test.for([
  ['staging', 'http://127.0.0.1:2381,http://0.0.0.0:2379', 'local', '172.18.0.2:2379'],
  ['staging', 'unix:///run/etcd.sock,http://0.0.0.0:2379', 'local', '172.18.0.2:2379'],
  ['host', '', 'local', '127.0.0.1:2379'],
  ['host', 'http://[::1]:2379', 'local', '[::1]:2379'],
  ['host', 'http://127.0.0.2:2379', 'local', '127.0.0.2:2379'],
  ['host', 'http://0.0.0.0:2379', 'local', '127.0.0.1:2379'],
  ['host', 'http://127.0.0.1:2379,http://10.0.0.5:2379', 'local', '10.0.0.5:2379'],
  ['host', 'http://0.0.0.0:2379', 'remote', 'ci-1:2379'],
] as const)(
  'reaches a container in the network %s that listens on %s, with a %s engine',
  ([mode, urls, kind, address]) => {
    const engine = { location: { kind, address: 'ci-1' } } as Engine;
    expect(reach(inNetwork(mode, urls), engine).address).toBe(address);
  },
);

const published = { '2379/tcp': [{ HostIp: '::1', HostPort: '12379' }] };

test.for([
  ['[::]', { a: { IPAddress: '', GlobalIPv6Address: 'fd00::2' } }, {}, '[fd00::2]:2379'],
  ['10.2.0.2', { a: { IPAddress: '10.1.0.2' }, b: { IPAddress: '10.2.0.2' } }, {}, '10.2.0.2:2379'],
  ['0.0.0.0', {}, published, '[::1]:12379'],
] as const)('reaches a container that listens on %s in %j', ([host, Networks, Ports, address]) => {
  const info = { ...inNetwork('a', `http://${host}:2379`), NetworkSettings: { Networks, Ports } };
  expect(reach(info as never, { location: { kind: 'local' } } as Engine).address).toBe(address);
});

test('reaches a container at the port and with the TLS of its configuration file', () => {
  const file = { 'listen-client-urls': 'https://0.0.0.0:4001' };
  const engine = { location: { kind: 'local' } } as Engine;
  expect(reach(inNetwork('a', ''), engine, { command: [], environment: [], file })).toMatchObject({
    scheme: 'https',
    address: '172.18.0.2:4001',
  });
});

const local = { location: { kind: 'local' } } as Engine;
const withoutAddress = (State: object, network: object = {}, PortBindings: object = {}) =>
  ({
    ...inNetwork('a', 'http://0.0.0.0:2379'),
    State,
    HostConfig: { PortBindings },
    NetworkSettings: { Networks: { a: network }, Ports: {} },
  }) as never;

test('says why a running container has no address', () => {
  expect(() => reach(withoutAddress({ Running: true }), local)).toThrow('publish port 2379');
});

test.for([
  [{ Running: false }, {}, {}, 'etcd1.invalid:2379', false],
  [{ Running: true, Restarting: true }, {}, {}, 'etcd1.invalid:2379', false],
  [{ Running: false }, { IPAMConfig: { IPv4Address: '10.1.0.2' } }, {}, '10.1.0.2:2379', true],
  [{ Running: false }, {}, published, '[::1]:12379', true],
  [{ Running: true }, { IPAddress: '10.1.0.2' }, {}, '10.1.0.2:2379', false],
] as const)(
  'knows whether the address of a container in the state %j with %j and %j lasts',
  ([state, network, ports, address, isLasting]) => {
    const found = reach(withoutAddress(state, network, ports), local);
    expect(found).toMatchObject({ address, isLasting });
  },
);
