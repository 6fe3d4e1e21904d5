import { once } from 'node:events';
import {
  createServer as createHttp2Server,
  type Http2Server,
  type ServerHttp2Stream,
} from 'node:http2';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient, type EtcdClient } from '../../src/etcd/client.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';

const put = { kind: 'put', key: 'k', value: 'v' } as const;
/** For calls that end by themselves: even a process that stalls for seconds must not end them first. */
const patient = { deadlineMs: 30_000 };
const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

function client(address: string): EtcdClient {
  const opened = openClient({ member: 'm1', address });
  undo.push(() => opened[Symbol.asyncDispose]());
  return opened;
}

async function listen(server: Server | Http2Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  undo.push(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** An HTTP/2 server that handles each call as the test says. */
function http2Server(
  onStream: (stream: ServerHttp2Stream, count: number) => void,
): Promise<string> {
  const server = createHttp2Server();
  let count = 0;
  server.on('stream', (stream) => {
    stream.on('error', () => undefined); // the client closes the connection
    onStream(stream, count++);
  });
  return listen(server);
}

/** Accepts connections but never answers, like a paused process or a proxy. */
async function silentServer(): Promise<{ address: string; sockets: Socket[] }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => undefined); // the client closes the connection
    sockets.push(socket);
  });
  undo.push(() => sockets.forEach((socket) => socket.destroy()));
  return { address: await listen(server), sockets };
}

describe('never sent', () => {
  test('connection refused', async () => {
    const free = createServer();
    const address = await listen(free);
    await new Promise((closed) => free.close(closed));
    expect(await client(address).perform(put, patient)).toEqual({
      status: 'never-sent',
      error: { code: -1, message: `connect ECONNREFUSED ${address}` },
    });
  });

  test('a name that does not resolve', async () => {
    const outcome = await client(`${'x'.repeat(64)}.invalid:1`).perform(put, { deadlineMs: 5000 });
    expect(outcome.status).toBe('never-sent');
  });

  test('a connection that is accepted but not answered before the deadline', async () => {
    const { address, sockets } = await silentServer();
    expect(await client(address).perform(put, { deadlineMs: 200 })).toEqual({
      status: 'never-sent',
      error: { code: -1, message: 'no connection within 200 ms' },
    });
    await vi.waitFor(() => expect(sockets).toHaveLength(1), 30_000);
  });

  test('a connection that is accepted and closed', async () => {
    const address = await listen(createServer((socket) => socket.destroy()));
    const outcome = await client(address).perform(put, patient);
    expect(outcome.status).toBe('never-sent');
  });

  test('a request that is pending when the client is closed', async () => {
    const { address } = await silentServer();
    const closing = client(address);
    const waiting = closing.perform(put, { deadlineMs: 5000 });
    await closing[Symbol.asyncDispose]();
    expect(await waiting).toEqual({
      status: 'never-sent',
      error: { code: -1, message: 'the client was closed' },
    });
  });
});

describe('failed', () => {
  test('a stream that the server refused', async () => {
    const address = await http2Server((stream) => stream.close(7));
    const outcome = await client(address).perform(put, patient);
    expect(outcome.status).toBe('failed');
  });

  test('a stream after the last one that a closing server handles', async () => {
    const address = await http2Server((stream, count) => {
      if (count === 1) stream.session?.goaway(0, (stream.id ?? 0) - 2);
    });
    const both = client(address);
    const handled = both.perform(put, patient);
    expect(await both.perform(put, patient)).toMatchObject({ status: 'failed' });
    await both[Symbol.asyncDispose]();
    expect(await handled).toMatchObject({ status: 'unknown' });
  });

  test('a status in the response headers', async () => {
    const address = await http2Server((stream) => {
      stream.respond(
        { 'grpc-status': '3', 'grpc-message': 'etcdserver: 100%25 w%C3%B6rong' },
        { endStream: true },
      );
    });
    expect(await client(address).perform(put, patient)).toEqual({
      status: 'failed',
      error: { code: 3, message: 'etcdserver: 100% wörong' },
    });
  });
});

describe('unknown', () => {
  test('no answer before the deadline, reported on time', async () => {
    const address = await http2Server((stream, count) => {
      if (count === 0) stream.respond({ 'grpc-status': '3' }, { endStream: true });
    });
    const slow = client(address);
    // Without a connection it would be never sent.
    await slow.perform(put, patient);
    const startMs = performance.now();
    // A race of two timers, because a stalled process is late for both.
    const told = await Promise.race([slow.perform(put, { deadlineMs: 300 }), pause(400, 'late')]);
    expect(told).toEqual({
      status: 'unknown',
      error: { code: -1, message: 'no answer within 300 ms' },
    });
    expect(performance.now() - startMs).toBeGreaterThan(298);
  });

  test('a stream that is reset', async () => {
    const address = await http2Server((stream) => stream.close(2));
    const outcome = await client(address).perform(put, patient);
    expect(outcome).toEqual({
      status: 'unknown',
      error: { code: -1, message: 'Stream closed with error code NGHTTP2_INTERNAL_ERROR' },
    });
  });

  test('a connection that breaks during the request', async () => {
    const address = await http2Server((stream) => stream.session?.destroy());
    const outcome = await client(address).perform(put, patient);
    expect(outcome).toMatchObject({ status: 'unknown', error: { code: -1 } });
  });

  test('a response that is not gRPC', async () => {
    const address = await http2Server((stream) =>
      stream.respond({ ':status': 503 }, { endStream: true }),
    );
    expect(await client(address).perform(put, patient)).toEqual({
      status: 'unknown',
      error: { code: -1, message: 'HTTP status 503 instead of a gRPC answer' },
    });
  });

  test('OK without a message', async () => {
    const address = await http2Server((stream) => {
      stream.respond({ ':status': 200, 'grpc-status': '0' }, { endStream: true });
    });
    expect(await client(address).perform(put, patient)).toEqual({
      status: 'unknown',
      error: { code: -1, message: 'the answer is empty' },
    });
  });
});

