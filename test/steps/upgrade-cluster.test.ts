import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { awaitVersion } from '../../src/steps/upgrade-cluster.ts';

const version = 'HTTP/1.0 200 OK\r\n\r\n{"etcdcluster":"3.6.0"}';
const grpc = '\0\0\x06\x04';
const silence = 'silence';

/** The member gives these answers, and then repeats the last one. It is healthy for this many health checks. */
async function awaited(healthyFor: boolean | number, ...answers: string[]): Promise<void> {
  let left = healthyFor === true ? Infinity : Number(healthyFor);
  await using server = createServer((socket) =>
    socket.once('data', () => {
      const answer = (answers.length > 1 ? answers.shift() : answers[0]) ?? '';
      if (answer !== silence) socket.end(answer);
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const target = { address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const member = {
    name: 'm1',
    client: { target },
    health: async () => ({ healthy: (left -= 1) >= 0 }),
  };
  const stage = {
    cluster: { members: [member] },
    step: (_: string, body: () => Promise<void>) => body(),
    observe: () => {},
  };
  await awaitVersion(stage as unknown as Parameters<typeof awaitVersion>[0], '3.6.16');
}

test('a client port that serves only gRPC says nothing against etcd', async () => {
  await expect(awaited(true, grpc)).rejects.toMatchObject({
    code: 2,
    message: expect.stringMatching(/^m1 is healthy, .*without `--listen-client-http-urls`/),
  });
});

test.for([
  [true, ['', version]],
  [false, ['', '', '', version]],
  [1, ['', '', version]],
  [true, ['', silence, version]],
] as const)(
  'waits for a member that starts, ends or hangs (healthy: %s)',
  { timeout: 30_000 },
  async ([healthy, answers]) => {
    await expect(awaited(healthy, ...answers)).resolves.toBeUndefined();
  },
);
