import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { clockSkew } from '../../../src/faults/time/clock-skew.ts';
import { prepareFault } from '../../fixtures/fault-phases.ts';

test('an old date in a slow answer does not count', async () => {
  let skewMs = 0;
  let isOld = false;
  await using server = createServer((_request, response) => {
    const ageMs = isOld ? 10_000 : 0;
    response.setHeader('date', new Date(Date.now() + skewMs - ageMs).toUTCString());
    void pause(isOld ? 1200 : 0).then(() => response.end('{}'));
    isOld = false;
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const session = {
    must: async () => 'x86_64\n',
    run: async () => ({ code: 0, stdout: '7\n', stderr: '' }),
  };
  const member = {
    name: 'm1',
    state: 'running',
    tools: async () => ({ container: 'tools', session }),
    process: async () => ({ hostPid: 7, containerId: 'm1' }),
    client: { target: { member: 'm1', address: `127.0.0.1:${port}` } },
  };
  const phases = await prepareFault(clockSkew(member as unknown as Member, { by: '1h' }));
  skewMs = 3_600_000;
  isOld = true;
  expect(await phases.verify()).toEqual([
    expect.stringMatching(/^HTTP responses of m1 are dated (359[89]|360[012]) s ahead$/),
  ]);
});
