import { accessSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { codeOf, explained } from '../lib/errors.ts';
import { readHistory } from '../record/history/read.ts';
import { command } from './command.ts';
import { historyLines } from './history/lines.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    run: flag.argument('DIR', 'Folder of the run', { required: true }),
  },
  examples: {
    'history reports/RUN | jq \'select(.outcome == "unknown")\'':
      'Show the operations whose outcome is unknown',
    'history reports/RUN | jq \'select(.type == "operation" and .endMs - .startMs > 1000)\'':
      'Show the operations that took longer than a second',
  },
  notes: ['It prints one JSON object per line; docs/reference/formats.md describes the fields.'],
  run: async ({ run }) => {
    const history = readHistory(historyFile(run));
    if (history.cut !== undefined) process.stderr.write(`drill: ${history.cut}\n`);
    try {
      await pipeline(Readable.from(chunks(historyLines(history))), process.stdout, { end: false });
    } catch (error) {
      // The reader has seen enough: `| head`.
      if (codeOf(error) !== 'EPIPE') throw error;
    }
  },
});

const historyFile = (path: string): string =>
  explained(
    () => {
      const file = statSync(path).isDirectory() ? join(path, 'history.bin') : path;
      accessSync(file);
      return file;
    },
    (reason) =>
      `Cannot read ${path}: ${reason}. Name the folder of a run, for example \`drill history reports/RUN\`.`,
  );

/** Lines in chunks of 64 KiB, because a write for each takes most of the time. */
function* chunks(lines: Iterable<object>): Generator<string> {
  let text = '';
  for (const line of lines) {
    text += `${JSON.stringify(line)}\n`;
    if (text.length < 1 << 16) continue;
    yield text;
    text = '';
  }
  yield text;
}
