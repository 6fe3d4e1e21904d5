import { duration, visible } from '../lib/format.ts';
import type { ReporterContext } from '../report/formats/reporter.ts';
import { layoutOf, toneStyle } from '../report/formats/terminal/layout.ts';
import { liveScreen } from '../report/formats/terminal/live.ts';
import { outcomeLook } from '../report/looks.ts';
import { findingOf, lookOfRun } from '../report/matrix/run-status.ts';
import type { RunResult } from '../report/matrix/results.ts';

export type Progress = ReturnType<typeof matrixProgress>;

/** Prints a line per finished run, and below it what is running. */
export function matrixProgress(
  context: ReporterContext,
  { ids, lanes }: { readonly ids: readonly string[]; readonly lanes: number },
) {
  const total = ids.length;
  const width = Math.max(0, ...ids.map(({ length }) => length));
  const layout = layoutOf(context.screen, context.environment, context.verbose);
  const { print, status } = liveScreen(context.screen, layout);
  const running = new Map<symbol, { id: string; since: number }>();
  let done = 0;
  const show = (): void => {
    const [oldest] = running.values();
    const current = [...running.values()].map(({ id }) => id).join('; ');
    if (oldest) status(`${done + 1} of ${total}: ${current}`, performance.now() - oldest.since);
  };
  const ticking = setInterval(show, 200);
  const runs = total === 1 ? '1 run' : `${total} runs`;
  print([`${runs}${lanes > 1 ? `, ${lanes} at a time` : ''}`, '']);
  return {
    /** Returns what to call at its end; `again` if it is repeated. */
    started(id: string) {
      const key = Symbol(id);
      const since = performance.now();
      running.set(key, { id, since });
      show();
      return (result: RunResult | undefined, output: string, again: boolean): void => {
        running.delete(key);
        if (!again) done += 1;
        status();
        const took = duration(performance.now() - since).padStart(8);
        const look = result === undefined ? outcomeLook.died : lookOfRun(result.json);
        const mark = layout.paint(toneStyle[look.tone], look.mark);
        const finding = result === undefined ? 'did not start' : findingOf(result);
        const more = again ? ' (repeated, because it is inconclusive)' : '';
        const explains = layout.verbose || result === undefined;
        print([
          `  ${mark} ${visible(id).padEnd(width)}  ${layout.paint('dim', took)}  ${visible(finding)}${more}`,
          ...(explains && output !== '' ? [output.trimEnd()] : []),
        ]);
        show();
      };
    },
    end(): void {
      clearInterval(ticking);
      status();
    },
  };
}
