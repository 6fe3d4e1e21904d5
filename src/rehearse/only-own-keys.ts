import { ownPrefix } from '../record/history/whole-range.ts';
import type { PrefixCounts } from '../backup/snapshot/prefixes.ts';

export const onlyOwnKeys = `The backup has no keys outside \`${ownPrefix}\`. If applications use this cluster, their data is missing.`;

/** A game day writes its heartbeat even to a cluster that has lost everything. A practice cluster looks the same. */
export const hasOnlyOwnKeys = ({ rows, others }: PrefixCounts): boolean =>
  rows.length > 0 && others.keys === 0 && rows.every(({ prefix }) => prefix.startsWith(ownPrefix));
