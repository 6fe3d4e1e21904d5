import { expect, test } from 'vitest';
import { exitCode } from '../../src/lib/errors.ts';
import chaos from '../../src/scenarios/chaos.ts';

test.each([
  ['kill,upgrade', false, 'upgrade'],
  ['disk-stall', false, 'disk-stall'],
  ['partition,defragment,transfer', true, 'defragment, transfer'],
])(
  'refuses actions=%s (external: %s) before it breaks anything',
  async (actions, isShared, left) => {
    const members = ['m1', 'm2', 'm3'].map((name) => ({ name, image: { version: '3.6.16' } }));
    const stage = { cluster: { isShared, members }, parameters: { actions } };
    await expect(chaos.timeline(stage as never)).rejects.toMatchObject({
      message: `Not possible on this cluster: ${left}. Choose other actions.`,
      code: exitCode.couldNotRun,
    });
  },
);

test('refuses `remove-member` alone before a cluster starts', () => {
  const { cluster } = chaos.definition;
  const settle = (actions: string) => () =>
    typeof cluster === 'function' && cluster({ actions } as never);
  expect(settle('remove-member')).toThrow('removes only members that were added');
  expect(settle('add-member,remove-member')).not.toThrow();
});
