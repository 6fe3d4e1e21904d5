import { expect, test } from 'vitest';
import { type ParameterTable, readParameters } from '../../src/lib/parameters.ts';
import type { Cell } from '../../src/run/cells.ts';
import { assertionsOf } from '../../src/run/judge.ts';
import { loadScenarios } from '../../src/run/load-scenarios.ts';
import { type Definition, scenario } from '../../src/run/scenario.ts';
import { withLongerElections } from '../../src/run/with-longer-elections.ts';
import { ridesOut } from '../../src/steps/sound.ts';

const usual = { heartbeatMs: 100, electionMs: 1000 };
const longer = { heartbeatMs: 100, electionMs: 5000 };

async function builtIn(name: string): Promise<Cell> {
  const [loaded] = await loadScenarios([name]);
  if (loaded === undefined) throw new Error(`there is no drill ${name}`);
  const parameters = readParameters(name, loaded.scenario.definition.parameters ?? {}, []);
  return { drill: name, members: 3, parameters, ...loaded };
}

const limitOf = (cell: Cell, check: string): unknown =>
  assertionsOf(cell).find(({ name }) => name === check)?.options['within'];

test('writes may pause as much longer as an election may take', async () => {
  const cell = await builtIn('disk-stall');
  expect(limitOf(withLongerElections(cell, usual), 'recovers-within')).toBe(5000);
  expect(limitOf(withLongerElections(cell, longer), 'recovers-within')).toBe(21_000);
  const replaced = withLongerElections(await builtIn('member-replace'), longer);
  expect(limitOf(replaced, 'write-gap-within')).toBe(20_200);
  expect(limitOf(replaced, 'full-service-within')).toBe(106_000);
});

test('a drill that needs no election keeps its limits', async () => {
  const cell = withLongerElections(await builtIn('steady-state'), longer);
  expect(limitOf(cell, 'write-gap-within')).toBe(1000);
});

test.each<[Pick<Definition<ParameterTable>, 'elects'>, number]>([
  [{ elects: true }, 21_000],
  [{}, 5000],
])('a scenario with %j waits for %i ms', async (fields, expectedMs) => {
  const waited: unknown[] = [];
  const wait = ({ within }: { readonly within: unknown }): void => void waited.push(within);
  const own = scenario(
    { summary: 's', assertions: ridesOut({ within: 5000 }), ...fields },
    async ({ cluster }) => {
      await cluster.elects({ within: 5000 });
      await cluster.converges({ within: 5000 });
    },
  );
  const cell = { drill: 'own', source: 'own.ts', members: 3, parameters: {}, scenario: own };
  const longest = withLongerElections(cell, longer);
  await longest.scenario.timeline({ cluster: { elects: wait, converges: wait } } as never);
  expect(waited).toEqual([expectedMs, expectedMs]);
  expect(limitOf(longest, 'recovers-within')).toBe(expectedMs);
});
