import { DrillError } from '../../../lib/errors.ts';
import { count } from '../../../lib/format.ts';
import { type Catalog, type Chain, filesAfter, type Files, lastFileOf } from '../files/chains.ts';
import { type Position, positionOf } from '../files/header.ts';
import { DamagedChanges, endOf, stepsIn } from '../files/read-changes.ts';
import { takenAfter } from './newer-backup.ts';
import { choiceText, positionOfBase, reachOf, sinceMsOf } from './spans.ts';
import type { Until } from './until.ts';

/** The state of a cluster at one revision, which a full backup and the changes after it lead to. */
export interface Moment {
  readonly chain: Chain;
  readonly position: Position;
}

/**
 * Finds the moment that `until` names, or else the newest one. `backup` restricts the search to the chain with that full
 * backup. If the moment cannot be reached, the `DrillError` names those that can: it never returns another one.
 */
export function findMoment(catalog: Catalog, until?: Until, backup?: string): Moment {
  const chains = catalog.chains.filter(
    ({ bases }) => backup === undefined || bases.some(({ path }) => path === backup),
  );
  if (backup !== undefined && chains.length === 0)
    throw new DrillError(
      `No saved changes follow ${backup}. Remove \`--until\`, or name the folder of \`drill backup --follow\`.`,
    );
  if (until === undefined) return newest(catalog);
  return 'revision' in until
    ? atRevision(until.revision, chains, catalog)
    : atTime(until.timeMs, chains, catalog);
}

function newest(catalog: Catalog): Moment {
  const { chains, unreadable, newestName } = catalog;
  const chain = chains.at(-1);
  const last = unreadable.find(({ name }) => name === newestName);
  if (last || chain === undefined) throw unreachable(last?.problem ?? 'It has no changes.', chains);
  if (chain.bases.length === 0) throw unreachable(whyNoBase(chain, catalog), chains);
  const { end, damage } = endOf(chain);
  if (damage) throw unreachable(damage.message, chains);
  return { chain, position: end };
}

/** Why no full backup leads into a chain, as a sentence. */
export function whyNoBase({ files: [first], gap }: Chain, { unreadable }: Catalog): string {
  const { previous, backup } = first.header;
  if (gap !== 'missing-files')
    return `The full backup ${backup.file} is missing or incomplete, and ${first.path} follows it.`;
  const before = unreadable.find(({ name }) => name === previous);
  return before?.problem ?? `${previous} is missing, and ${first.path} follows it.`;
}

function atRevision(revision: number, chains: readonly Chain[], catalog: Catalog): Moment {
  const found = chains.filter(
    (chain) => firstRevisionOf(chain) <= revision && revision <= endOf(chain).end.revision,
  );
  // After a change of users, the next chain can begin at the same revision of the same history.
  const [chain, ...others] = found.filter((_, at) => {
    const next = found[at + 1];
    return !(next && next.gap !== 'other-history' && firstRevisionOf(next) === revision);
  });
  if (chain === undefined) throw notSaved(`Revision ${count(revision)}`, chains, catalog);
  if (others.length > 0)
    throw new DrillError(
      [
        `The cluster reached revision ${count(revision)} more than once, because it was restored or emptied. Name a time, or instead of the folder the full backup that the revision follows:`,
        ...[chain, ...others].map(({ bases }) => `  ${bases[0]?.path}`),
      ].join('\n'),
    );
  const position = lastWhere(filesAfter(chain, revision), (each) => each.revision <= revision);
  if (!(position instanceof DamagedChanges)) return { chain, position };
  if (position.reached.revision === revision) return { chain, position: position.reached };
  throw unreachable(position.message, [chain], position.reached.revision);
}

const firstRevisionOf = ({ bases }: Chain): number => bases[0]?.manifest.revision ?? Infinity;

/** The first record with a later time ends the search, so a clock that was set back never selects a later revision. */
function atTime(timeMs: number, chains: readonly Chain[], catalog: Catalog): Moment {
  const missing = (): DrillError => notSaved(new Date(timeMs).toISOString(), chains, catalog);
  const chain = whileTrue(chains, ({ files }) => positionOf(files[0].header).seenMs <= timeMs).at(
    -1,
  );
  const [base] = chain?.bases ?? [];
  if (chain === undefined || base === undefined || sinceMsOf(chain, base) > timeMs) throw missing();
  const file = whileTrue(chain.files, ({ header }) => positionOf(header).seenMs <= timeMs).at(-1);
  if (file === undefined) throw missing();
  const position = lastWhere([file], ({ seenMs }) => seenMs <= timeMs);
  if (position instanceof DamagedChanges)
    throw unreachable(position.message, [chain], position.reached.revision);
  const end = file === lastFileOf(chain) ? endOf(chain).end : undefined;
  const isAfterEnd = end?.revision === position.revision && end.seenMs < timeMs;
  if (isAfterEnd || position.revision < base.manifest.revision) throw missing();
  return { chain, position };
}

function whileTrue<T>(items: readonly T[], holds: (item: T) => boolean): readonly T[] {
  const end = items.findIndex((item) => !holds(item));
  return end === -1 ? items : items.slice(0, end);
}

function lastWhere(files: Files, holds: (each: Position) => boolean): Position | DamagedChanges {
  let found = positionOf(files[0].header);
  try {
    for (const step of stepsIn(files)) {
      if (!holds(step)) break;
      found = step;
    }
    return found;
  } catch (error) {
    if (error instanceof DamagedChanges) return error;
    throw error;
  }
}

/** Names the newest moment of these chains, up to a revision, that can be reached. */
export function unreachable(why: string, chains: readonly Chain[], revision?: number): DrillError {
  const reached = chains
    .toReversed()
    .values()
    .map((chain) => reachOf(chain, revision))
    .find(Boolean);
  const instead = reached
    ? `The newest moment that drill can reach is ${choiceText(reached)}. Add that flag to use it, or copy the folder again.`
    : 'No earlier moment can be reached. Copy the folder again, or name a full backup instead of it.';
  return new DrillError(`${why} ${instead}`);
}

const mostSpans = 10;

function notSaved(what: string, chains: readonly Chain[], catalog: Catalog): DrillError {
  const last = catalog.chains.at(-1);
  const later = last && takenAfter(catalog, endOf(last).end).at(-1);
  const spans = chains.flatMap((chain) => {
    const [base] = chain.bases;
    return base
      ? `  from ${choiceText(positionOfBase(base))} to ${choiceText(endOf(chain).end)}`
      : [];
  });
  const lines = [
    `${what} is not among the saved changes in ${catalog.folder}.`,
    ...(spans.length > 0 ? ['The newest of them go:', ...spans.slice(-mostSpans)] : []),
    ...(later ? [`Full backups go on after them, up to ${later.path}.`] : []),
    'Choose a moment that is, or name a full backup instead of the folder.',
  ];
  return new DrillError(lines.join('\n'));
}
