import type { Day } from './day.ts';
import type { StageEnd } from './judge-stage.ts';
import type { Condition, Plan, PrometheusCondition, Stage } from './plan.ts';
import type { Blindness, Lag, Reading } from './reading.ts';
import type { Period } from '../lib/period.ts';

/** What the stages of a day need from the world. Spans end now. */
export interface StageContext {
  readonly plan: Pick<Plan, 'cluster' | 'hypothesis' | 'stopConditions' | 'stages'>;
  /** Changed while the day runs; the page shows it. */
  readonly day: Day;
  /** Aborted to stop the day; the reason is shown. */
  readonly stop: AbortController;
  readonly clock: {
    readonly nowMs: () => number;
    readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  };
  readonly read: (condition: Condition, span: Period) => Promise<Reading>;
  readonly wasBlind: (
    condition: PrometheusCondition,
    span: Period,
  ) => Promise<Blindness | undefined>;
  readonly lagOf: (condition: PrometheusCondition) => Promise<Lag>;
  /** When the cluster last acknowledged a write. */
  readonly lastWriteMs: () => number;
  /** As in `DayProbes`; absent without probes. */
  readonly awaitedProbe?: (sinceMs: number) => string | undefined;
  /** Runs a stage that is not a pause. */
  readonly perform: (stage: Stage) => Promise<StageEnd>;
  /** Resolves when somebody ends a pause. */
  readonly continued: () => Promise<void>;
  readonly print: (line: string) => void;
}
