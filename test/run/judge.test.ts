import { expect, test } from 'vitest';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { access } from '../../src/assertions/access.ts';
import { type Assertion, conclude } from '../../src/assertions/assertion.ts';
import { durable } from '../../src/assertions/durable.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import { isBuiltIn } from '../../src/assertions/registry.ts';
import { readParameters } from '../../src/lib/parameters.ts';
import type { RecordedRun } from '../../src/record/journal/recorded-run.ts';
import type { Cell } from '../../src/run/cells.ts';
import { assertionsOf, judge } from '../../src/run/judge.ts';
import { everyBuiltIn, loadScenarios } from '../../src/run/load-scenarios.ts';
import { scenario } from '../../src/run/scenario.ts';
import type { Verdict, Violation } from '../../src/record/verdict.ts';

const run: RecordedRun = {
  events: [],
  history: { operationCount: 0, watchRecordCount: 0, operations: () => [], watchRecords: () => [] },
};
const found = (name: string): Verdict => ({
  status: 'held',
  assertion: name,
  title: name,
  summary: 'held',
  counts: {},
  measurements: [],
});
const holds = (name: string): Assertion => ({
  name,
  title: name,
  options: {},
  judge: () => found(name),
});
const breaks: Assertion = {
  name: 'durable',
  title: 'No write is lost',
  options: {},
  judge: () => {
    throw new RangeError('Invalid array length');
  },
};
const cellOf = (assertions: readonly Assertion[] | ((p: object) => readonly Assertion[])) => ({
  drill: 'd',
  source: 'd',
  scenario: scenario({ summary: 's', assertions }, async () => undefined),
  parameters: { hold: 5000 },
  members: 3,
});

test('a check that throws is inconclusive, and the others still run', async () => {
  expect(await judge([holds('elects'), breaks, holds('converges')], run)).toEqual([
    found('elects'),
    {
      status: 'inconclusive',
      assertion: 'durable',
      title: 'No write is lost',
      summary: 'The check itself failed: Invalid array length',
      counts: {},
      measurements: [],
    },
    found('converges'),
  ]);
});

test('checks can depend on the parameters', () => {
  const cell = cellOf((parameters) => [holds(JSON.stringify(parameters))]);
  expect(assertionsOf(cell)[0]?.name).toBe('{"hold":5000}');
});

test('waits for a check of the scenario that is asynchronous', async () => {
  const broken = { ...found('mine'), status: 'violated', violations: [{ message: 'lost' }] };
  const own = { ...holds('mine'), judge: async () => broken } as unknown as Assertion;
  expect(await judge([own], run)).toEqual([broken]);
});

test('lists 100 violations, but a stall of the machine must explain all of them', async () => {
  const late = { message: 'late', unlessStalled: { fromMs: 0, toMs: 1000, forMs: 500 } };
  const failed = (last: Violation): Assertion => {
    const violations = [...Array.from({ length: 249 }, () => late), last];
    return { ...holds('mine'), judge: () => conclude({ name: 'mine' }, { violations }) };
  };
  const stall = { type: 'stall', t: 900, where: 'drill', lastedMs: 600 } as const;
  const stalled = { ...run, events: [stall] };
  const checks = [failed(late), failed({ message: 'wrong' })];
  expect(await judge(checks, stalled)).toMatchObject([
    { status: 'inconclusive' },
    { status: 'violated', violations: { length: 101, 100: { message: '150 more violations not listed' } } }, // oxfmt-ignore
  ]);
});

test.each([
  ['another status', { ...found('mine'), status: 'failed' }],
  ['a failure without a violation', { ...found('mine'), status: 'violated', violations: [] }],
  ['nothing', undefined],
])('a check that returns %s is inconclusive', async (_, returned) => {
  const own = { ...holds('mine'), judge: () => returned } as unknown as Assertion;
  expect(await judge([own], run)).toMatchObject([
    { status: 'inconclusive', summary: expect.stringMatching(/^The check itself failed: it ret/) },
  ]);
});

