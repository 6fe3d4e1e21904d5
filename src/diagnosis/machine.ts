import type { MemberInfo } from '../etcd/admin-answers.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import type { MachineFacts } from './state.ts';

/** The host or container of a member, while drill has it open. */
export interface Machine extends MachineFacts, Pick<EtcdTarget, 'askMetrics'>, AsyncDisposable {
  /** Since the start of its container or service; undefined if it has no CPU limit. */
  readCpu(): Promise<CpuPeriods | undefined>;
}

/** The machine of the member at an address. Undefined if the user named no machines; `scripted` if a pod hides its settings. */
export type FindMachine = (
  address: string,
  info: MemberInfo,
) => Promise<Machine | 'unread' | 'scripted' | undefined>;

export interface CpuPeriods {
  readonly periods: number;
  /** Periods in which the limit stopped it. */
  readonly throttled: number;
}
