import type { Folders } from '../data-folder.ts';
import { refuse } from '../shell.ts';
import { beforeMoving, type Store, storesOf, vacate, when } from '../stores.ts';
import { type RestoreId, stageOnlyId, stateFolder, suffixes, tagOf } from './state.ts';

// The only moves of a restore. They are shell code that decides by the folders alone, so a script may repeat them, and
// `member-state.ts` reads the same folders.

type Slot = keyof ReturnType<typeof suffixes>;

interface Move {
  /** Where the live data goes. */
  readonly outgoing: Slot;
  /** What takes its place. */
  readonly incoming: Slot;
  /** Succeeds if there is nothing left to move in a store. */
  isDone(store: Store, plan: RestoreId): string;
  /** Succeeds if the incoming folder may become the live one. */
  hasSource(store: Store, plan: RestoreId): string;
  readonly ifMissing: string;
}

export const moves = {
  place: {
    outgoing: 'old',
    incoming: 'staged',
    isDone: (store, plan) => isRestored(store, plan),
    hasSource: (store, plan) => isRestored(store, plan, suffixes(plan).staged),
    ifMissing: 'The restored data is missing',
  },
  return: {
    outgoing: 'undone',
    incoming: 'old',
    isDone: (store, plan) =>
      `[ ! -e ${store.folder()}/${tagOf(plan)} ] && [ ! -e ${store.folder(suffixes(plan).old)} ]`,
    hasSource: (store, plan) => store.isWhole(store.folder(suffixes(plan).old)),
    ifMissing: 'The data from before the restore is missing',
  },
} as const satisfies Record<string, Move>;

/** Succeeds if the folder is whole, and this restore has made it. */
export const isRestored = (store: Store, plan: RestoreId, suffix?: string): string =>
  `[ -e ${store.folder(suffix)}/${tagOf(plan)} ] && ${store.isWhole(store.folder(suffix))}`;

/** Succeeds if etcd has data to start on after the move. */
export const canMove = (move: Move, member: Folders, plan: RestoreId): string =>
  storesOf(member)
    .map((store) => {
      const isInPlace = `${move.isDone(store, plan)} && ${store.isWhole(store.folder())}`;
      return `{ ${move.hasSource(store, plan)} || { ${isInPlace}; }; }`;
    })
    .join(' && ');

export const requireSource = (move: Move, member: Folders, plan: RestoreId): string[] => [
  `${canMove(move, member, plan)} ||`,
  `  ${refuse(`${move.ifMissing} in ${member.dataFolder}.`)}`,
];

/** Every store is emptied before one is filled, so that old and restored files are never live together. */
export function moving(move: Move, member: Folders, plan: RestoreId): string[] {
  const stores = storesOf(member);
  const [outgoing, incoming] = [suffixes(plan)[move.outgoing], suffixes(plan)[move.incoming]];
  const isOpen = (store: Store): string => `! { ${move.isDone(store, plan)}; }`;
  // Even if it is empty, the old folder shows that the live one is no longer the old data.
  const keepPlace = (store: Store): string[] =>
    move.outgoing === 'old' ? [`mkdir -p -m 700 ${store.folder(outgoing)}`] : [];
  return when(stores.map(isOpen).join(' || '), [
    ...beforeMoving(member),
    ...stores.flatMap((store) =>
      when(isOpen(store), [...vacate(store, outgoing), ...keepPlace(store)]),
    ),
    ...stores.flatMap((store) =>
      when(`${isOpen(store)} && [ -e ${store.folder(incoming)} ]`, store.moveIn(incoming)),
    ),
  ]);
}

/** Removes what the restore with this id has staged or was staging, which are only copies of its backup. */
export const removingCopies = (member: Folders, id: string): string =>
  `rm -rf restore-${id}/attempt-* ${storesOf(member)
    .map((store) => `${store.folder('restored-')}${id}`)
    .join(' ')}`;

/** Removes all that `--stage-only` makes. */
export const removingStageOnly = (member: Folders): string[] => [
  removingCopies(member, stageOnlyId),
  `rm -rf ${stateFolder({ id: stageOnlyId })}`,
];
