import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findEngine } from '../../src/docker/connect-engine.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('an engine at a default socket that is only slow is not taken for none', async () => {
  using folder = temporaryFolder();
  const socketPath = join(folder.path, 'docker.sock');
  const defaultSockets = [{ endpoint: { kind: 'unix', socketPath }, source: socketPath }] as const;
  const find = () => findEngine({ env: {} }, { kind: 'default', defaultSockets });
  expect(await find()).toEqual({ state: 'none' });

  await using silent = createServer().listen(socketPath);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const found = find();
  const [socket] = (await once(silent, 'connection')) as [Socket];
  vi.advanceTimersByTime(15_000);
  socket.destroy();
  expect(await found).toHaveProperty('slow', expect.stringContaining('may be overloaded'));
});
