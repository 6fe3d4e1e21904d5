import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readHistory } from '../../src/record/history/read.ts';
import type { Member } from '../../src/cluster/member.ts';
import { createStage } from '../../src/run/create-stage.ts';
import { openRecorder, type Recorder } from '../../src/run/recorder.ts';
import { UndoStack } from '../../src/lib/undo-stack.ts';
import { scenario } from '../../src/run/scenario.ts';
import { type TestMembers, startMembers } from '../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member;
let folder: string;
let recorder: Recorder;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'drill-stage-'));
  recorder = openRecorder(
    folder,
    () => undefined,
    (error) => {
      throw error;
    },
  );
  started = await startMembers({ members: 1 }, { name: 'stage' });
  m1 = started.cluster.member('m1');
}, 120_000);
afterAll(async () => {
  await started?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
}, 60_000);

const counts = {
  operations: 9,
  ok: 8,
  failed: 1,
  neverSent: 0,
  unknown: 0,
  unknownWrites: 0,
  acknowledgedWrites: 4,
};

const image = { reference: 'sha256:1', version: '3.6.16', source: 'go:3.6.16' };

function stageWith(undo: UndoStack) {
  const cell = {
    drill: 'd',
    source: 'd',
    scenario: scenario({ summary: 's', assertions: [] }, () => Promise.resolve()),
    parameters: {},
    members: 1,
  };
  const signal = new AbortController().signal;
  const context = { cell, seed: 1, folder, cluster: started.cluster, recorder, undo, signal };
  return createStage(
    { ...context, images: [image], electionMs: 1000, operations: 0, onStep: () => undefined },
    {
      progress: () => counts,
      rejected: () => undefined,
      newest: () => ({ epoch: 1, revision: 9 }),
      recordFinalState: () => Promise.resolve(),
      whileIdle: (body) => body(),
      beginEpoch: () => Promise.reject(new Error('not asked for here')),
    },
  );
}

test('records the clients of a timeline, and closes them with the run', async () => {
  const undo = new UndoStack();
  const stage = stageWith(undo);
  expect(stage.load.counts()).toEqual(counts);

  const watch = stage.watch(m1, { key: 'a', prevKv: true });
  await watch.created();
  const { revision } = await stage.client(m1).must({ kind: 'put', key: 'a', value: '1' });
  await watch.reaches(revision, '5s');
  const kept = await stage.leases([m1], { count: 2, ttl: '60s' });
  const others = await stage.leases([m1], { count: 1, ttl: '60s' });
  // Scenarios run without a type check.
  stage.trigger(1 as never, 'it was seen');
  stage.trigger(Promise.resolve(false) as never, 'not awaited');
  await expect(watch.reaches(revision + 1000, '50ms')).rejects.toMatchObject({ code: 2 });

  expect(await undo.unwind(5000)).toEqual([]);
  const endedMs = stage.nowMs();
  await stage.client(m1).must({ kind: 'put', key: 'a', value: '2' });
  expect(kept.renewedSince(endedMs) + others.renewedSince(endedMs)).toBe(0);
  await recorder.history.close();

  const history = readHistory(join(folder, 'history.bin'));
  const records = [...history.watchRecords()];
  expect(records.map(({ kind }) => kind)).toEqual(['created', 'events']);
  expect(records[0]?.request).toEqual({ key: 'a', prevKv: true });
  const keys = [...history.operations()].flatMap(({ request }) =>
    request.kind === 'put' ? [request.key] : [],
  );
  expect(keys.toSorted()).toEqual([
    'a',
    'a',
    'drill/leases/1.0',
    'drill/leases/1.1',
    'drill/leases/2.0',
  ]);
  expect(recorder.events).toMatchObject([
    { type: 'observation', name: 'watch-stream', data: { isOpen: true } },
    { type: 'observation', name: 'trigger', data: { proved: true, evidence: 'it was seen' } },
    { type: 'observation', name: 'trigger', data: { proved: false, evidence: 'not awaited' } },
    { type: 'observation', name: 'watch-stream', data: { isOpen: false } },
  ]);
}, 60_000);

test('records a recovery and its phases as steps, even if they fail', async () => {
  const stage = stageWith(new UndoStack());
  const since = recorder.events.length;
  const recovery = stage.recovery('restore', 5, async (phase) => {
    expect(await phase('stop', () => Promise.resolve('stopped'))).toBe('stopped');
    await phase('start', () => Promise.reject(new Error('no disk')));
  });
  await expect(recovery).rejects.toThrow('no disk');
  const failed = { type: 'step.ended', outcome: 'failed', error: 'no disk' };
  expect(recorder.events.slice(since)).toMatchObject([
    { type: 'step.started', step: 'restore', role: { kind: 'recovery', sinceMs: 5 } },
    { type: 'step.started', step: 'stop', role: { kind: 'phase' } },
    { type: 'step.ended', step: 'stop', outcome: 'done' },
    { type: 'step.started', step: 'start', role: { kind: 'phase' } },
    { ...failed, step: 'start' },
    { ...failed, step: 'restore' },
  ]);
});

test('offers only the versions prepared for the run', () => {
  const stage = stageWith(new UndoStack());
  expect(stage.image('3.6.16')).toBe(image);
  expect(() => stage.image('3.7.5')).toThrow(
    "The run has no image for etcd 3.7.5, only for 3.6.16. Add the version to the drill's `images`.",
  );
});

test('starts nothing once the run ends', async () => {
  const undo = new UndoStack();
  const stage = stageWith(undo);
  await undo.unwind(1000);
  expect(() => stage.watch(m1, { key: 'a' })).toThrow(
    'The run is ending: did not start "close a watch at m1".',
  );
  await expect(stage.leases([m1], { count: 1, ttl: '3s' })).rejects.toThrow(
    'The run is ending: did not start "stop keeping leases alive".',
  );
});
