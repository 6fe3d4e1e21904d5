import { statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { DrillError, explained } from '../../lib/errors.ts';
import { parseJson } from '../../lib/parse-json.ts';
import { readBytes, sizeLimits } from '../../lib/read-text.ts';
import { fileHeadBytes } from '../history/block.ts';
import type { History } from '../history/history.ts';
import { readHistory } from '../history/read.ts';
import { type JournalEvent, journalEvent, journalSchema } from './events.ts';
import { migrated } from './migrate.ts';
import { eventsOf, type RecordedRun, recordedRun } from './recorded-run.ts';

/**
 * Reads `journal.jsonl` and `history.bin` from the folder of a run. If drill was killed, the history may be missing
 * or incomplete. Then the rest is read, and a warning event is added.
 */
export async function readRun(directory: string): Promise<RecordedRun> {
  const events = await readJournal(join(directory, 'journal.jsonl'));
  const history = historyOf(directory);
  const { cut, operationCount } = history;
  if (cut !== undefined) return recordedRun([...events, warning(events, cut)], history);
  const run = recordedRun(events, history);
  const recorded = eventsOf(run, 'run.ended')[0]?.operations ?? operationCount;
  if (recorded === operationCount) return run;
  throw new DrillError(
    `history.bin in ${directory} belongs to another run: it has ${operationCount} operations, and the journal says ${recorded}. Copy the whole folder of the run again.`,
  );
}

/** The history in the folder of a run; empty if drill was killed before it wrote any of `history.bin`. */
export function historyOf(directory: string): History {
  const path = join(directory, 'history.bin');
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size >= fileHeadBytes) return readHistory(path);
  return { ...emptyHistory, cut: 'history.bin is missing or empty.' };
}

/**
 * Reads and validates a journal. Replaces an incomplete last line (drill was killed) by a warning event. Any other
 * invalid line is a `DrillError`.
 */
export async function readJournal(path: string): Promise<JournalEvent[]> {
  const text = await explained(
    // Not strict: a killed run can end within a character.
    async () => new TextDecoder().decode(readBytes(path, sizeLimits.recorded)),
    (reason) =>
      `Could not read the journal ${path}: ${reason}. Pass the folder of a run, as printed at its end.`,
  );
  const lines = text.split('\n');
  const last = lines.pop() ?? '';
  const cutOff = last !== '' && !isJson(last);
  if (last !== '' && !cutOff) lines.push(last);
  checkSchema(path, lines[0]);
  const events = migrated(
    lines.flatMap((line, index) => (line.trim() === '' ? [] : [parseLine(path, line, index + 1)])),
  );
  if (!cutOff) return events;
  const message = `The journal's last line was cut off after ${Buffer.byteLength(last)} bytes and was ignored: the run died while writing it.`;
  return [...events, warning(events, message)];
}

/** Checked first, because with another schema all other errors would be misleading. */
function checkSchema(path: string, firstLine: string | undefined): void {
  const header = z
    .object({ type: z.literal('run.started'), schema: z.number() })
    .safeParse(firstLine === undefined ? undefined : parseJson(firstLine));
  if (!header.success)
    throw new DrillError(
      `The journal ${path} does not begin with \`run.started\`: it is not a drill journal, or the run died before its first event.`,
    );
  if (header.data.schema !== journalSchema)
    throw new DrillError(
      `The journal ${path} has schema ${header.data.schema}; this drill reads schema ${journalSchema}. ` +
        'Read it with the version of drill that wrote it (`versions.drill` in its first line).',
    );
}

function parseLine(path: string, line: string, number: number): JournalEvent {
  const parsed = journalEvent.safeParse(parseJson(line));
  if (parsed.success) return parsed.data;
  const reason = isJson(line) ? z.prettifyError(parsed.error) : 'it is not JSON';
  throw new DrillError(
    `Line ${number} of the journal ${path} is not an event of schema ${journalSchema}: ` +
      `${reason}. The file was changed or damaged after the run.`,
  );
}

const isJson = (line: string): boolean => parseJson(line) !== undefined;

function warning(events: readonly JournalEvent[], message: string): JournalEvent {
  return { type: 'warning', t: events.at(-1)?.t ?? 0, message };
}

/** Of a run that recorded no operations. */
export const emptyHistory: History = {
  operationCount: 0,
  watchRecordCount: 0,
  operations: () => [],
  watchRecords: () => [],
};
