import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { findResult } from '../../src/alerts/find-result.ts';
import { recordedTest } from '../../src/alerts/recorded-test.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import { asJson, type JournalEvent } from '../../src/record/journal/events.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = mkdtempSync(join(tmpdir(), 'drill-results-'));
afterAll(() => rmSync(folder, { recursive: true }));

const quiet = alertTests.find(({ id }) => id === 'quiet')!;
const rule = { name: 'Down', expr: 'up == 0', forMs: 300_000 };

const told: JournalEvent = {
  type: 'observation',
  t: 1000,
  name: 'alert-rule',
  data: { rule: 'etcd#0', ...rule },
};
const clear: JournalEvent = { type: 'step.started', t: 9000, id: 'clear', step: 'Wait' };
const end = (outcome: 'done' | 'failed'): JournalEvent => ({
  type: 'step.ended',
  t: 9900,
  step: 'Wait',
  outcome,
});

const value: JournalEvent = {
  type: 'observation',
  t: 9950,
  name: 'alert-values',
  data: { expr: 'up', points: [[5000, 1, 1]] },
};

const outages: JournalEvent = {
  ...value,
  name: 'alert-outages',
  data: { expr: rule.expr, silent: ['none'] },
};

const save = (name: string, ...events: JournalEvent[]): string =>
  saveIn(join(folder, 'quiet', name), events);

function saveIn(run: string, events: JournalEvent[]): string {
  mkdirSync(run, { recursive: true });
  const lines = runOf({ events }).events.map((event) => JSON.stringify(event));
  writeFileSync(join(run, 'journal.jsonl'), `${lines.join('\n')}\n`);
  writeFileSync(join(run, 'run.json'), '{}');
  return run;
}

test('an interrupted test is repeated, and so is one of a rule that has changed', async () => {
  const complete = save('1', told, clear, end('done'), value);
  save('2', told, clear, end('failed'), value);
  expect((await findResult(folder, quiet, [rule]))?.run).toBe(complete);
  expect(await findResult(folder, quiet, [{ ...rule, expr: 'up < 1' }])).toBeUndefined();
  const annotated = { ...rule, annotations: '{"summary":"old"}' };
  const data = { rule: 'etcd#0', ...annotated };
  rmSync(join(folder, 'quiet'), { recursive: true });
  save('3', { ...told, data }, clear, end('done'), value);
  expect(await findResult(folder, quiet, [annotated])).toBeDefined();
  expect(await findResult(folder, quiet, [{ ...rule, annotations: '{}' }])).toBeUndefined();
});

test('a test with another version of etcd is repeated', async () => {
  save('4', told, clear, end('done'), value);
  expect(await findResult(folder, quiet, [rule], '3.7.3')).toBeDefined();
  expect(await findResult(folder, quiet, [rule], 'v3.7.3')).toBeDefined();
  // It was recorded with `go:3.7.3`.
  for (const other of ['3.5.36', 'v3.5.36', 'dir:./bin', 'registry:etcd:mine', 'deb:trixie'])
    expect(await findResult(folder, quiet, [rule], other)).toBeUndefined();
});

test('a test with the binaries of another folder is repeated', async () => {
  const run = save('5', told, clear, end('done'), value);
  const journal = join(run, 'journal.jsonl');
  writeFileSync(journal, readFileSync(journal, 'utf8').replace('go:3.7.3', `dir:${resolve('a')}`));
  expect((await findResult(folder, quiet, [rule], 'dir:./a'))?.run).toBe(run);
  expect(await findResult(folder, quiet, [rule], 'dir:b')).toBeUndefined();
});

test('a test is repeated if the binaries were replaced since', async () => {
  const run = save('5b', told, clear, end('done'), value);
  const journal = join(run, 'journal.jsonl');
  const text = readFileSync(journal, 'utf8').replace('go:3.7.3', `dir:${folder}`);
  writeFileSync(join(folder, 'etcd'), 'a build');
  const foundAfter = (ms: number) => {
    const startedAt = `"startedAt":"${new Date(Date.now() + ms).toISOString()}"`;
    writeFileSync(journal, text.replace(/"startedAt":".*?"/, startedAt));
    return findResult(folder, quiet, [rule], `dir:${folder}`);
  };
  expect(await foundAfter(60_000)).toBeDefined();
  expect(await foundAfter(-60_000)).toBeUndefined();
});

const toldOf = (data: object): JournalEvent => ({ ...told, data: { rule: 'etcd#0', ...data } });

