import { largeDeletionKeys } from '../../rescue/point-in-time.ts';
import { leastShare, noticedWithinMs } from '../../take/choose-newest.ts';
import { type Catalog, filesAfter, type LinkedFile } from '../files/chains.ts';
import type { Position } from '../files/header.ts';
import { readToEnd } from '../files/read-changes.ts';
import type { Moment } from './find-moment.ts';

/** The last moment before the cluster lost more than half of its keys, if it did so in the week before this one. */
export function beforeKeyLoss(catalog: Catalog, moment: Moment): Position | undefined {
  const { chain, position } = moment;
  const finder = lossFinder();
  const own = new Set<LinkedFile>(chain.files);
  for (const file of filesToRead(catalog, moment))
    readToEnd([file], (step) => {
      if (!own.has(file) || step.revision <= position.revision) finder.visit(step);
    });
  finder.visit(position);
  return finder.beforeLoss();
}

/** Those since the last full backup, the last one of each earlier chain, and those since a header that has far more keys. */
function filesToRead({ chains }: Catalog, { chain, position }: Moment): LinkedFile[] {
  const earlier = chains.slice(0, chains.indexOf(chain)).flatMap(({ files }) => files);
  const own = chain.files.filter(({ header }) => header.revision <= position.revision);
  const base = chain.bases.findLast(({ manifest }) => manifest.revision <= position.revision);
  const sinceBase = new Set(filesAfter(chain, base?.manifest.revision ?? 0));
  const recent = [...earlier, ...own].filter(
    (file) =>
      sinceBase.has(file) || position.seenMs - Date.parse(file.header.startedAt) <= noticedWithinMs,
  );
  const fuller = recent.findLastIndex(({ header }) => isLoss(header.keys, position.keys));
  // A deletion may have begun in the file before, and go on in the file after.
  const isNearLoss = (at: number): boolean => fuller >= 0 && Math.abs(at - fuller) <= 1;
  return recent.filter(
    (file, at) => sinceBase.has(file) || file.last === undefined || isNearLoss(at),
  );
}

/** A few keys come and go all the time, such as locks. */
const isLoss = (before: number, after: number): boolean =>
  after < leastShare * before && before - after >= largeDeletionKeys;

/** Deletions that follow each other more closely belong together. */
const oneGoMs = 10_000;

/** The last position with at least this number of keys. */
interface Level {
  readonly position: Position;
  /** When the cluster fell below it. */
  leftMs?: number;
}

/** Takes positions in their order. The last one is the moment that is judged. */
function lossFinder() {
  /** Each has fewer keys than the one before it. */
  const levels: Level[] = [];
  const keysAt = (at: number): number => levels.at(at)?.position.keys ?? 0;
  const leftMsAt = (at: number): number => levels[at]?.leftMs ?? 0;
  const isLarge = (at: number): boolean => keysAt(at) - keysAt(at + 1) >= largeDeletionKeys;
  return {
    visit({ revision, keys, seenMs, currentMs }: Position): void {
      while (levels.length > 0 && keysAt(-1) <= keys) levels.pop();
      const above = levels.at(-1);
      if (above) above.leftMs ??= seenMs;
      levels.push({ position: { revision, keys, seenMs, currentMs } });
    },
    beforeLoss(): Position | undefined {
      const crossing = levels.findLastIndex(({ position }) => isLoss(position.keys, keysAt(-1)));
      if (crossing === -1) return undefined;
      let first = crossing;
      while (first > 0 && leftMsAt(first) - leftMsAt(first - 1) <= oneGoMs) first -= 1;
      // Before a deletion of many keys at once, single deletions are ordinary work.
      if (isLarge(crossing)) while (!isLarge(first)) first += 1;
      return levels[first]?.position;
    },
  };
}
