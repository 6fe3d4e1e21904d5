import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readJournal } from '../../../src/record/journal/read.ts';
import { openJournal } from '../../../src/record/journal/write.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-journal-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

describe('openJournal', () => {
  test('writes a line per event soon, and reads events as they were written', async () => {
    const path = join(folder, 'journal.jsonl');
    const [started, ...events] = partitionRun().events;
    const journal = openJournal(path);
    if (started) journal.write(started);
    await expect
      .poll(() => readFileSync(path, 'utf8'), { timeout: 20_000 })
      .toBe(`${JSON.stringify(started)}\n`);
    for (const event of events) journal.write(event);
    await journal.close();
    expect(await readJournal(path)).toEqual([started, ...events]);
  });

  test('leaves a readable journal after a SIGKILL', async () => {
    const path = join(folder, 'journal.jsonl');
    const program = `
      import { statSync } from 'node:fs';
      import { setImmediate } from 'node:timers/promises';
      import { openJournal } from './src/record/journal/write.ts';
      import { partitionRun } from './test/fixtures/recorded-run.ts';
      const journal = openJournal(${JSON.stringify(path)}, console.error);
      const [started] = partitionRun().events;
      journal.write(started);
      for (let t = 1; ; t += 1) {
        journal.write({ type: 'warning', t, message: 'x'.repeat(500) });
        await setImmediate();
        if (statSync(${JSON.stringify(path)}).size > 5000) process.stdout.write('writing');
      }`;
    const writer = spawn(process.execPath, ['--input-type=module', '--eval', program]);
    await once(writer.stdout, 'data');
    writer.kill('SIGKILL');
    await once(writer, 'exit');
    const events = await readJournal(path);
    expect(events[0]?.type).toBe('run.started');
    expect(events.length).toBeGreaterThan(1);
  });

  test('rejects an existing journal', async () => {
    const path = join(folder, 'journal.jsonl');
    await openJournal(path).close();
    expect(() => openJournal(path)).toThrow(
      `Could not create the journal ${path}: EEXIST: file already exists, open '${path}'. Choose a folder that is new and writable with \`--output\`.`,
    );
  });

  test('reports an event that cannot be written once, and keeps the previous lines readable', async () => {
    const path = join(folder, 'journal.jsonl');
    const program = `
      import { openJournal } from './src/record/journal/write.ts';
      import { partitionRun } from './test/fixtures/recorded-run.ts';
      process.on('SIGXFSZ', () => {});
      const say = ({ name, message }) => console.log(name + ': ' + message);
      const journal = openJournal(${JSON.stringify(path)}, say);
      journal.write(partitionRun().events[0]);
      for (let t = 1; t < 10; t += 1) journal.write({ type: 'warning', t, message: 'x'.repeat(5000) });
      await journal.close();`;
    // A file size limit fails in the middle of a line, like a full disk.
    const node = `"${process.execPath}" --input-type=module --eval "$0"`;
    const told = execFileSync('sh', ['-c', `ulimit -f 16; exec ${node}`, program], {
      encoding: 'utf8',
      env: { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' }, // the cache would exceed the limit too
    });
    expect(told).toBe(
      `DrillError: Could not write \`warning\` to the journal ${path}: EFBIG: file too large, write. Free space there or choose another folder with \`--output\`.\n`,
    );
    const events = await readJournal(path);
    expect(events.map(({ t }) => t)).toEqual([...events.keys()]);
    expect(events.length).toBeGreaterThan(1);
  });
});
