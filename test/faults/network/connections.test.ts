import { expect, test } from 'vitest';
import type { FaultTarget } from '../../../src/cluster/fault.ts';
import {
  canReset,
  openSockets,
  resetConnections,
} from '../../../src/faults/network/connections.ts';

test.for([
  ['10.0.0.1', true],
  ['127.0.0.1', true],
  ['10.0.0.2', false],
] as const)('with a peer port on %s, a test of `ss -K` at 10.0.0.1 is %s', async ([ip, works]) => {
  const must = async (script: string) =>
    script.includes(`/dev/tcp/${ip}/2380`) ? `ESTAB 0 0 ${ip}:41000 ${ip}:2380\n` : '';
  const member = { address: '10.0.0.1', session: { must } } as unknown as FaultTarget;
  expect(await canReset(member, 2380)).toBe(works);
});

test.for([
  ['2f5a', true],
  ['2f5b', false],
] as const)('the socket %s on the port of a reset one is the same: %s', async ([id, isSame]) => {
  const row = (sk: string) =>
    `0  0  10.0.0.1:41988 10.0.0.2:2380 uid:7 ino:55 sk:${sk} cgroup:/ <->\n`;
  const must = async (script: string) =>
    script.includes('-K') ? `--\nESTAB ${row('2f5a')}` : row(id);
  const member = { session: { must } } as never;
  const { reset, resetSockets } = await resetConnections(member, '');
  expect(reset).toEqual(['10.0.0.1:41988 10.0.0.2:2380']);
  expect((await openSockets(member, ''))[0] === resetSockets[0]).toBe(isSame);
});

test('the digit in a state such as FIN-WAIT-1 is not taken for a queue', async () => {
  const must = async () => '--\nFIN-WAIT-1 0 1 10.0.0.1:41988 10.0.0.2:2380\n';
  const { reset } = await resetConnections({ session: { must } } as never, '');
  expect(reset).toEqual(['10.0.0.1:41988 10.0.0.2:2380']);
});

test('counts the rows after a socket that is being closed', async () => {
  const rows = [1, 2, 3].map((port) => `FIN-WAIT-1 0 1 10.0.0.1:${port} 10.0.0.2:2380 sk:1 ---\n`);
  const must = async () => `--\n${rows.join('')}`;
  expect((await resetConnections({ session: { must } } as never, '')).reset).toHaveLength(3);
});
