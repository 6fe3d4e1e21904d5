import type { Engine } from '../docker/engine.ts';
import type { Cell } from './cells.ts';
import { checksOf } from './judge.ts';

/** How many clusters run at a time. One with its clients keeps about two cores busy, and needs less than 2 GiB. */
export const clustersOn = (
  { cpus, memoryBytes }: Pick<Engine, 'cpus' | 'memoryBytes'>,
  runs: readonly { readonly settled: { readonly cell: Cell } }[],
): number =>
  runs.every(({ settled }) => seeksLimit(settled.cell))
    ? 1
    : Math.max(1, Math.floor(Math.min(cpus / 2, memoryBytes / 2 ** 31)));

/** Such runs take all they can get, so beside each other they would measure only their share of the disk. */
const seeksLimit = (cell: Cell): boolean =>
  cell.drill === 'throughput' ||
  checksOf(cell).some(({ assertion }) => assertion.name === 'capacity');