// With `--only`, a run evaluates all rules, but its fault lasts only as long as the chosen ones need.
test('a test whose fault was too short for a rule is repeated', async () => {
  const memberDown = alertTests[0]!;
  const events = [told, clear, end('done'), value];
  const run = saveIn(join(folder, memberDown.id, '1'), [...events, outages]);
  const journal = join(run, 'journal.jsonl');
  const text = readFileSync(journal, 'utf8');
  const foundWith = (hold: number) => {
    writeFileSync(journal, text.replace(/"parameters":\{.*?\}/, `"parameters":{"hold":${hold}}`));
    return findResult(folder, memberDown, [rule]);
  };
  expect(await foundWith(360_000)).toBeDefined();
  expect(await foundWith(120_000)).toBeUndefined();
});

test.for([
  ['member-down', 'up == 0', 'alert-outages', { silent: ['none'] }, { silentOutages: ['none'] }],
  [
    'space-full',
    'etcd_mvcc_db_total_size_in_bytes > 1e8',
    'alert-fillings',
    { firing: ['full'] },
    { fillings: ['full'] },
  ],
  [
    'certificates',
    'cert_expiry < time()',
    'alert-expiries',
    { firing: [-60] },
    { expiries: [-60] },
  ],
] as const)(
  'the test %s of `%s` is repeated if its run lacks %s',
  ([id, expr, name, data, read]) => {
    const found = (testId: string, ...more: JournalEvent[]) => {
      const events = [toldOf({ ...rule, expr }), clear, end('done'), value, ...more];
      const one = alertTests.find((each) => each.id === testId)!;
      return recordedTest({ test: one, run: '1', journal: runOf({ events }) }, { ...rule, expr });
    };
    const answer: JournalEvent = {
      type: 'observation',
      t: 9950,
      name,
      data: asJson({ expr, ...data }),
    };
    expect(found(id, answer)).toMatchObject([read]);
    expect(found(id)).toEqual([]);
    expect(found('quiet')).toHaveLength(1);
  },
);

test('a test that ran with other parameters is repeated', async () => {
  const restart = alertTests.find(({ id }) => id === 'restart')!;
  const run = saveIn(join(folder, restart.id, '1'), [told, clear, end('done'), value]);
  const journal = join(run, 'journal.jsonl');
  const text = readFileSync(journal, 'utf8');
  const foundWith = (rest: number) => {
    writeFileSync(journal, text.replace(/"parameters":\{.*?\}/, `"parameters":{"rest":${rest}}`));
    return findResult(folder, restart, [rule]);
  };
  expect(await foundWith(60_000)).toBeDefined();
  expect(await foundWith(5000)).toBeUndefined();
});

test('a test is repeated if members had the labels of other rules', async () => {
  const [prod, own] = ['prod', 'test'].map((env) => ({ ...rule, expr: `up{env="${env}"} == 0` }));
  save('6', toldOf({ ...prod, rule: 'etcd#1' }), toldOf(own!), clear, end('done'), value);
  expect(await findResult(folder, quiet, [prod!])).toBeDefined();
  expect(await findResult(folder, quiet, [own!])).toBeUndefined();
});

test('a test is repeated if `keep_firing_for`, the interval, the limit or a label has changed', async () => {
  const own = { ...rule, name: 'Kept', keepsMs: 60_000, everyMs: 0, labels: '{}', limit: 0 };
  save('7', toldOf(own), clear, end('done'), value);
  expect(await findResult(folder, quiet, [own])).toBeDefined();
  for (const changed of [
    { keepsMs: 0 },
    { everyMs: 600_000 },
    { limit: 1 },
    { labels: '{"v":"{{ $value }}"}' },
  ])
    expect(await findResult(folder, quiet, [{ ...own, ...changed }])).toBeUndefined();
});

test('a test whose alert had not cleared is repeated if it may take longer now', async () => {
  const data = { rule: 'etcd#0', setup: 'hosts', series: '{}', state: 'firing' };
  const fired: JournalEvent = { type: 'observation', t: 5000, name: 'alert', data };
  const foundAfter = async (command: string, ...events: JournalEvent[]) => {
    using own = temporaryFolder();
    const run = saveIn(join(own.path, 'quiet', '1'), [told, ...events, clear, end('done'), value]);
    const journal = join(run, 'journal.jsonl');
    const text = readFileSync(journal, 'utf8');
    writeFileSync(journal, text.replace(/"command":".*?"/, `"command":"${command}"`));
    return await findResult(own.path, quiet, [rule], '', 1_200_000);
  };
  expect(await foundAfter('drill run')).toBeDefined();
  expect(await foundAfter('drill run', fired)).toBeUndefined();
  expect(await foundAfter('drill run --clear-within 10m', fired)).toBeUndefined();
  expect(await foundAfter('drill run --clear-within 20m', fired)).toBeDefined();
});

test('a rule about other metrics needs no results for lasting outages', () => {
  const other = { ...rule, expr: 'etcd_server_proposals_pending > 5' };
  const journal = runOf({ events: [toldOf(other), clear, end('done'), value] });
  expect(recordedTest({ test: alertTests[1]!, run: '1', journal }, other)).toHaveLength(1);
});
