import { defaultQuotaBytes } from '../etcd/quota.ts';
import { runningSetting, showsSettings } from './settings.ts';
import type { MemberState } from './state.ts';

/** Infinite if it is switched off; undefined if it is unknown. */
export function quotaOf(member: MemberState): number | undefined {
  const { status, metrics } = member;
  if (status.value === undefined) return undefined;
  const set = Number(runningSetting(member, 'quota-backend-bytes') ?? 0);
  const told =
    status.value.quotaBytes ??
    metrics.value?.quotaBytes ??
    (showsSettings(member) ? set : undefined);
  if (told === undefined) return undefined;
  return told < 0 ? Infinity : told || defaultQuotaBytes;
}
