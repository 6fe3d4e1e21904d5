import type { Host } from '../hosts/host.ts';
import { type Store, storesOf } from '../stores.ts';
import { type DataFolder, type HostState, type Mark, type Plan, suffixes } from './state.ts';

/** Where a member stands in one restore. Every decision of a restore and its undo follows from this. */
export interface MemberState {
  /**
   * What etcd would start on.
   *
   * - `old`: what it had before the restore, which may be nothing;
   * - `moving`: neither, because a move was interrupted;
   * - `restored`;
   * - `other`: it had the restored data, but has lost it or was replaced since.
   */
  readonly live: 'old' | 'moving' | 'restored' | 'other';
  /** The restored data is whole, whether it is staged or live. */
  readonly hasRestoredData: boolean;
  /** Whether etcd could start on the data from before the restore, whether that is aside or live. */
  readonly oldData: 'whole' | 'partial' | 'deleted';
}

type Member = HostState & { readonly host: Pick<Host, 'member'> };

export function stateOf(member: Member, plan: Plan): MemberState {
  const stores = storesOf(member.host.member).map(({ kind }) => foldersOf(member, kind, plan));
  const wasReplaced = hasMark(member, plan, 'placed') && !hasMark(member, plan, 'undoing');
  const old = stores.map(
    ({ live, aside }) => aside ?? (live.isOwn || wasReplaced ? undefined : live),
  );
  return {
    live: liveIn(stores, wasReplaced),
    hasRestoredData: stores.every(({ live, staged }) => isRestored(live) || isRestored(staged)),
    oldData: oldDataIn(old),
  };
}

/** The folders with one suffix. There are two for a log in transit. */
interface Found {
  readonly isWhole: boolean;
  /** This restore has made it. */
  readonly isOwn: boolean;
}

function foldersOf({ folders }: Member, store: Store['kind'], plan: Plan) {
  const withSuffix = (suffix: string): DataFolder[] =>
    folders.filter((folder) => folder.store === store && folder.suffix === suffix);
  const found = (suffix: string): Found => ({
    isWhole: withSuffix(suffix).some(({ isWhole }) => isWhole),
    isOwn: withSuffix(suffix).some(({ restoredBy }) => restoredBy === plan.id),
  });
  const { staged, old } = suffixes(plan);
  return {
    live: found(''),
    staged: found(staged),
    aside: withSuffix(old).length > 0 ? found(old) : undefined,
  };
}

const isRestored = ({ isOwn, isWhole }: Found): boolean => isOwn && isWhole;

function liveIn(
  stores: readonly ReturnType<typeof foldersOf>[],
  wasReplaced: boolean,
): MemberState['live'] {
  if (stores.every(({ live }) => isRestored(live))) return 'restored';
  if (wasReplaced) return 'other';
  return stores.some(({ live, aside }) => live.isOwn || aside) ? 'moving' : 'old';
}

function oldDataIn(stores: readonly (Found | undefined)[]): MemberState['oldData'] {
  if (stores.includes(undefined)) return 'deleted';
  return stores.every((found) => found?.isWhole) ? 'whole' : 'partial';
}

/** Whether etcd could start on the live folders. */
export const hasLiveData = ({ folders, host }: Member): boolean =>
  storesOf(host.member).every(({ kind }) =>
    folders.some(({ store, suffix, isWhole }) => store === kind && suffix === '' && isWhole),
  );

/** Undefined if the host knows nothing of this restore. */
export const marksOf = ({ restores }: HostState, { id }: Plan): readonly string[] | undefined =>
  restores.find(({ plan }) => plan.id === id)?.marks;

export const hasMark = (host: HostState, plan: Plan, mark: Mark): boolean =>
  marksOf(host, plan)?.includes(mark) ?? false;
