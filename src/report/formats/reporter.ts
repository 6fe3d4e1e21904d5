import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { JournalEvent } from '../../record/journal/events.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';

/** Shows a run: live from its events, or at its end from its record. */
export interface Reporter {
  onEvent?(event: JournalEvent): void;
  /** Called once a second while the checks run, with the current one. */
  onProgress?(doing: string, elapsedMs: number): void;
  /** `directory` is the run's folder; a reporter that writes a file writes it there. */
  onEnd?(run: RecordedRun, directory: string): Promise<void> | void;
  /** Called after `onEnd` if the containers could not be removed, which changes the outcome of `run`. */
  onCorrected?(run: RecordedRun, directory: string): Promise<void> | void;
  /** Once, after the last run of the command. */
  onDone?(): void;
}

export interface ReporterContext {
  readonly screen: Screen;
  /** Called when a reporter fails, for commands that have no other result. */
  readonly onFailure?: () => void;
  /** Show everything on the screen (`--verbose`). */
  readonly verbose?: boolean;
  /** `NO_COLOR`, `FORCE_COLOR`, `GITHUB_ACTIONS` and `GITHUB_STEP_SUMMARY` are read. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Where a reporter writes; `process.stdout` is one. */
export interface Screen {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** Writes a whole file or none into the folder of a run. What renders it is loaded while the cluster starts. */
export function fileReporter(
  name: string,
  load: () => Promise<(run: RecordedRun) => string>,
): Reporter {
  let loading: ReturnType<typeof load> | undefined;
  const loaded = () => (loading ??= load());
  const write = async (run: RecordedRun, directory: string): Promise<void> => {
    const text = (await loaded())(run);
    await writeWhole(join(directory, name), text);
  };
  // `onEnd` fails with the same error.
  const onEvent = (): void => void loaded().catch(() => undefined);
  return { onEvent, onEnd: write, onCorrected: write };
}

/** Readers see the whole file or none, also if writing it fails. */
export async function writeWhole(path: string, text: string): Promise<void> {
  const unfinished = `${path}.tmp`;
  try {
    await writeFile(unfinished, text);
    await rename(unfinished, path);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
}
