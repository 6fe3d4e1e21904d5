import { cpus, totalmem } from 'node:os';
import type { Engine } from './engine.ts';

/** Where members run, so that figures of different machines are not compared: `AMD EPYC 7763, 4 CPUs, 16 GiB`. */
export function machineOf(engine: Engine | undefined): string {
  const { location, cpus: count = cpus().length, memoryBytes = totalmem() } = engine ?? {};
  const model = location?.kind === 'remote' ? location.address : cpus()[0]?.model;
  return [
    model ?? 'unknown processor',
    `${count} CPUs`,
    `${Math.round(memoryBytes / 2 ** 30)} GiB`,
  ].join(', ');
}
