import type { Logger } from 'pino';
import type { Engine, EtcdImage } from '../../docker/engine.ts';
import type { DrillError } from '../../lib/errors.ts';
import type { JournalEvent } from '../../record/journal/events.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import type { UndoStack } from '../../lib/undo-stack.ts';
import type { RunIdentity } from './naming.ts';
import type { ClusterSpec } from '../spec.ts';

export interface ClusterStart {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly spec: ClusterSpec;
  /** Image per member; the last one is used for all further members. */
  readonly images: readonly [EtcdImage, ...EtcdImage[]];
  readonly toolbox: string;
  /** For a cluster that is restored with its users. */
  readonly credentials?: EtcdTarget['credentials'] | undefined;
  /** Folder for the members' logs, if they are kept. */
  readonly logFolder?: string;
  /** drill's own log of the run. */
  readonly log: Logger;
  readonly nowMs: () => number;
  readonly write: (event: JournalEvent) => void;
  readonly undo: UndoStack;
  /** Removes containers, volumes and networks: unwound after `undo`, or the same stack. */
  readonly removal: UndoStack;
  readonly signal: AbortSignal;
  /** Ends the run because its containers are gone. */
  readonly fail: (error: DrillError) => void;
}
