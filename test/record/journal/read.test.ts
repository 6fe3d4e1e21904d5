import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { upAt } from '../../../src/facts/cluster.ts';
import { openHistoryWriter } from '../../../src/record/history/writer.ts';
import { readJournal, readRun } from '../../../src/record/journal/read.ts';
import { eventsOf } from '../../../src/record/journal/recorded-run.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-journal-'));
  path = join(folder, 'journal.jsonl');
});
afterEach(() => rmSync(folder, { recursive: true }));

const run = partitionRun({ operationsPerSecond: 50 });
const lines = run.events.map((event) => JSON.stringify(event));

describe('readJournal', () => {
  test('ignores an incomplete last line, with a warning', async () => {
    writeFileSync(path, `${lines.slice(0, 3).join('\n')}\n${lines[3]?.slice(0, 17)}`);
    const events = await readJournal(path);
    expect(events.slice(0, 3)).toEqual(run.events.slice(0, 3));
    expect(events.slice(3)).toEqual([
      {
        type: 'warning',
        t: run.events[2]?.t,
        message:
          "The journal's last line was cut off after 17 bytes and was ignored: the run died while writing it.",
      },
    ]);
  });

  test('accepts a complete last line without a line break', async () => {
    writeFileSync(path, lines.slice(0, 3).join('\n'));
    expect(await readJournal(path)).toEqual(run.events.slice(0, 3));
  });

  test('rejects a damaged line anywhere else', async () => {
    writeFileSync(path, `${lines[0]}\n{"type":"warn\n${lines[1]}\n`);
    await expect(readJournal(path)).rejects.toThrow(
      /^Line 2 of the journal .* is not an event of schema 1: it is not JSON\. The file was changed or damaged after the run\.$/,
    );
  });

  test('reads what an editor on Windows saved', async () => {
    writeFileSync(path, `\uFEFF${lines.slice(0, 3).join('\r\n')}\r\n\r\n`);
    expect(await readJournal(path)).toEqual(run.events.slice(0, 3));
  });

  test('rejects an unknown event', async () => {
    writeFileSync(path, `${lines[0]}\n{"type":"party","t":1}\n`);
    await expect(readJournal(path)).rejects.toThrow(`Line 2 of the journal ${path}`);
  });

  test('rejects another schema before reading further events', async () => {
    const other = JSON.stringify({ ...run.events[0], schema: 2, extra: true });
    writeFileSync(path, `${other}\n{"type":"party","t":1}\n`);
    await expect(readJournal(path)).rejects.toThrow(
      `The journal ${path} has schema 2; this drill reads schema 1. Read it with the version of drill that wrote it (\`versions.drill\` in its first line).`,
    );
  });

  test.each([
    ['empty', ''],
    ['not a journal', 'hello\n'],
    ['missing its first event', `${lines[1]}\n`],
  ])('rejects a file that is %s', async (_, text) => {
    writeFileSync(path, text);
    await expect(readJournal(path)).rejects.toThrow(
      `The journal ${path} does not begin with \`run.started\`: it is not a drill journal, or the run died before its first event.`,
    );
  });

  test('says which path to pass if there is no journal', async () => {
    await expect(readJournal(path)).rejects.toThrow(
      `Could not read the journal ${path}: ENOENT: no such file or directory, open '${path}'. Pass the folder of a run, as printed at its end.`,
    );
  });
});

describe('readRun', () => {
  test('reads the journal and history of a run folder', async () => {
    writeFileSync(path, `${lines.join('\n')}\n`);
    const writer = openHistoryWriter(join(folder, 'history.bin'));
    for (const operation of run.history.operations()) writer.operation(operation);
    await writer.close();
    const read = await readRun(folder);
    expect(read.events).toEqual(run.events);
    expect([...read.history.operations()]).toEqual([...run.history.operations()]);
  });

  test('refuses the history of another run', async () => {
    await openHistoryWriter(join(folder, 'history.bin')).close();
    const ended = { type: 'run.ended', t: 1, outcome: 'held', exitCode: 0, reasons: [] };
    const readWith = (operations: number) => {
      writeFileSync(path, `${lines[0]}\n${JSON.stringify({ ...ended, operations })}\n`);
      return readRun(folder);
    };
    expect((await readWith(0)).events).toHaveLength(2);
    await expect(readWith(7)).rejects.toThrow('it has 0 operations, and the journal says 7');
  });

  test('sorts events by time, even if they were written late', async () => {
    const before = { type: 'member.state', t: 1, member: 'm1', state: 'running' };
    const other = { type: 'member.state', t: 900, member: 'm2', state: 'killed' };
    // Written late, because the log was read first, and m2 was killed meanwhile.
    const late = { type: 'member.state', t: 200, member: 'm1', state: 'exited', detail: 'panic' };
    const written = [run.events[0], before, other, late].map((event) => JSON.stringify(event));
    writeFileSync(path, `${written.join('\n')}\n`);
    const read = await readRun(folder);
    expect(eventsOf(read, 'member.state').map(({ t }) => t)).toEqual([1, 200, 900]);
    expect(upAt(read, 500)).toEqual(new Set());
  });

  test('reads a run that died before its load, with a warning about the missing history', async () => {
    writeFileSync(path, `${lines.slice(0, 2).join('\n')}\n`);
    writeFileSync(join(folder, 'history.bin'), '');
    const { events, history } = await readRun(folder);
    expect(history).toMatchObject({ operationCount: 0, cut: 'history.bin is missing or empty.' });
    expect(events.at(-1)).toMatchObject({
      type: 'warning',
      message: 'history.bin is missing or empty.',
    });
  });
});
