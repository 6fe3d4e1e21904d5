import type { Cluster } from '../cluster/cluster.ts';
import type { EtcdImage } from '../docker/engine.ts';
import { type Cell } from './cells.ts';
import type { Kubernetes } from './kubernetes.ts';
import type { Scenario } from './scenario.ts';
import type { Recorder } from './recorder.ts';
import type { WatchedApplication } from './watch-application.ts';
import type { UndoStack } from '../lib/undo-stack.ts';

export interface TimelineContext {
  readonly cell: Cell & { readonly scenario: Scenario };
  readonly seed: number;
  /** Of the run. */
  readonly folder: string;
  readonly cluster: Cluster;
  readonly electionMs: number;
  /** Only with `--kubernetes`. */
  readonly kubernetes?: Kubernetes;
  /** Only with an application or probes. */
  readonly application?: WatchedApplication;
  /** All versions that the run uses. */
  readonly images: readonly EtcdImage[];
  readonly recorder: Recorder;
  readonly undo: UndoStack;
  readonly signal: AbortSignal;
  /** The load runs on after the drill until it has sent this many operations. */
  readonly operations: number;
  /** Called with the title of each step, for the message of a timeout. */
  readonly onStep: (title: string) => void;
}
