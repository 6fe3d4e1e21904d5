import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { createDockerClient } from '../../src/docker/docker-client.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const withinMs = 500;

async function containerOn(engine: RequestListener): Promise<Docker.Container> {
  const folder = temporaryFolder();
  const socketPath = join(folder.path, 'docker.sock');
  const server = createServer(engine).listen(socketPath);
  onTestFinished(() => {
    server.close().closeAllConnections();
    folder[Symbol.dispose]();
  });
  await once(server, 'listening');
  const deadlines = { readMs: withinMs, changeMs: withinMs, uploadMs: withinMs };
  return (await createDockerClient({ kind: 'unix', socketPath }, deadlines)).getContainer('m1');
}

test('a call that the engine does not answer fails', async () => {
  const container = await containerOn(() => undefined);
  await expect(container.inspect()).rejects.toThrow(
    'Docker did not answer GET /containers/m1/json within 500 ms. Its machine may be overloaded: try again, or restart Docker.',
  );
  await expect(container.start()).rejects.toThrow('POST /containers/m1/start');
});

test('an answer or a download that stalls fails', async () => {
  const container = await containerOn((_, response) => response.write('{'));
  await expect(container.inspect()).rejects.toThrow('did not answer');
  await expect(container.getArchive({ path: '/' }).then(text)).rejects.toThrow('did not answer');
});

test('a download may wait for its reader', async () => {
  const content = 'x'.repeat(4_000_000);
  const container = await containerOn((_, response) => response.end(content));
  const archive = await container.getArchive({ path: '/' });
  await pause(3 * withinMs);
  expect(await text(archive)).toHaveLength(content.length);
});

test('a program may be silent while drill follows it or waits for it', async () => {
  const container = await containerOn((_, response) => {
    response.flushHeaders();
    setTimeout(() => response.end('{"StatusCode":0}'), 3 * withinMs);
  });
  const ends = [container.wait(), container.logs({ follow: true }).then(text)];
  expect(await Promise.all(ends)).toEqual([{ StatusCode: 0 }, '{"StatusCode":0}']);
});
