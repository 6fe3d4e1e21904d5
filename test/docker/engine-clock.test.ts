import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ranOutOfMemory } from '../../src/docker/out-of-memory.ts';

const info = { Name: 'far', ServerVersion: '26', Architecture: 'x86_64', KernelVersion: '6' };

test.for([0, 60_000, -60_000])(
  'finds a kill on an engine whose clock is %i ms ahead',
  async (aheadMs) => {
    await using server = createServer(({ url = '' }, response) => {
      const { pathname, searchParams } = new URL(url, 'http://engine');
      const now = new Date(Date.now() + aheadMs);
      if (pathname.endsWith('/info'))
        return response.end(JSON.stringify({ ...info, NCPU: 1, MemTotal: 1, SystemTime: now }));
      const sinceS = Number(searchParams.get('since'));
      return response.end(Math.abs(now.getTime() / 1000 - sinceS) < 30 ? 'oom' : '');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const engine = await connectEngine({ env: { DOCKER_HOST: `tcp://127.0.0.1:${port}` } });
    expect(engine.clockAheadMs === undefined).toBe(aheadMs === 0);
    expect(await ranOutOfMemory(engine, 'm1')).toBe(true);
  },
);
