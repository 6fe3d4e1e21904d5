import type { ClusterSpec } from '../cluster/spec.ts';
import type { Cell } from './cells.ts';

/** A cell with the cluster that it needs. */
export interface SettledCell {
  /** Names it in merged results. */
  readonly id: string;
  readonly cell: Cell;
  readonly spec: ClusterSpec;
  /** Per member, as `--etcd` or the drill says; `undefined` is the default version. */
  readonly etcd: readonly [string | undefined, ...(string | undefined)[]];
  /** Versions that the drill upgrades or downgrades to. */
  readonly later: readonly string[];
  /** Shown before the run, and stored in its journal and reports. */
  readonly notices: readonly string[];
  /** Values of `--cluster`. */
  readonly fields: readonly string[];
}

/** The flags and the configuration, checked before any container starts. */
export interface SettledRun {
  readonly cells: readonly SettledCell[];
  readonly seed: number;
  readonly timeoutMs: number;
  readonly operations: number;
  readonly output: string;
}
