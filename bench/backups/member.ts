import { execa } from 'execa';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { readVersion } from '../../src/etcd/read-version.ts';
import { until } from '../../test/fixtures/until.ts';

/** Both `host:port` on loopback. */
export interface Addresses {
  readonly client: string;
  readonly peer: string;
}

export interface Member extends AsyncDisposable {
  readonly pid: number;
  readonly client: EtcdClient;
}

/** Starts the only member of a cluster as a process, and waits until it serves. */
export async function startMember(
  etcd: string,
  dataDir: string,
  { client: address, peer }: Addresses,
  otherFlags: Readonly<Record<string, number>> = {},
): Promise<Member> {
  const flags = {
    name: 'm1',
    'data-dir': dataDir,
    'listen-client-urls': `http://${address}`,
    'advertise-client-urls': `http://${address}`,
    'listen-peer-urls': `http://${peer}`,
    'initial-advertise-peer-urls': `http://${peer}`,
    'initial-cluster': `m1=http://${peer}`,
    'quota-backend-bytes': 8 * 2 ** 30,
    // A start replays the log since the last snapshot, which takes memory.
    'snapshot-count': 100,
    'snapshot-catchup-entries': 100,
    ...otherFlags,
  };
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const running = execa(etcd, words, { stdio: 'ignore', reject: false });
  const client = openClient({ member: 'm1', address });
  await until(`etcd at ${address}`, 300_000, async () => {
    const read = await client.perform({ kind: 'range', key: 'x' }, { deadlineMs: 1000 });
    if (read.status !== 'ok') return undefined;
    return (await readVersion({ address })).cluster !== 'not_decided' || undefined;
  });
  return {
    pid: running.pid ?? 0,
    client,
    async [Symbol.asyncDispose]() {
      await client[Symbol.asyncDispose]();
      running.kill();
      await running;
    },
  };
}
