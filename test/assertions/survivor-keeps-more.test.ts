import { describe, expect, test } from 'vitest';
import { survivorKeepsMore } from '../../src/assertions/survivor-keeps-more.ts';
import type { EpochStart, RecordedEpochStart } from '../../src/record/history/epoch.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { apiServer, objectWrite } from '../fixtures/objects.ts';
import { keyValue, put, runOf } from '../fixtures/run-builder.ts';

/** Acknowledged writes of the revisions `from` to `to`, 10 ms apart. */
const writes = (from: number, to: number, atMs: number): Operation[] =>
  Array.from({ length: to + 1 - from }, (_, index) => {
    const revision = from + index;
    return put(`k/${revision}`, revision, { at: atMs + index * 10, client: revision + atMs });
  });

function start(kind: EpochStart['kind'], startedMs: number, restored: number): RecordedEpochStart {
  const state = Array.from({ length: restored - 1 }, (_, index) =>
    keyValue(`k/${index + 2}`, index + 2),
  );
  return { kind, startedMs, restoredRevision: restored, state: () => state };
}

/**
 * A cluster forced to continue from a revision of the first epoch, then a restore to a revision of
 * the second.
 */
const run = (forced: number, restored: number, events: JournalEvent[] = []) =>
  runOf({
    events,
    operations: [...writes(2, 9, 100), ...writes(forced + 1, 15, 1100)],
    epochStarts: [start('force-new-cluster', 1000, forced), start('restore', 2000, restored)],
  });
const { judge } = survivorKeepsMore();

describe('both recoveries from a lost quorum', () => {
  test('are compared', () => {
    expect(judge(run(8, 10))).toMatchObject({
      status: 'held',
      summary:
        'Lost with `--force-new-cluster`: 1 write (last 0 ms); with the backup: 5 writes (last 50 ms)',
      counts: { forced: 1, restored: 5 },
    });
  });

  test('fail if the surviving member has fewer writes than the backup', () => {
    expect(judge(run(3, 14))).toMatchObject({
      status: 'violated',
      counts: { forced: 6, restored: 1 },
    });
  });

  test('count the writes of Kubernetes, each for the recovery that undid it', () => {
    const times = [300, 400, 500, 600, 700, 800, 1500];
    const created = times.map((at) => objectWrite('create', `o${at}`, at, { revision: at }));
    expect(judge(run(8, 10, [apiServer('m1', {}, { writes: created })]))).toMatchObject({
      status: 'violated',
      counts: { forced: 7, restored: 6 },
    });
  });

  test('are inconclusive if no write was lost', () => {
    expect(judge(run(9, 15))).toMatchObject({
      status: 'inconclusive',
      summary:
        'Lost with `--force-new-cluster`: nothing; with the backup: nothing. The backup was already complete',
    });
  });

  test('are inconclusive if only one was done', () => {
    const only = runOf({
      operations: writes(2, 9, 100),
      epochStarts: [start('restore', 1000, 4)],
    });
    expect(judge(only)).toMatchObject({
      status: 'inconclusive',
      summary: 'No new cluster was forced, so there is nothing to compare',
    });
  });
});

test('cannot compare with a backup from before the forced cluster', () => {
  const verdict = judge(
    runOf({
      operations: [...writes(2, 9, 100), ...writes(10, 11, 1100)],
      epochStarts: [
        start('force-new-cluster', 1000, 9),
        { ...start('restore', 2000, 4), takenMs: 130 },
      ],
    }),
  );
  expect(verdict.status).toBe('inconclusive');
  expect(verdict.summary).toContain('Take a new one between the recoveries');
});
