import { formatDuration } from '../lib/duration.ts';
import { visible } from '../lib/format.ts';
import type { StepResult } from '../repair/step.ts';
import type { Screen } from '../report/formats/reporter.ts';

/** The line of a step that is running. Call `end` or `fail`. */
export interface StepLine {
  show(progress: string): void;
  end(result: StepResult, tookMs: number): void;
  fail(): void;
}

const marks = { held: '✓', violated: '✗', inconclusive: '?', 'not-exercised': '-' } as const;

/** On a terminal, one line shows the progress until the end replaces it. A log gets a line every ten seconds. */
export function startLine(lines: Screen, title: string): StepLine {
  const startMs = performance.now();
  let progress = '';
  const print = (line: string): void =>
    void lines.write(`${lines.isTTY ? '\r\u001B[K' : ''}  ${visible(line)}\n`);
  const tick = (): void => {
    const seconds = Math.round((performance.now() - startMs) / 1000);
    const state = `${progress && `: ${progress}`}${seconds > 0 ? ` (${seconds} s)` : ''}`;
    if (!lines.isTTY) return print(`… ${title}${state}`);
    // A terminal without a size has 0 columns.
    const room = Math.max(1, (lines.columns || 80) - state.length - 5);
    const name = visible(title);
    lines.write(
      `\r\u001B[K  … ${name.length > room ? `${name.slice(0, room - 1)}…` : name}${state}`,
    );
  };
  if (lines.isTTY) tick();
  const timer = setInterval(tick, lines.isTTY ? 500 : 10_000).unref();
  return {
    show: (text) => void (progress = text),
    end({ verdict, detail = verdict?.summary, warnings = [], isSkipped }, tookMs) {
      clearInterval(timer);
      const mark = marks[verdict?.status ?? (isSkipped ? 'not-exercised' : 'held')];
      print(`${mark} ${title}${detail ? `: ${detail}` : ''} (${formatDuration(tookMs)})`);
      for (const line of warnings.flatMap((each) => `WARNING: ${each}`.split('\n')))
        print(`  ${line}`);
    },
    fail() {
      clearInterval(timer);
      print(`✗ ${title}`);
    },
  };
}
