import { defaultQuotaBytes } from '../quota.ts';
import type { MemberState } from './state.ts';

/** Infinite if it is switched off; undefined if it is unknown. */
export function quotaOf({ quotaBytes, settings, id }: MemberState): number | undefined {
  const told = quotaBytes ?? (settings && Number(settings['quota-backend-bytes'] ?? 0));
  if (told === undefined || id === undefined) return undefined;
  return told < 0 ? Infinity : told || defaultQuotaBytes;
}