describe('after a failure', () => {
  test('opens a new connection if the server closed the old one gracefully', async () => {
    const sessions = new Set<unknown>();
    const address = await http2Server((stream) => {
      sessions.add(stream.session);
      stream.session?.goaway(0, stream.id ?? 0);
      stream.respond({ 'grpc-status': '3' }, { endStream: true });
    });
    const polite = client(address);
    for (let round = 0; round < 3; round++) {
      expect(await polite.perform(put, patient)).toMatchObject({ status: 'failed' });
    }
    expect(sessions.size).toBe(3);
  });

  test('opens a new connection if the old one got no response', async () => {
    const sessions = new Set<unknown>();
    const address = await http2Server((stream) => sessions.add(stream.session));
    const waiting = client(address);
    await waiting.perform(put, { deadlineMs: 1500 });
    await waiting.perform(put, { deadlineMs: 1500 });
    expect(sessions.size).toBe(2);
  });

  test('a hanging call does not block others', async () => {
    const address = await http2Server((stream, count) => {
      if (count > 0) stream.respond({ 'grpc-status': '3' }, { endStream: true });
    });
    const shared = client(address);
    const hanging = shared.perform(put, patient);
    expect(await shared.perform(put, patient)).toMatchObject({ status: 'failed' });
    await shared[Symbol.asyncDispose]();
    expect(await hanging).toMatchObject({ status: 'unknown' });
  });

  test('starts a second connection attempt after 1 s, which may succeed first', async () => {
    let connections = 0;
    const http2 = createHttp2Server((_request, response) => {
      response.stream.respond({ 'grpc-status': '3' }, { endStream: true });
    });
    const server = createServer((socket) => {
      socket.on('error', () => undefined); // the client abandons this connection
      // The first connection hangs, as with a lost SYN.
      if (connections++ > 0) http2.emit('connection', socket);
      else undo.push(() => socket.destroy());
    });
    const address = await listen(server);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    undo.push(() => vi.useRealTimers());
    const first = once(server, 'connection');
    const outcome = client(address).perform(put, patient);
    await first;
    vi.advanceTimersByTime(999);
    expect(vi.getTimerCount()).toBe(2); // of the deadline and the next attempt
    vi.advanceTimersByTime(1);
    expect(await outcome).toMatchObject({ status: 'failed' });
    expect(connections).toBe(2);
  });
});

describe('a real member', () => {
  test('killed during a request: unknown, then never sent; restarted: answers immediately', async () => {
    await using etcd = await startSingleEtcd();
    const open = client(etcd.address);
    expect(await open.perform(put, patient)).toMatchObject({ status: 'ok' });
    await etcd.pause();
    const inFlight = Array.from({ length: 5 }, () => open.perform(put, { deadlineMs: 10_000 }));
    await etcd.kill();
    for (const outcome of await Promise.all(inFlight)) {
      expect(outcome).toMatchObject({ status: 'unknown', error: { code: -1 } });
    }
    expect(await open.perform(put, patient)).toMatchObject({ status: 'never-sent' });
    await etcd.start();
    expect(await open.perform(put, patient)).toMatchObject({ status: 'ok' });
  }, 60_000);

  test('paused: unknown on the open connection, never sent on a new one; resumed: answers on both', async () => {
    await using etcd = await startSingleEtcd();
    const open = client(etcd.address);
    await open.perform(put, patient);
    await etcd.pause();
    expect(await open.perform(put, { deadlineMs: 300 })).toMatchObject({ status: 'unknown' });
    expect(await client(etcd.address).perform(put, { deadlineMs: 300 })).toMatchObject({
      status: 'never-sent',
    });
    await etcd.resume();
    expect(await open.perform(put, patient)).toMatchObject({ status: 'ok' });
  }, 60_000);

  test('without a leader: fails immediately if a leader is required', async () => {
    await using etcd = await startSingleEtcd();
    const open = client(etcd.address);
    const admin = openAdmin(open);
    // The second member never starts, so there is no quorum and the leader steps down.
    await admin.memberAdd({ peerUrls: ['http://127.0.0.1:9998'] });
    await vi.waitFor(async () => expect((await admin.status()).leader).toBeUndefined(), 10_000);
    expect((await admin.status()).errors).toEqual(['etcdserver: no leader']);
    expect(await open.perform(put, { ...patient, requireLeader: true })).toEqual({
      status: 'failed',
      error: { code: 14, message: 'etcdserver: no leader' },
    });
    expect(await open.perform(put, patient)).toMatchObject({
      status: 'unknown',
      error: { code: 4, message: 'context deadline exceeded' },
    });
  }, 60_000);
});
