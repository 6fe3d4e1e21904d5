import type { MemberInfo } from '../admin-answers.ts';

/** What only the machine of a member tells. */
export interface Machine extends AsyncDisposable {
  readonly host?: string;
  /** It is a container with its own loopback address. */
  readonly hasOwnNetwork?: boolean;
  /** Why it would not come back from a restart: `its data in … is on a tmpfs, which…` */
  readonly lost?: string;
  /** drill cannot look at its files: in k3s, or in an image without a shell. */
  readonly hidesFiles?: boolean;
  /** Why it may not come back from a restart. */
  readonly doubt?: string;
  /** The file that it has preallocated for its write-ahead log was deleted. */
  readonly lacksSpareLog?: boolean;
  /** Its data is part of its container. */
  readonly hasNoVolume?: boolean;
  /** Only for k3s, RKE2 and k0s: whether it would join another server if it had no data. */
  readonly joins?: 'yes' | 'no' | 'unknown';
  /** By the names of their flags. */
  readonly settings: Readonly<Record<string, string>>;
  /** Names of the flags and `ETCD_…` variables with which etcd was started. */
  readonly flags: readonly string[];
  /** Keys without a value in its configuration file. */
  readonly emptyKeys?: string[];
  readonly keyTypes?: Record<string, string>;
  readonly fileChangedAtMs?: number;
  readonly unitChangedAtMs?: number;
  readonly nextStart?: 'same' | 'other';
  /** Its unit now has `--force-new-cluster`. */
  readonly isForcedNext?: boolean;
  /** For members without metrics. */
  readonly startedAtMs?: number;
  /** Since the start of its container or service; undefined if it has no CPU limit. */
  readCpu(): Promise<CpuPeriods | undefined>;
}

/** The machine of the member at an address. Undefined if the user named no machines. */
export type FindMachine = (
  address: string,
  info: MemberInfo,
) => Promise<Machine | 'unread' | undefined>;

export interface CpuPeriods {
  readonly periods: number;
  /** Periods in which the limit stopped it. */
  readonly throttled: number;
}
