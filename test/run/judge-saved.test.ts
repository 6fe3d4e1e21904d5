import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { judgeSaved } from '../../src/run/judge-saved.ts';
import {
  elected,
  faultEvents,
  leaderSeen,
  membersDown,
  memberState,
  runOf,
  stillRunning,
} from '../fixtures/run-builder.ts';

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'drill-saved-'));
});
afterAll(() => rmSync(root, { recursive: true }));

let saved = 0;
function save(...events: JournalEvent[]): string {
  return saveAll([...runOf({ events: [] }).events, ...events]);
}
function saveAll(events: readonly JournalEvent[]): string {
  const folder = join(root, String(++saved));
  mkdirSync(folder);
  writeFileSync(
    join(folder, 'journal.jsonl'),
    events.map((event) => `${JSON.stringify(event)}\n`).join(''),
  );
  return folder;
}

const ended = (
  outcome: 'held' | 'violated' | 'inconclusive' | 'interrupted' | 'unhealed',
  exitCode: number,
  reasons: string[] = [],
): JournalEvent => ({ type: 'run.ended', t: 50_000, outcome, exitCode, reasons });

test('keeps the outcome of a run whose fault could not be reverted', async () => {
  const { outcome } = await judgeSaved(save(ended('unhealed', 4, ['could not heal "x"'])));
  expect(outcome).toMatchObject({ outcome: 'unhealed', exitCode: 4 });
  expect(outcome.reasons).toContain('could not heal "x"');
});

test('keeps the outcome of an interrupted run and of an unmet expectation', async () => {
  expect((await judgeSaved(save(ended('interrupted', 130)))).outcome.exitCode).toBe(130);
  const unmet = ended('violated', 1, ['Timed out after 5 s waiting for a leader other than m1']);
  expect((await judgeSaved(save(unmet))).outcome.exitCode).toBe(1);
}, 30_000); // starts two threads that load the checker

test('checks a violation again if it came only from old verdicts', async () => {
  const { outcome } = await judgeSaved(save(ended('violated', 1)));
  expect(outcome.exitCode).not.toBe(1);
});

test('does not take the timeout of a run for the failure that a check found then', async () => {
  const late: JournalEvent = {
    type: 'run.ended',
    t: 50_000,
    outcome: 'violated',
    exitCode: 1,
    reasons: ['Not finished within 5 m'],
    apartFromChecks: 'inconclusive',
  };
  expect((await judgeSaved(save(late))).outcome).toMatchObject({
    outcome: 'inconclusive',
    exitCode: 2,
    reasons: ['Not finished within 5 m'],
  });
});

test('does not blame etcd for a mistake in the scenario, after which nothing was checked', async () => {
  const killed = ['m1', 'm2'].map((member) => memberState(member, 'killed', 9000));
  const assertions = [{ name: 'keeps-quorum', options: {} }];
  const run = runOf({ events: [...killed, stillRunning(20_000)] }).events.map((event) =>
    event.type === 'run.started' ? { ...event, assertions } : event,
  );
  const reason = 'kill.ts:12: “Kill m1 and m2” was still active when the scenario ended.';
  const wrong = { outcome: 'error' as const, exitCode: 3, reasons: [reason] };
  const judged = await judgeSaved(saveAll([...run, { type: 'run.ended', t: 21_000, ...wrong }]));
  expect(judged).toEqual({ verdicts: [], outcome: wrong });
});

test('never passes a run that died', async () => {
  const { outcome } = await judgeSaved(save());
  expect(outcome.exitCode).toBe(2);
  expect(outcome.reasons).toContain(
    'The journal lacks its end: drill was killed, or the file is incomplete',
  );
});

test('watches the leader only until the first verdict', async () => {
  const events = [
    elected('m1', 2, 0),
    leaderSeen('m1', 2, 100),
    ...faultEvents({ cut: membersDown(['m1', 'm2']) }),
    leaderSeen(null, 2, 11_000),
  ];
  const elects = [{ name: 'elects', options: {} }];
  const run = runOf({ events }).events.map((event) =>
    event.type === 'run.started' ? { ...event, assertions: elects } : event,
  );
  const told = { title: '', summary: '', counts: {}, measurements: [] };
  const verdict = { assertion: 'elects', status: 'inconclusive', ...told } as const;
  const { verdicts } = await judgeSaved(
    saveAll([
      ...run,
      { type: 'verdict', t: 21_000, verdict },
      { type: 'warning', t: 60_000, message: 'Before the first fault, the disk of m2 is slow.' },
      ended('inconclusive', 2),
    ]),
  );
  expect(verdicts.map(({ status }) => status)).toEqual(['inconclusive']);
});

test("does not take drill's check for one of the scenario that has the same name", async () => {
  const own = { name: 'access', options: {} };
  const assertions = [own, { ...own, general: true } as const];
  const events = runOf({}).events.map((event) =>
    event.type === 'run.started' ? { ...event, assertions } : event,
  );
  const { verdicts } = await judgeSaved(saveAll([...events, ended('violated', 1)]));
  const found = verdicts.filter(({ assertion }) => assertion === 'access');
  expect(found.map(({ status }) => status).toSorted()).toEqual(['inconclusive', 'not-exercised']);
}, 30_000);

test('does not run a built-in check in place of a custom one', async () => {
  const assertions = [{ name: 'triggered', options: {}, custom: true } as const];
  const events = runOf({}).events.map((event) =>
    event.type === 'run.started' ? { ...event, assertions } : event,
  );
  const { verdicts } = await judgeSaved(saveAll([...events, ended('violated', 1)]));
  expect(verdicts).toMatchObject([{ summary: expect.stringContaining('part of the scenario') }]);
}, 30_000);

test('is inconclusive if there is no history to check', async () => {
  const { verdicts } = await judgeSaved(save(ended('held', 0)));
  expect(verdicts.find(({ assertion }) => assertion === 'kv.linearizable')?.status).not.toBe(
    'held',
  );
});
