import { readFileSync } from 'node:fs';
import { execa } from 'execa';

/** What a program needed. Linux only. */
export interface Cost {
  readonly elapsedMs: number;
  /** With the programs that it started, but without containers. */
  readonly cpuMs: number;
  /** Of the program alone. */
  readonly peakBytes: number;
}

const tickMs = 10;
const sampleEveryMs = 25;

/** Runs a program to its end. Throws unless it exits with `expected`. */
export async function measure(
  [program = '', ...words]: readonly string[],
  expected = 0,
): Promise<Cost> {
  // Otherwise the disk is still busy with the writes of the program before.
  await execa('sync');
  const [startedMs, before] = [performance.now(), cpuMsOf(process.pid, 'children')];
  const running = execa(program, words, { all: true, reject: false });
  const peakBytes = await peakDuring(running, () => memoryOf(running.pid ?? 0, 'VmHWM'));
  const { exitCode, all } = await running;
  if (exitCode !== expected)
    throw new Error(`${[program, ...words].join(' ')} exited with ${exitCode}:\n${all}`);
  const cpuMs = cpuMsOf(process.pid, 'children') - before;
  return { elapsedMs: performance.now() - startedMs, cpuMs, peakBytes };
}

/** The highest sample until `work` ends. */
export async function peakDuring(work: Promise<unknown>, sample: () => number): Promise<number> {
  let peak = sample();
  const sampling = setInterval(() => (peak = Math.max(peak, sample())), sampleEveryMs);
  await work.finally(() => clearInterval(sampling));
  return peak;
}

/** Of a process itself, or of its children that have ended. */
export function cpuMsOf(pid: number, whose: 'own' | 'children'): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  const [user, system] = fields.slice(whose === 'own' ? 11 : 13);
  return (Number(user) + Number(system)) * tickMs;
}

/** In bytes; 0 once the process has ended. */
export function memoryOf(pid: number, figure: 'VmHWM' | 'RssAnon'): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    return 1024 * Number(new RegExp(`${figure}:\\s*(\\d+)`).exec(status)?.[1] ?? 0);
  } catch {
    return 0;
  }
}
