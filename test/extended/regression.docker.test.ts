import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { WatchEvent } from '../../src/record/history/operation.ts';
import { readHistory } from '../../src/record/history/read.ts';
import { startRun } from '../fixtures/drill.ts';

/**
 * The exit code and failed checks of a run, and the start revision and events of each watch in its
 * timeline.
 */
async function watchesOf(etcd: string) {
  await using run = await startRun(['regression/18089', '--etcd', etcd, '--set', 'rounds=2']);
  const { exitCode } = await run.ended;
  const records = [...readHistory(join(run.folder, 'history.bin')).watchRecords()];
  const watches = Map.groupBy(
    records.filter(({ stream }) => stream.startsWith('timeline-')),
    ({ stream }) => stream,
  );
  const triggers = run
    .events()
    .filter((event) => event.type === 'observation' && event.name === 'trigger');
  return {
    exitCode,
    violated: run
      .events()
      .flatMap((event) =>
        event.type === 'verdict' && event.verdict.status === 'violated'
          ? [event.verdict.assertion]
          : [],
      ),
    proved: triggers.map((event) => event.type === 'observation' && event.data['proved']),
    watches: [...watches.values()].map((own) => ({
      start: own.find(({ request }) => request !== undefined)?.request?.startRevision,
      events: own.flatMap(({ events }) => events).map(shown),
    })),
  };
}

function shown(event: WatchEvent): string {
  return event.type === 'put'
    ? `put ${event.kv.key}`
    : `delete ${event.key} at ${event.modRevision}`;
}

test('etcd 3.4.23 loses a delete event at the compacted revision, and the history shows it', async () => {
  const { proved, watches, exitCode, violated } = await watchesOf('deb:bookworm');
  expect(exitCode).toBe(1);
  // In some runs, the load also meets bug 15220 of this release.
  expect(violated.filter((check) => check !== 'watch.bookmarkable')).toEqual([
    'watch.reliable',
    'watch.resumable',
  ]);
  expect(proved).toEqual([true, true]);
  expect(watches.map(({ events }) => events)).toEqual([
    ['put drill/bug-18089/1/c'],
    ['put drill/bug-18089/2/c'],
  ]);
});

test('etcd 3.7.5 does not lose it', async () => {
  const { proved, watches, ...ended } = await watchesOf('go:3.7.5');
  expect(ended).toEqual({ exitCode: 0, violated: [] });
  expect(proved).toEqual([true, true]);
  expect(watches.map(({ events }) => events)).toEqual(
    watches.map(({ start }, index) => [
      `delete drill/bug-18089/${index + 1}/a at ${start}`,
      `put drill/bug-18089/${index + 1}/c`,
    ]),
  );
});

/** The exit code and the failed checks of a regression drill. */
async function resultOf(bug: string, etcd: string) {
  await using run = await startRun([`regression/${bug}`, '--etcd', etcd]);
  const { exitCode } = await run.ended;
  const failed = run.json().verdicts.filter(({ status }) => status === 'violated');
  return { exitCode, failed: failed.map(({ assertion }) => assertion) };
}

test.for([
  ['14571', 'go:3.5.5', 'converges'],
  ['17529', 'go:3.5.5', 'watch.reliable'],
  ['17780', 'deb:bookworm', 'converges'],
  ['19179', 'deb:trixie', 'watch.reliable'],
  ['20271', 'deb:trixie', 'converges'],
  ['22376', 'go:3.7.5', 'durable'],
] as const)('regression/%s fails on %s', async ([bug, etcd, check]) => {
  expect(await resultOf(bug, etcd)).toEqual({
    exitCode: 1,
    failed: expect.arrayContaining([check]),
  });
});

test.for([
  ['14571', 'go:3.7.5'],
  ['17529', 'go:3.7.5'],
  ['17780', 'go:3.7.5'],
  ['19179', 'go:3.7.5'],
  ['20271', 'go:3.7.5'],
  ['22376', 'deb:bookworm'],
] as const)('regression/%s passes on %s', async ([bug, etcd]) => {
  expect(await resultOf(bug, etcd)).toEqual({ exitCode: 0, failed: [] });
});
