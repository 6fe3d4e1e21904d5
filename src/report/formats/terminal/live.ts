import { stripVTControlCharacters } from 'node:util';
import { duration, visible } from '../../../lib/format.ts';
import type { Screen } from '../reporter.ts';
import type { Layout } from './layout.ts';

/** A pipe shows work that takes longer than this, once. */
const longMs = 10_000;

/** Prints permanent lines above one line with the work in progress, which only a terminal shows. */
export function liveScreen(screen: Screen, { paint }: Layout) {
  let current: string | undefined;
  let isTold = false;
  const clear = (): string => (current === undefined ? '' : '\r\u001B[K');
  const lineOf = (doing: string, elapsedMs: number): string =>
    `  ${paint('cyan', '▸')} ${visible(doing)} ${paint('dim', duration(Math.floor(elapsedMs / 100) * 100))}`;
  const print = (lines: readonly string[]): void => {
    if (lines.length > 0) screen.write(`${clear()}${lines.join('\n')}\n${current ?? ''}`);
  };
  /** Without `doing`, nothing is in progress. */
  const status = (doing?: string, elapsedMs = 0): void => {
    const line =
      doing === undefined ? undefined : fitted(lineOf(doing, elapsedMs), screen.columns ?? 80);
    if (!screen.isTTY || line === current) return;
    screen.write(`${clear()}${line ?? ''}`);
    current = line;
  };
  const progress = (doing: string, elapsedMs: number): void => {
    status(doing, elapsedMs);
    if (screen.isTTY || isTold || elapsedMs < longMs) return;
    isTold = true;
    print([lineOf(doing, elapsedMs)]);
  };
  return { print, status, progress };
}

/** Cuts a long line, because a wrapped one could not be cleared. The cut line has no colours. */
function fitted(line: string, columns: number): string {
  const text = stripVTControlCharacters(line);
  return text.length < columns ? line : `${text.slice(0, Math.max(0, columns - 2))}…`;
}
