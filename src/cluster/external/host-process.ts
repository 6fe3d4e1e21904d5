import type { EtcdInvocation } from '../../etcd/settings.ts';
import type { DataFiles } from './data-files.ts';
import type { PodContainer } from './pod-log.ts';
import type { UnitChanges } from './unit-changes.ts';

/** An etcd process on a host, and what the host offers. */
export interface HostEtcd {
  /** `etcd`, `etcd-v3.5.35`, or `k3s-server`, which runs etcd and the API server in one process. */
  readonly processName: string;
  /** At the time when it was found. */
  readonly pid?: number;
  /** Its working directory. */
  readonly cwd?: string;
  /** Its data folder, which no other process uses. */
  readonly folder: string;
  /** The systemd unit that runs it. */
  readonly unit?: string;
  readonly startedAtMs?: number;
  readonly changes?: UnitChanges;
  /** Running units that systemd stops whenever this one stops: by `BindsTo=`, and whatever stops with those. */
  readonly boundUnits?: readonly string[];
  /** The manifests of its static pod; usually one or none. */
  readonly manifests: readonly string[];
  /** Its container in that pod. */
  readonly container?: PodContainer;
  readonly invocation: EtcdInvocation;
  /** Its program, if another one has been installed there since its start. */
  readonly replaced?: string;
  /** Why it would not come back from a restart. */
  readonly lost?: string;
  /** Absent in k3s, whose files drill does not check. */
  readonly files?: DataFiles;
  /** Whether the host runs another process of this name, such as `etcd gateway`. */
  readonly hasNamesake: boolean;
  /** Programs that faults need and the host lacks. */
  readonly missing: readonly string[];
}
