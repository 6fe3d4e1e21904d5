import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { openMemberLog } from '../../../src/cluster/member-log.ts';
import { createMember } from '../../../src/cluster/pods/create-member.ts';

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
