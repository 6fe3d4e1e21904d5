import { labels } from '../../docker/engine.ts';

/** Identifies a run's containers. */
export interface RunIdentity {
  /** Unique; part of every container name and label. */
  readonly run: string;
  readonly drill: string;
}

/** `guest`: a sidecar of a member that drill did not start. `mark`: drill has stopped such a member. */
export type ResourceKind =
  | 'etcd'
  | 'sidecar'
  | 'guest'
  | 'mark'
  | 'helper'
  | 'tools'
  | 'shell'
  | 'apiserver'
  | 'application'
  | 'certificates'
  | 'network'
  | 'data'
  | 'disk';

export const labelsFor = (
  { run, drill }: RunIdentity,
  kind: ResourceKind,
  member?: string,
): Record<string, string> => ({
  [labels.run]: run,
  [labels.drill]: drill,
  [labels.kind]: kind,
  ...(member === undefined ? {} : { [labels.member]: member }),
});

export const nameOf = ({ run }: RunIdentity, part: string): string => `drill-${run}-${part}`;
