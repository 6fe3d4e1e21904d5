import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { dataLoss } from '../../src/faults/disk/data-loss.ts';
import { diskReadOnly } from '../../src/faults/disk/disk-read-only.ts';
import { powerLoss } from '../../src/faults/disk/power-loss.ts';
import { prepareClientCut } from '../../src/faults/network/client-cut.ts';
import { reset } from '../../src/faults/network/reset.ts';
import { crashLoop } from '../../src/faults/process/crash-loop.ts';
import { kill } from '../../src/faults/process/kill.ts';
import { pause } from '../../src/faults/process/pause.ts';
import { fileDescriptors } from '../../src/faults/resources/file-descriptors.ts';
import { memoryLimit } from '../../src/faults/resources/memory-limit.ts';

interface Etcd {
  state: Member['state'];
  openFiles?: number | undefined;
}

/** A member whose shell and engine answer from `etcd`. */
function memberOf(etcd: Etcd, clientAddress?: string): Member {
  const must = async (script: string) => {
    if (script.startsWith('ps -C')) return '7 Ssl\n';
    if (script.startsWith('ss -Hltn')) return 'LISTEN';
    return script.includes('/limits') ? `Max open files ${etcd.openFiles ?? 4096}` : '';
  };
  const session = { must, run: async () => ({ code: 0, stdout: '', stderr: '' }) };
  return {
    name: 'm1',
    clientAddress,
    container: 'tools',
    etcdContainer: 'etcd',
    session,
    disk: { container: 'disks', session, image: '/disks/m1.img' },
    admin: { status: async () => ({}) },
    get state() {
      return etcd.state;
    },
    stop: async () => void (etcd.state = 'stopped'),
    start: async () => void (etcd.state = 'running'),
    restart: async (options?: Partial<Etcd>) => void (etcd.openFiles = options?.openFiles),
  } as unknown as Member;
}

test.for([
  ['paused', 'paused', 'running'],
  ['killed', 'running', 'running'],
  ['killed', 'exited', 'running'],
  ['killed', 'killed', 'stopped'],
  ['exited', 'exited', 'stopped'],
] as const)(
  'a member that is %s before a disk fault and %s at its revert is then %s',
  async ([before, then, after]) => {
    const etcd: Etcd = { state: before };
    const prepared = await diskReadOnly(memberOf(etcd)).prepare('f1');
    etcd.state = then;
    await prepared.heal();
    expect(etcd.state).toBe(after);
  },
);

test('a member that exits under the faults of two disks runs after the second revert', async () => {
  const etcd: Etcd = { state: 'running' };
  const member = memberOf(etcd);
  const first = await diskReadOnly(member).prepare('f1');
  etcd.state = 'exited';
  const second = await diskReadOnly(member).prepare('f2');
  await first.heal();
  etcd.state = 'exited';
  await second.heal();
  expect(etcd.state).toBe('running');
});

test('the end of a pause is recorded before the signal, because etcd answers before the shell does', async () => {
  const etcd: Etcd = { state: 'running' };
  const member = Object.assign(memberOf(etcd), {
    record: (state: Etcd['state']) => void (etcd.state = state),
  });
  const prepared = await pause([member]).prepare('f1');
  etcd.state = 'paused';
  const states: Etcd['state'][] = [];
  Object.assign(member.session, {
    must: async () => String(states.push(etcd.state)),
    run: async () => ({ code: 0, stdout: String(states.push(etcd.state)), stderr: '' }),
  });
  await prepared.heal();
  expect(states[0]).toBe('running');
});

test('a limit of open files is reverted if it is higher than before, but not if it is lower', async () => {
  const etcd: Etcd = { state: 'running', openFiles: 200 };
  const prepared = await fileDescriptors(memberOf(etcd), { most: 160 }).prepare('f1');
  await prepared.inject();
  await expect(prepared.verifyHealed()).rejects.toThrow('may open 160 files, but 200 before');
  await prepared.heal();
  expect(await prepared.verifyHealed()).toContain('m1 may open 4096 files');
});

test('a member that died during a cut from clients is not said to answer again', async () => {
  const server = createServer((socket) => socket.resume().end('HTTP/1.0 200 OK'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const member = memberOf({ state: 'running' }, address);
  const prepared = await prepareClientCut('f1', [member], [], 'natural');
  await server[Symbol.asyncDispose]();
  expect((await prepared.verifyHealed()).at(-1)).toBe('m1 refuses clients: etcd may be down');
});

test('a reset names a member that is down, and does not blame the kernel', async () => {
  const [down, up] = [memberOf({ state: 'killed' }), memberOf({ state: 'running' })];
  await expect(reset([down], [up]).prepare('f1')).rejects.toThrow('m1 is killed');
});

test.for([
  ['kill', (member: Member) => kill([member])],
  ['data-loss', (member: Member) => dataLoss([member])],
  ['power-loss', (member: Member) => powerLoss([member])],
  ['crash-loop', (member: Member) => crashLoop(member)],
  ['file-descriptors', (member: Member) => fileDescriptors(member)],
  ['memory-limit', (member: Member) => memoryLimit(member)],
] as const)('%s is refused while the disk of its member is stalled', async ([, faultOn]) => {
  const member = memberOf({ state: 'running' });
  Object.assign(member.session, {
    run: async (script: string) => ({
      code: 0,
      stdout: script.includes('# hangs: data disk of m1') ? '# Stall the data disk of m1\n' : '',
    }),
  });
  await expect(faultOn(member).prepare('f1')).rejects.toThrow('"Stall the data disk of m1"');
});
