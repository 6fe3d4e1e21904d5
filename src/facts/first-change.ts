import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { faultsOf } from './faults.ts';
import { stepsOf } from './steps.ts';
import { firstStopOf } from './stops.ts';

/** When the drill first injected a fault, took a member away or began a step with an effect. `Infinity`: never. */
export const firstChangeMs = (run: RecordedRun): number =>
  Math.min(
    faultsOf(run)[0]?.injectingMs ?? Infinity,
    firstStopOf(run)?.t ?? Infinity,
    stepsOf(run).find(({ effect }) => effect !== undefined)?.startMs ?? Infinity,
  );
