import { afterAll, beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import type { FaultKind } from '../../src/faults/define-fault.ts';
import { faultKinds, faultNamed } from '../../src/faults/registry.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { untilRestored } from '../fixtures/as-before.ts';
import { drill } from '../fixtures/drill.ts';
import { keptCluster } from '../fixtures/docker/kept-cluster.ts';
import { type Observer, startObserver } from '../fixtures/docker/observer.ts';
import { hostOf, silently } from '../fixtures/docker/members.ts';
import { type Cell, type Way, tryCell, tryClean } from './cell.ts';
import { printTable } from './print-table.ts';
import { knownRefusals } from './refusals.ts';

/**
 * Number of clusters that share the work, with one fault at a time on each. Remote hosts are slow.
 */
const clusters = { local: 2, remote: 1 };
/** For all cells. `drill clean` starts a new cluster for each one. */
const timeouts = { local: 3_600_000, remote: 36_000_000 };
const engine = await connectEngine({ env: process.env });
const timeout = timeouts[hostOf(engine)];
/** `DRILL_TEST_FAULTS=delay,loss` selects faults. */
const asked = process.env['DRILL_TEST_FAULTS']?.split(',');
/** `pool-full` ends every etcd, so nothing is as before; test/extended/pool-full-killed tests its revert. */
const tried = asked?.map(faultNamed) ?? faultKinds.filter(({ name }) => name !== 'pool-full');

const table = new Map(tried.map((kind) => [kind, new Map<Way, Cell>()]));
let observer: Observer;
let mapper: boolean;
const runs: string[] = [];

beforeAll(async () => {
  observer = await startObserver(await ensureToolbox({ engine, announce: silently }));
  mapper = observer.host.includes('device-mapper');
  const count = Math.min(clusters[hostOf(engine)], tried.length);
  for (let index = 0; index < count; index++)
    runs.push(await keptCluster(`table${index}`, { mapper }));
});
afterAll(async () => {
  const begun = new Map([...table].filter(([, cells]) => cells.size > 0));
  process.stdout.write(`${printTable(observer.host, begun)}\n`);
  if (runs.length > 0) await drill(['clean', ...runs]);
  const left = await Promise.all(
    runs.map((run) => untilRestored([], () => observer.left(run), 10_000)),
  );
  await observer[Symbol.asyncDispose]();
  expect(left.flat()).toEqual([]);
});

test('faults are reverted after `--for`, by Ctrl-C and after `kill -9`', { timeout }, async () => {
  const cells = tried.flatMap((kind) =>
    (['scope', 'Ctrl-C', 'kill -9'] as const).map((way) => ({ kind, way })),
  );
  await inTurn(cells, ({ kind, way }, run) =>
    filled(kind, way, () => tryCell(kind, way, run, observer)),
  );
  expect(failures(['scope', 'Ctrl-C', 'kill -9'])).toEqual([]);
});

test('faults are removed by `drill clean` without leftovers', { timeout }, async () => {
  await inTurn(tried, (kind) =>
    filled(kind, 'drill clean', () => tryClean(kind, observer, mapper)),
  );
  expect(failures(['drill clean'])).toEqual([]);
});

test('faults are rejected only if this kind of host is known to reject them', () => {
  const known = Object.entries(knownRefusals(observer.host));
  const expected = known.filter(([name]) => tried.some((kind) => kind.name === name));
  for (const way of ['scope', 'Ctrl-C', 'kill -9', 'drill clean'] as const)
    expect(refused(way), way).toEqual(Object.fromEntries(expected));
});

const failures = (among: readonly Way[]): string[] =>
  tried.flatMap((kind) =>
    among.flatMap((way) => {
      const cell = table.get(kind)?.get(way);
      return cell?.state === 'failed' ? [`${kind.name} by ${way}: ${cell.why}`] : [];
    }),
  );

const refused = (way: Way): Record<string, string> =>
  Object.fromEntries(
    tried.flatMap((kind) => {
      const cell = table.get(kind)?.get(way);
      return cell?.state === 'refused' ? [[kind.name, cell.why]] : [];
    }),
  );

/** Runs `act` for each item, one at a time on each cluster. */
async function inTurn<T>(
  things: readonly T[],
  act: (thing: T, run: string) => Promise<void>,
): Promise<void> {
  const left = [...things];
  await Promise.all(
    runs.map(async (run) => {
      for (let thing = left.shift(); thing !== undefined; thing = left.shift())
        await act(thing, run);
    }),
  );
}

/** Records an error as a failed cell, so that the other cells still run. */
async function filled(kind: FaultKind, way: Way, attempt: () => Promise<Cell>): Promise<void> {
  const cell = await attempt().catch((error: Error): Cell => ({
    state: 'failed',
    why: error.message,
  }));
  table.get(kind)?.set(way, cell);
  process.stdout.write(
    `${kind.name} by ${way}: ${'why' in cell ? `${cell.state}: ${cell.why}` : cell.state}\n`,
  );
}
