import type { Engine } from '../docker/engine.ts';
import type { ReporterContext } from '../report/formats/reporter.ts';
import type { DrillRun } from '../run/drill-run.ts';
import type { SettledCell, SettledRun } from '../run/settled-run.ts';
import type { PlannedRun } from './planned-runs.ts';

/** What to run, and how to reach the command that performs a single run. */
export interface MatrixRequest {
  readonly options: MatrixOptions;
  readonly settled: SettledRun;
  readonly compared: Compared | undefined;
  readonly launcher: Launcher;
  readonly context: ReporterContext;
}

export interface Compared {
  readonly baseline: string;
  readonly candidate: string;
}

/** Named like the flags of `drill run` that set them. */
export interface MatrixOptions {
  readonly repeat?: number;
  readonly shard?: string;
  readonly resume?: string;
  readonly seed?: number;
  readonly accepted?: string;
  readonly alerts?: string;
  readonly 'retry-inconclusive'?: number;
  readonly bail: boolean;
  readonly engine: readonly string[];
  readonly workers?: number;
  readonly subnet?: string;
}

/** All that depends on the command line of a single run. */
export interface Launcher {
  /** The words after `drill run`. */
  wordsOf(run: PlannedRun, folder: string): string[];
  /** A flag that changes what is tested, and that a recorded command has with another value. */
  changedFlag(command: string): string | undefined;
  /** Gets the images of the cells on the engine of `env`. Without `onMissing`, a missing image is an error. */
  prepare(
    env: NodeJS.ProcessEnv,
    cells: readonly SettledCell[],
    onMissing?: (index: number, error: unknown) => void,
  ): Promise<{ readonly engine: Engine; readonly images: readonly Pick<DrillRun, 'images'>[] }>;
  /** Writes the reports of a run that cannot start. Of several with the same error, one `isAnnotated` in CI. */
  recordFailure(
    run: PlannedRun,
    folder: string,
    error: unknown,
    isAnnotated?: boolean,
  ): Promise<void>;
}
