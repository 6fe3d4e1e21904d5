import { statSync } from 'node:fs';
import { join } from 'node:path';
import { processExists } from '../lib/process-exists.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { silentMs } from '../report/matrix/results.ts';

/** Whether a drill on this machine is still recording the run. Process ids are reused, so its journal must be fresh, too. */
export function isStillRunning(run: RecordedRun, folder: string): boolean {
  const pid = eventsOf(run, 'run.started')[0]?.pid;
  if (pid === undefined || pid === process.pid || eventsOf(run, 'run.ended').length > 0)
    return false;
  return (
    processExists(pid) && Date.now() - statSync(join(folder, 'journal.jsonl')).mtimeMs < silentMs
  );
}
