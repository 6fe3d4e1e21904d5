import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runOf } from '../fixtures/run-builder.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-check-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const check = (...words: string[]) =>
  execa(resolve('drill'), ['check', ...words], { reject: false, env: { NO_COLOR: '1' } });

function historyFile(lines: readonly string[]): string {
  const path = join(folder, 'history.log');
  writeFileSync(path, lines.map((line) => `INFO  jepsen.util - ${line}\n`).join(''));
  return path;
}

test('exits with 0 for a linearizable history of another tool', async () => {
  const path = historyFile([
    '0\t:invoke\t:write\t1',
    '0\t:ok\t:write\t1',
    '1\t:invoke\t:read\tnil',
    '1\t:ok\t:read\t1',
  ]);
  const { exitCode, stdout } = await check('--format', 'jepsen-register', path);
  expect(stdout).toBe('2 operations: linearizable');
  expect(exitCode).toBe(0);
});

test('exits with 1 for a stale read, and prints the operations that prove it', async () => {
  const path = historyFile([
    '0\t:invoke\t:write\t1',
    '0\t:ok\t:write\t1',
    '0\t:invoke\t:write\t2',
    '0\t:ok\t:write\t2',
    '1\t:invoke\t:read\tnil',
    '1\t:ok\t:read\t1',
  ]);
  const { exitCode, stdout } = await check('--format', 'jepsen-register', path);
  expect(stdout).toBe(
    '3 operations: not linearizable\n' +
      '  client 0 wrote 1; then client 0 wrote 2; then client 1 read 1: no order of these operations is possible',
  );
  expect(exitCode).toBe(1);
});

test('finds a stale read in a file from Windows', async () => {
  const path = join(folder, 'windows.log');
  const lines = ['0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '1\t:invoke\t:read\tnil'];
  const text = [...lines, '1\t:ok\t:read\t2', '0\t:invoke\t:write\t3']
    .map((line) => `INFO  jepsen.util - ${line}`)
    .join('\r\n');
  for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`)]) {
    writeFileSync(path, bytes);
    const { exitCode, stdout } = await check('--format', 'jepsen-register', path);
    expect(stdout).toContain('3 operations: not linearizable');
    expect(exitCode).toBe(1);
  }
});

test('says that a control run failed as expected', async () => {
  const reasons = ['Timed out after 5 s waiting for a leader'];
  const ended = { type: 'run.ended', t: 9000, outcome: 'violated', exitCode: 1, reasons };
  const events = runOf({}).events.map((event) =>
    event.type === 'run.started' ? { ...event, control: 'the quorum never returns' } : event,
  );
  const lines = [...events, ended].map((event) => `${JSON.stringify(event)}\n`);
  writeFileSync(join(folder, 'journal.jsonl'), lines.join(''));
  const { exitCode, stdout } = await check(folder);
  expect(stdout).toMatch(/^Failed as expected$/m);
  expect(exitCode).toBe(1);
});

test('rejects a missing file', async () => {
  const { exitCode, stderr } = await check('--format', 'jepsen-kv', join(folder, 'none'));
  expect(stderr).toContain(`Cannot read ${join(folder, 'none')}: ENOENT`);
  expect(exitCode).toBe(3);
});
