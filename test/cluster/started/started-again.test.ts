import { PassThrough } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { openMemberLog } from '../../../src/cluster/member-log.ts';
import { createMember } from '../../../src/cluster/started/create-member.ts';

test('a member that its restart policy starts again is not explained by its earlier crash', async () => {
  const outputs: PassThrough[] = [];
  const waits: ((exit: object) => void)[] = [];
  const container = {
    attach: async () => outputs[outputs.push(new PassThrough()) - 1],
    modem: { demuxStream: (from: PassThrough, to: PassThrough) => from.pipe(to) },
    start: async () => undefined,
    wait: () => new Promise((resolve) => waits.push(resolve)),
    inspect: async () => ({ State: { Running: true } }),
  };
  const crash = (line: string): void => {
    if (outputs.at(-1)?.writable) outputs.at(-1)?.end(`${line}\n`);
    waits.pop()?.({ StatusCode: 2 });
  };
  let changed = Promise.withResolvers<{ detail?: string }>();
  const next = () => (changed = Promise.withResolvers()).promise;
  await using log = openMemberLog(
    'm1',
    undefined,
    () => 0,
    () => undefined,
  );
  await using member = await createMember(
    { name: 'm1', clientAddress: '127.0.0.1:1', rejoin: async () => undefined } as never,
    {} as never,
    {
      engine: {},
      nowMs: () => 0,
      write: (event: object) => changed.resolve(event),
      log,
      security: {},
    } as never,
    { container, state: 'stopped' } as never,
  );
  await member.start();
  crash('panic: no space left on device');
  await next();
  await next();
  crash('panic: tocommit(9) is out of range');
  expect((await next()).detail).toBe('exit code 2: panic: tocommit(9) is out of range');
});

/** A stopped member of an external cluster, whose container ends like `wait`. */
const external = (wait: () => Promise<object>, rejoin: () => Promise<void>, states: string[]) =>
  createMember(
    { name: 'm1', clientAddress: '127.0.0.1:1', rejoin } as never,
    {} as never,
    {
      engine: {},
      nowMs: () => 0,
      write: ({ state, detail }: Record<string, string>) => states.push(detail ?? `${state}`),
      log: { follow: async () => undefined, lastWords: async () => 'panic: at start' },
      security: {},
    } as never,
    {
      container: {
        start: async () => undefined,
        wait,
        inspect: async () => ({ State: { Running: true } }),
      },
      state: 'stopped',
    } as never,
  );

const cannotJoin = () => Promise.reject(new Error('Could not join the container'));

test('records a crash before the sidecar has joined', async () => {
  const states: string[] = [];
  await using member = await external(async () => ({ StatusCode: 2 }), cannotJoin, states);
  await member.start();
  await expect.poll(() => states.at(-1)).toBe('exit code 2: panic: at start');
});

test('fails to start if the sidecar cannot join a member that runs', async () => {
  await using member = await external(() => new Promise(() => undefined), cannotJoin, []);
  await expect(member.start()).rejects.toThrow('Could not join');
});

test('does not take its own start for one by the restart policy', async () => {
  const states: string[] = [];
  const exits = [Promise.resolve({ StatusCode: 2 })];
  const wait = () => exits.pop() ?? new Promise<object>(() => undefined);
  await using member = await external(wait, async () => undefined, states);
  await member.start();
  await expect.poll(() => member.state, { interval: 1 }).toBe('exited');
  await member.start();
  await pause(700);
  expect(states.slice(3)).toEqual(['starting', 'running']);
});
