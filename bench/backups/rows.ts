import type { Cost } from '../lib/measure.ts';
import { seconds } from '../lib/figures.ts';

export const heading = ['', 'drill', 'other', 'result', 'goal', '', 'CPU time', 'memory'];

export interface Row {
  readonly cells: readonly string[];
  readonly isMet: boolean;
}

/** Elapsed times and their ratio, both CPU times, and the memory of drill. */
export function timeRow(title: string, drill: Cost, other: Cost, goal: number): Row {
  const { cells, isMet } = ratioRow(title, drill.elapsedMs, other.elapsedMs, goal);
  const cpu = `${seconds(drill.cpuMs)} / ${seconds(other.cpuMs)} s`;
  return { cells: [...cells, cpu, megabytes(drill.peakBytes)], isMet };
}

export function ratioRow(title: string, drillMs: number, otherMs: number, goal: number): Row {
  const ratio = drillMs / otherMs;
  const times = [drillMs, otherMs].map((each) => `${seconds(each)} s`);
  return judged([title, ...times, `${ratio.toFixed(2)} ×`, `${goal} ×`], ratio <= goal);
}

const mostBytes = 500e6;

/** With `otherBytes`, the goal is for the difference. */
export function memoryRow(title: string, drillBytes: number, otherBytes?: number): Row {
  const bytes = drillBytes - (otherBytes ?? 0);
  const figures = [drillBytes, otherBytes, bytes, mostBytes].map((each) =>
    each === undefined ? '' : megabytes(each),
  );
  return judged([title, ...figures], bytes <= mostBytes);
}

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;

const judged = (cells: readonly string[], isMet: boolean): Row => ({
  cells: [...cells, isMet ? 'met' : 'missed'],
  isMet,
});
