import { mkdir, copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventsOf } from '../../src/record/journal/recorded-run.ts';
import { durable } from '../../src/assertions/durable.ts';
import { finalReads } from '../../src/assertions/evidence/final-read.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import { readHistory } from '../../src/record/history/read.ts';
import { openHistoryWriter } from '../../src/record/history/writer.ts';
import { readRun } from '../../src/record/journal/read.ts';
import { openBrowser, openReport } from '../fixtures/browser.ts';
import { onEngine } from '../fixtures/docker/docker.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';
import {
  drill,
  endingWithReasons,
  startRun,
  withoutOthers,
  type Ended,
  type Run,
} from '../fixtures/drill.ts';

describe('`drill run partition`', () => {
  let run: Run;
  let ended: Ended;
  let leftOver: string[];

  beforeAll(async () => {
    run = await startRun(['partition', '--seed', '7']);
    ended = await run.ended;
    leftOver = await onEngine(run.name);
  });
  afterAll(() => run[Symbol.asyncDispose]());

  test('passes every check and exits 0, unless the machine stalls', () => {
    const { exitCode, stdout, stderr } = ended;
    expect(passedUnlessStalled(run.json()), endingWithReasons(stdout)).toBe(true);
    expect(withoutOthers(stderr)).toBe('');
    const { outcome, verdicts } = run.json();
    expect(exitCode).toBe(outcome === 'held' ? 0 : 2);
    const held = verdicts.filter(({ status }) => status === 'held' || status === 'inconclusive');
    expect(held.map(({ assertion }) => assertion)).toEqual(
      expect.arrayContaining([
        'elects',
        'isolated-refuses',
        'serializable-answers',
        'recovers-within',
        'durable',
        'converges',
        'one-leader-per-term',
        'exercised',
      ]),
    );
    const others = verdicts.filter((verdict) => !held.includes(verdict));
    expect(others.every(({ status }) => status === 'not-exercised')).toBe(true);
  });

  test('records every event of the run in order', async () => {
    const recorded = await readRun(run.folder);
    const { events } = recorded;
    expect(events[0]).toMatchObject({ type: 'run.started', run: run.name, drill: 'partition' });
    const { outcome, exitCode } = run.json();
    expect(events.at(-1)).toMatchObject({ type: 'run.ended', outcome, exitCode });
    const stages = events.filter(({ type }) => /^(step|fault|load)\./.test(type));
    const step = ['step.started', 'step.ended'];
    const faulty = 'injecting injected proved healing healed'
      .split(' ')
      .map((each) => `fault.${each}`);
    expect(stages.map(({ type }) => type)).toEqual([
      ...step, // start the cluster
      'load.started',
      ...step, // wait for the steady state
      'step.started',
      ...faulty,
      'step.ended',
      ...step, // recover
      'step.started',
      'load.ended',
      'step.ended',
    ]);
    expect(eventsOf(recorded, 'elected').length).toBeGreaterThanOrEqual(2);
    const warnings = eventsOf(recorded, 'warning').map(({ message }) => message);
    // Normal on a slow machine: a longer wait for the steady state, warnings from etcd, uneven syncs.
    const usual = /is not steady yet|logged \d+ more warning|the disk of m\d is slow/;
    expect(warnings.filter((each) => !usual.test(each))).toEqual([]);
    for (const { name } of run.json().members)
      expect(eventsOf(recorded, 'metrics').filter(({ member }) => member === name).length).toBeGreaterThan(10); // oxfmt-ignore
  });

  test('keeps the partition for 10 s, and verifies it on both sides and in both directions', async () => {
    const recorded = await readRun(run.folder);
    const [injected] = eventsOf(recorded, 'fault.injected');
    const [proved] = eventsOf(recorded, 'fault.proved');
    const [healing] = eventsOf(recorded, 'fault.healing');
    expect((healing?.t ?? 0) - (injected?.t ?? 0)).toBeGreaterThanOrEqual(10_000);
    const [injecting] = eventsOf(recorded, 'fault.injecting');
    expect(injecting?.cut?.links).toHaveLength(4);
    expect(proved?.evidence).toHaveLength(4);
    for (const line of proved?.evidence ?? []) {
      expect(line).toMatch(
        /^(m\d) → (m\d): [1-9]\d* packets dropped at \2, connection to \2:2380 fails \(before: succeeded\)$/,
      );
    }
  });

  test('leaves no containers, networks or volumes', () => {
    expect(leftOver).toEqual([]);
  });

  test('writes a report that a browser shows without errors or requests', async () => {
    const browser = await openBrowser();
    try {
      await using opened = await openReport(browser, run.read('report.html'));
      const { page, complaints, requests } = opened;
      expect(await page.locator('h1').innerText()).not.toBe('');
      expect(await page.locator('body').innerText()).toContain(run.json().command);
      expect(await page.locator('.chart').count()).toBeGreaterThan(3);
      expect({ complaints, requests }).toEqual({ complaints: [], requests: [] });
    } finally {
      await browser.close();
    }
  }, 60_000);

  test('`drill report` writes identical files again', async () => {
    const files = ['report.html', 'run.json', 'junit.xml'] as const;
    const before = files.map((file) => run.read(file));
    expect(before.every((text) => text.length > 0)).toBe(true);
    const { exitCode } = await drill(['report', run.folder]);
    expect(exitCode).toBe(ended.exitCode);
    expect(files.map((file) => run.read(file) === before[files.indexOf(file)])).toEqual([
      true,
      true,
      true,
    ]);
  });

  test('the report has the command to reproduce the run', () => {
    const { command, seed } = run.json();
    expect(seed).toBe(7);
    expect(command).toMatch(/ run partition --members 3 --etcd \S+ --seed 7$/);
    expect(run.read('report.html')).toContain(command);
  });

  test('fails the durability check if an acknowledged write is removed from its history', async () => {
    const altered = join(run.folder, 'altered');
    await mkdir(altered);
    await copyFile(join(run.folder, 'journal.jsonl'), join(altered, 'journal.jsonl'));
    const lost = await loseOneWrite(join(run.folder, 'history.bin'), join(altered, 'history.bin'));
    const verdict = durable().judge(await readRun(altered));
    // The value that it replaced is gone, too, and may count as a second loss.
    expect(verdict).toMatchObject({
      status: 'violated',
      counts: { lost: expect.toBeOneOf([1, 2]) },
    });
    expect(JSON.stringify(verdict)).toContain(`watchers saw no event at revision ${lost}"`);
  });
});

