import type { ComposeProgram } from '../application/compose-program.ts';
import type { Attachment } from '../cluster/external/attachment.ts';
import type { ClusterSpec } from '../cluster/spec.ts';
import type { Engine, EtcdImage } from '../docker/engine.ts';
import type { Invocation } from '../record/journal/events.ts';
import type { Reporter } from '../report/formats/reporter.ts';
import type { AlertsPlan } from '../alerts/record-alerts.ts';
import type { Cell } from './cells.ts';

/** Everything that a run needs, checked before it starts. */
export type DrillRun = RunSettings & (OnNewCluster | OnExternalCluster);

export interface OnNewCluster {
  readonly engine: Engine;
  readonly toolbox: string;
  /** The image of the API servers, with `--kubernetes`. */
  readonly apiServer?: string;
  /** Only if the application has a Compose file. */
  readonly compose?: ComposeProgram;
  /** Save the data of all members if the run fails. */
  readonly keepData?: boolean;
  readonly shared?: undefined;
}

export interface OnExternalCluster {
  readonly shared: Pick<Attachment, 'members' | 'rules' | 'docker'>;
}

interface RunSettings {
  readonly run: string;
  /** Created by the run. */
  readonly folder: string;
  readonly cell: Cell;
  readonly spec: ClusterSpec;
  readonly images: readonly [EtcdImage, ...EtcdImage[]];
  /** Versions that members change to during the drill. */
  readonly laterImages: readonly EtcdImage[];
  readonly invocation: Invocation;
  readonly timeoutMs: number;
  /** The load runs on after the drill until it has sent this many operations. */
  readonly operations: number;
  /** Alert rules to evaluate during the drill. */
  readonly alerts?: AlertsPlan;
  readonly keep: boolean;
  /** Shown before the run. */
  readonly notices: readonly string[];
  readonly drillVersion: string;
  readonly reporter: Reporter;
  /** Aborted by Ctrl-C or SIGTERM. */
  readonly interrupt: AbortSignal;
}
