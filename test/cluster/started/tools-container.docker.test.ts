import { pino } from 'pino';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { nameOf } from '../../../src/cluster/started/naming.ts';
import { type ToolsContext, toolsOf } from '../../../src/cluster/started/tools-container.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { UndoStack } from '../../../src/lib/undo-stack.ts';
import { type LeaseHolder, startLeaseHolder } from '../../fixtures/docker/lease-holder.ts';
import { leftoversOf, silently } from '../../fixtures/docker/members.ts';

let holder: LeaseHolder;
let context: Omit<ToolsContext, 'undo'>;
beforeAll(async () => {
  holder = await startLeaseHolder('tools');
  const { engine, run } = holder;
  context = {
    engine,
    identity: { run, drill: 'tools' },
    toolbox: await ensureToolbox({ engine, announce: silently }),
    log: pino({ level: 'silent' }),
    onLost: () => undefined,
  };
});
afterAll(() => holder?.[Symbol.asyncDispose]());

test('owners share a tools container, and a dry run removes its own', async () => {
  const [runner, byHand, passing] = [new UndoStack(), new UndoStack(), new UndoStack()];
  const dryRun = { ...context, undo: passing, owner: 'h1', temporary: true };
  const [printed, own, shared] = [
    await toolsOf(dryRun)('cgroups'),
    await toolsOf({ ...context, undo: runner })('cgroups'),
    await toolsOf({ ...context, undo: byHand, owner: 'h2' })('cgroups'),
  ];
  const name = nameOf(context.identity, 'cgroups');
  expect([printed.container, own.container, shared.container]).toEqual([name, name, name]);
  expect(await own.session.must('cat /proc/sys/kernel/hostname')).toBe(
    await shared.session.must('cat /proc/sys/kernel/hostname'),
  );
  expect(await leftoversOf(holder.engine, holder.run)).toContain(`/${name}-h1`);
  expect(await passing.unwind(10_000)).toEqual([]);
  expect((await leftoversOf(holder.engine, holder.run)).toSorted()).toEqual([
    `/${name}`,
    `/${nameOf(context.identity, 'helper')}`,
  ]);
  await expect
    .poll(() => shared.session.run('cd /run/drill && ls -d */'), { timeout: 30_000 })
    .toMatchObject({ stdout: 'h2/\nrunner/\n' });
  for (const undo of [byHand, runner]) expect(await undo.unwind(10_000)).toEqual([]);
});