/**
 * Copies a history as if one acknowledged put had been lost: no watch and no read has it. Returns
 * its revision.
 */
async function loseOneWrite(from: string, to: string): Promise<number> {
  const history = readHistory(from);
  const operations = [...history.operations()];
  const { value, revision } = lastingPut(operations);
  const writer = openHistoryWriter(to);
  for (const operation of operations) writer.operation(withoutValue(operation, value));
  for (const record of history.watchRecords()) {
    const events = record.events.filter((event) => eventRevision(event) !== revision);
    if (events.length > 0 || record.events.length === 0) writer.watch({ ...record, events });
  }
  await writer.close();
  return revision;
}

type WatchEvent = Parameters<ReturnType<typeof openHistoryWriter>['watch']>[0]['events'][number];
const eventRevision = (event: WatchEvent): number =>
  event.type === 'put' ? event.kv.modRevision : event.modRevision;

/** One that the final read has. The loss of one that was overwritten looks like an event that the watches dropped. */
function lastingPut(operations: readonly Operation[]) {
  const [final] = finalReads(operations);
  const found = operations.find(
    ({ request, outcome }) =>
      request.kind === 'put' &&
      outcome.status === 'ok' &&
      final?.values.get(request.key)?.modRevision === outcome.result.revision,
  );
  if (found?.request.kind !== 'put' || found.outcome.status !== 'ok')
    throw new Error('the run acknowledged no put');
  return { ...found.request, revision: found.outcome.result.revision };
}

/** Removes the value from a read. */
function withoutValue(operation: Operation, value: string): Operation {
  const { outcome } = operation;
  if (outcome.status !== 'ok' || outcome.result.kind !== 'range') return operation;
  const kvs = outcome.result.kvs.filter((kv) => kv.value !== value);
  const missing = outcome.result.kvs.length - kvs.length;
  const result = { ...outcome.result, kvs, count: outcome.result.count - missing };
  return { ...operation, outcome: { status: 'ok', result } };
}
