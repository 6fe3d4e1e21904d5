import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { durable } from '../../src/assertions/durable.ts';
import { membersAt, votersAt } from '../../src/facts/cluster.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import { readHistory } from '../../src/record/history/read.ts';
import { loadSpec } from '../../src/load/spec.ts';
import { startClients } from '../../src/run/clients.ts';
import { probePrefix, startProbe } from '../../src/run/create-stage.ts';
import { openRecorder } from '../../src/run/recorder.ts';
import { UndoStack } from '../../src/lib/undo-stack.ts';
import { type TestMembers, startMembers } from '../fixtures/docker/members.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { until } from '../fixtures/until.ts';

let started: TestMembers;
let folder: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'drill-clients-'));
  started = await startMembers({}, { name: 'clients' });
}, 120_000);
afterAll(async () => {
  await started?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
}, 60_000);

const kindOf = ({ member, request }: Operation): string => {
  const serializable = request.kind === 'range' && request.serializable === true;
  return `${member} ${request.kind}${serializable ? ' serializable' : ''}`;
};

describe('a probe', { timeout: 30_000 }, () => {
  test('sends puts, reads and serializable reads to each member, with separate client ids', async () => {
    const recorded: Operation[] = [];
    {
      await using _ = startProbe(
        started.cluster.members,
        () => performance.now(),
        (operation) => recorded.push(operation),
      );
      // Each request twice. On a busy machine some get no answer in time.
      const answered = (): string[] =>
        recorded.filter(({ outcome }) => outcome.status === 'ok').map(kindOf);
      const wanted = ['m1', 'm2', 'm3'].flatMap((name) => [
        `${name} put`,
        `${name} range`,
        `${name} range serializable`,
      ]);
      await expect
        .poll(
          () => wanted.filter((kind) => answered().filter((each) => each === kind).length < 2),
          {
            timeout: 20_000,
          },
        )
        .toEqual([]);
      expect(new Set(recorded.map(kindOf)).size).toBe(wanted.length);
    }
    const count = recorded.length;
    for (const { member, request } of recorded)
      expect('key' in request && request.key).toBe(`${probePrefix}${member}`);
    expect(new Set(recorded.map(({ client }) => client)).size).toBe(count);
    const values = recorded.flatMap(({ request }) =>
      request.kind === 'put' ? [request.value] : [],
    );
    expect(new Set(values).size).toBe(values.length);
    await new Promise((resolve) => setTimeout(resolve, 700));
    expect(recorded).toHaveLength(count); // no requests after disposal
  });
});

test('clients, watches and the final read follow members that join and leave', async () => {
  const { cluster } = started;
  const { history, nowMs, ...recorder } = openRecorder(
    folder,
    () => undefined,
    (error) => {
      throw error;
    },
  );
  const undo = new UndoStack();
  const members: string[] = [];
  const spied = {
    ...history,
    operation: (operation: Parameters<typeof history.operation>[0]) => {
      members.push(operation.member);
      history.operation(operation);
    },
  };
  const spec = loadSpec({ clients: 8, defrag: false });
  const clients = await startClients(
    cluster,
    spec,
    1,
    { ...recorder, history: spied, nowMs },
    undo,
  );
  const worksAt = async (name: string): Promise<void> => {
    const from = members.length;
    await until(`an operation at ${name}`, 30_000, () =>
      members.slice(from).includes(name) ? true : undefined,
    );
  };

  await clients.whileIdle(() => clients.whileIdle(async () => undefined));
  expect(recorder.events.filter((each) => 'name' in each && each.name === 'idle')).toHaveLength(1);

  const learner = await cluster.add({ learner: true });
  expect(cluster.voters()).toHaveLength(3);
  expect(cluster.present()).toHaveLength(4);
  const { caughtUpMs } = await cluster.promote(learner);
  expect(caughtUpMs).toBeGreaterThan(0);
  await worksAt('m4');

  const leaver = cluster.member('m1');
  await cluster.remove(leaver);
  const from = members.length;
  for (const name of ['m2', 'm3', 'm4']) await worksAt(name);
  await clients.recordFinalState(cluster);
  // Operations that were in flight when it left may end afterwards.
  expect(members.slice(from).filter((name) => name === 'm1').length).toBeLessThan(8);
  expect(await undo.unwind(10_000)).toEqual([]);
  await history.close();

  const recorded = readHistory(join(folder, 'history.bin'));
  const events = [
    ...recorder.events,
    ...started.events.filter(({ type }) => type === 'membership'),
  ];
  const run = { ...runOf({ events }), history: recorded };
  expect(membersAt(run, Infinity)).toEqual(['m2', 'm3', 'm4']);
  expect(votersAt(run, Infinity)).toEqual(['m2', 'm3', 'm4']);
  expect(converges().judge(run)).toMatchObject({ status: 'held', counts: { members: 3 } });
  expect(durable().judge(run)).toMatchObject({ status: 'held' });
  // Attempts before etcd answered were streams too, so the number varies.
  const watched = [...recorded.watchRecords()].find(({ stream }) => stream.startsWith('m4#'));
  expect(watched).toMatchObject({ kind: 'created', request: { startRevision: 1 } });
  expect(recorder.events.filter(({ type }) => type === 'warning')).toEqual([]);
}, 90_000);
