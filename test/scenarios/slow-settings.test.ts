import { expect, test, vi } from 'vitest';
import { readParameters } from '../../src/lib/parameters.ts';
import { settled } from '../../src/run/cells.ts';
import type { Stage } from '../../src/run/stage.ts';
import deletedKeys from '../../src/scenarios/deleted-keys.ts';
import flapping from '../../src/scenarios/flapping.ts';

test.each([
  ['3s', 1000, 1, true],
  ['1s', 1000, 0, true],
  ['3s', 1500, 0, true],
  ['3s', 5000, 0, false],
])(
  'a leader that flaps for %s, with an election timeout of %d ms, must be replaced %d times',
  async (on, electionMs, times, isTested) => {
    const trigger = vi.fn<Stage['trigger']>();
    const members = ['m1', 'm2', 'm3'].map((name) => ({ name }));
    const elects = vi.fn<() => Promise<void>>();
    const cluster = {
      members,
      voters: () => members,
      leader: async () => members[0],
      except: () => members.slice(1),
      elects,
    };
    const given = ['target=leader', `on=${on}`];
    const parameters = readParameters('flapping', flapping.definition.parameters ?? {}, given);
    const stage = { cluster, electionMs, trigger, step: async () => undefined } as unknown as Stage;
    await flapping.timeline({ ...stage, parameters } as Parameters<typeof flapping.timeline>[0]);
    expect(elects).toHaveBeenCalledTimes(times);
    expect(trigger).toHaveBeenCalledWith(isTested, expect.any(String));
  },
);

test('deleted-keys allows for the time that it waits before it writes the keys back', () => {
  const { parameters: table = {}, assertions } = deletedKeys.definition;
  const parameters = readParameters('deleted-keys', table, ['after=40s']);
  expect(settled(assertions, { parameters })[0]?.options).toEqual({ within: 70_000 });
});