test('a check of the scenario does not replace the general one that has its name', () => {
  const named = assertionsOf(cellOf([holds('access')])).filter(({ name }) => name === 'access');
  expect(named.map(({ title }) => title)).toEqual(['access', access().title]);
});

test('tells a built-in check from a custom one with the same name', () => {
  expect([durable(), access()].map(isBuiltIn)).toEqual([true, true]);
  expect(['durable', 'throughput', 'mine'].map(holds).filter(isBuiltIn)).toEqual([]);
  expect(isBuiltIn({ ...durable(), judge: (saved) => durable().judge(saved) })).toBe(false);
  expect(isBuiltIn({ ...recoversWithin('30s'), judge: recoversWithin('1s').judge })).toBe(false);
});

test('every check of a built-in drill can be made again from a saved run', async () => {
  const checks = (await loadScenarios([everyBuiltIn])).flatMap(({ name, scenario: loaded }) => {
    const parameters = readParameters(name, loaded.definition.parameters ?? {}, []);
    return assertionsOf({ ...cellOf([]), scenario: loaded, parameters });
  });
  expect(checks.length).toBeGreaterThan(100);
  expect(checks.filter((each) => !isBuiltIn(each))).toEqual([]);
});

test('looks for crashes wherever the host starts members again', () => {
  const namesOf = (cell: Cell): string[] => assertionsOf(cell).map(({ name }) => name);
  const cell = cellOf([holds('elects')]);
  expect(namesOf(cell)).not.toContain('members-survive');
  expect(namesOf({ ...cell, isExternal: true })).toContain('members-survive');
});

test('adds every general check once, after those of the drill', () => {
  const names = assertionsOf(cellOf([holds('elects'), durable()])).map(({ name }) => name);
  expect(names.slice(0, 2)).toEqual(['elects', 'durable']);
  expect(names.filter((name) => name === 'durable')).toHaveLength(1);
  expect(names).toContain('kv.linearizable');
  expect(names).toContain('watch.reliable');
  expect(new Set(names).size).toBe(names.length);
});

test('a check that reads a history without its end is inconclusive, unless an operation proves a violation', async () => {
  const cut = 'The history is cut off.';
  const reads = (...violations: Violation[]): Assertion => ({
    ...holds('reads'),
    judge: ({ history }) =>
      conclude(holds('reads'), { held: `${[...history.operations()].length} checked`, violations }),
  });
  const never = { message: 'Writes never resumed' };
  const proven = { message: 'm1 acknowledged a write', operations: [0] };
  const checks = [holds('events'), reads(), reads(never), reads(never, proven)];
  expect(await judge(checks, { ...run, history: { ...run.history, cut } })).toMatchObject([
    { status: 'held' },
    { status: 'inconclusive', summary: cut },
    { status: 'inconclusive', summary: cut },
    { status: 'violated', summary: proven.message, violations: [proven] },
  ]);
});

test('without the start of a restored or running cluster in the history, the journal proves nothing', async () => {
  const fails: Assertion = {
    ...holds('events'),
    judge: () => conclude(holds('events'), { violations: [{ message: 'Two leaders' }] }),
  };
  const statusWith = async (event: object, cut?: string) => {
    const events = [event as JournalEvent, ...run.events];
    const history = { ...run.history, ...(cut && { cut }) };
    return (await judge([fails], { events, history }))[0]?.status;
  };
  const restored = { type: 'observation', t: 0, name: 'epoch', data: {} };
  const started = (etcdSource: string) => ({
    type: 'run.started',
    t: 0,
    spec: {},
    versions: { etcdSource },
  });
  expect(await statusWith(restored, 'Cut off.')).toBe('inconclusive');
  expect(await statusWith(started('running cluster'), 'Cut off.')).toBe('inconclusive');
  expect(await statusWith(started('go'), 'Cut off.')).toBe('violated');
  expect(await statusWith(restored)).toBe('violated');
});
