import { count, instant } from '../../../lib/format.ts';
import { type Base, basesFor, type Chain, filesAfter } from '../files/chains.ts';
import { type Position, positionOf } from '../files/header.ts';
import { readToEnd } from '../files/read-changes.ts';

/** From when on a replay can begin with this full backup. */
export const sinceMsOf = ({ files }: Chain, { since }: Base): number =>
  positionOf((files[since] ?? files[0]).header).seenMs;

/** The newest place of a chain, up to a revision, that intact files lead to from a full backup. */
export function reachOf(chain: Chain, revision = Infinity): Position | undefined {
  const [base] = basesFor(chain, revision);
  if (base === undefined) return undefined;
  const { end } = readToEnd(filesAfter(chain, base.manifest.revision));
  return end.revision >= base.manifest.revision ? end : positionOfBase(base);
}

export const positionOfBase = ({ manifest }: Base): Position => ({
  revision: manifest.revision,
  keys: manifest.keys + (manifest.lostKeys ?? 0),
  seenMs: Date.parse(manifest.verifiedAt),
  currentMs: Date.parse(manifest.takenAt),
});

export const timeText = (ms: number): string => instant(new Date(ms).toISOString());

/** `revision 412,903 of 2027-01-09 14:05:11 UTC` */
export const placeText = ({ revision, currentMs }: Position): string =>
  `revision ${count(revision)} of ${timeText(currentMs)}`;

/** The same, with the flag that selects it. */
export const choiceText = (position: Position): string =>
  `${placeText(position)} (\`--until ${position.revision}\`)`;
