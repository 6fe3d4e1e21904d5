import { expect, test } from 'vitest';
import type { FaultTarget } from '../../src/cluster/fault.ts';
import { injectFault } from '../../src/cluster/inject-fault.ts';
import { shellPhases } from '../../src/faults/define-fault.ts';
import { dataLoss } from '../../src/faults/disk/data-loss.ts';
import { UndoStack } from '../../src/lib/undo-stack.ts';

const contextOf = () => ({
  nowMs: () => 0,
  write: () => undefined,
  undo: new UndoStack(),
  nextId: () => 'f1',
  leader: () => ({ leader: 'm1', term: 2 }),
});

test('refuses a fault without a member to act on, which would seem to have no effect', async () => {
  await expect(injectFault(dataLoss([]), contextOf())).rejects.toThrow(
    'The fault `data-loss` got no member to act on. Start a larger cluster with `--members`.',
  );
});

/** In a shell that is `broken` or `void`, the undo fails. */
function targetWith(shell: string): FaultTarget {
  const must = async (script: string) => {
    if (script === 'undo' && shell !== 'working') throw new Error(`the shell is ${shell}`);
    return '';
  };
  const session = { must, run: async () => ({ code: 1 }), isVoid: async () => shell === 'void' };
  return { name: shell, container: shell, session } as unknown as FaultTarget;
}

test.for([
  [['void', 'working'], 'reverted'],
  [['void', 'broken'], 'was reverted: the shell is broken'],
  [['broken', 'working'], 'was reverted: the shell is broken'],
] as const)('only a stopped container excuses a failed undo: %j', async ([shells, said]) => {
  const targets = shells.map(targetWith);
  const prepare = async () => ({
    ...shellPhases(...targets.map((target) => ({ target, inject: 'inject', undo: 'undo' }))),
    verify: async () => ['active'],
    verifyActive: async () => undefined,
    verifyHealed: async () => ['gone'],
  });
  const fault = { name: 'own', title: 'Own', undo: 'leased', parameters: {} } as const;
  const active = await injectFault({ ...fault, targets, prepare }, contextOf());
  expect(await active.heal().then(() => 'reverted', String)).toEqual(
    said === 'reverted' ? said : expect.stringContaining(said),
  );
});

test("a fault of one's own may act on no member", async () => {
  const prepare = async () => ({
    ...shellPhases(),
    verify: async () => ['stopped'],
    verifyActive: async () => undefined,
    verifyHealed: async () => ['started'],
  });
  const fault = { name: 'own', title: 'Stop the app', undo: 'leased', parameters: {} } as const;
  const active = await injectFault({ ...fault, targets: [], prepare }, contextOf());
  await expect(active.heal().then(() => 'reverted')).resolves.toBe('reverted');
});
