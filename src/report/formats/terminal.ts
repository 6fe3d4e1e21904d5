import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fromHere } from '../../lib/from-here.ts';
import { observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { reportModel } from '../model.ts';
import type { Reporter, ReporterContext } from './reporter.ts';
import { closing } from './terminal/closing.ts';
import { eventLines, stepLines } from './terminal/event-lines.ts';
import { keptClusterLines } from './terminal/kept-cluster.ts';
import { layoutOf } from './terminal/layout.ts';
import { liveScreen } from './terminal/live.ts';
import { failureLines, resultLines } from './terminal/result.ts';

/**
 * What a person sees: each step with its time when it ends, then the result. `verbose` adds faults,
 * leaders, every check, and what clients saw. A pipe gets the same lines, uncoloured and unbroken.
 */
export function terminalReporter({ screen, environment, verbose }: ReporterContext): Reporter {
  const layout = layoutOf(screen, environment, verbose);
  const { print, status, progress } = liveScreen(screen, layout);
  let ended: RecordedRun | undefined;
  let open: { step: string; id?: string | undefined; t: number; skipped?: string }[] = [];
  return {
    onEvent(event) {
      if (event.type === 'run.started') open = [];
      if (event.type === 'step.started') open.push({ ...event });
      for (const { action, reason } of observed({ events: [event] }, 'skipped')) {
        const skipped = open.findLast(({ step }) => step === action);
        if (skipped) skipped.skipped = reason;
      }
      if (event.type === 'step.ended') {
        const index = open.findLastIndex(({ step, id }) => step === event.step && id === event.id);
        const [started] = index === -1 ? [] : open.splice(index, 1);
        // A step inside another one is a detail of it, unless they only overlap.
        if (verbose || open.length === 0 || event.id === 'action')
          print(stepLines(event, event.t - (started?.t ?? event.t), started?.skipped, layout));
      }
      print(eventLines(event, layout));
      const current = open.at(-1);
      status(current?.step, event.t - (current?.t ?? 0));
    },
    onProgress: progress,
    onEnd(run, directory) {
      status();
      const report = join(directory, 'report.html');
      const model = reportModel(run);
      const shown = existsSync(report) ? fromHere(report) : undefined;
      ended = run;
      print(resultLines(model, shown, layout));
      // The contents of the backup are the point of a rehearsal.
      if (verbose || model.backup !== null) print(closing(model, layout));
    },
    onCorrected(run) {
      ended = run;
      print(failureLines(reportModel(run), layout));
    },
    onDone() {
      const program = environment['DRILL_COMMAND'] ?? 'drill';
      if (ended) print(keptClusterLines(ended, program));
    },
  };
}
