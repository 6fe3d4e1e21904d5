import { basename } from 'node:path';
import type { Catalog } from '../../backup/continuous/files/chains.ts';
import { endOf } from '../../backup/continuous/files/read-changes.ts';
import type { Moment } from '../../backup/continuous/moment/find-moment.ts';
import { assumedSeconds } from '../../backup/continuous/moment/replay-changes.ts';
import type { SavedMoment } from '../../backup/continuous/moment/save-moment.ts';
import { timeText } from '../../backup/continuous/moment/spans.ts';
import { amount, count } from '../../lib/format.ts';
import { ageText } from './backup-lines.ts';
import { deletionText } from './span-lines.ts';

/** What a moment has, what it leaves out, and the deletions that one may want to go back behind. */
export function momentLines(moment: Moment, saved: SavedMoment, catalog: Catalog): string[] {
  const { revision, currentMs } = moment.position;
  const { base, survey } = saved;
  const replayed = revision - base.manifest.revision;
  const leases = new Set(survey.rounds.flatMap((round) => [...round.leases]));
  const unknown = [...leases].filter((id) => !survey.timesToLive.has(id)).length;
  return [
    `Revision ${count(revision)} has every write up to ${timeText(currentMs)} (${ageText(Date.now() - currentMs)}).`,
    `  It is made of ${basename(base.path)} and ${amount(replayed, 'later revision')}.`,
    `  ${newerText(moment, catalog)}`,
    ...(unknown > 0
      ? [
          `  The time to live of ${amount(unknown, 'lease')} is unknown, and set to ${assumedSeconds} s.`,
        ]
      : []),
    ...survey.deletions.map(
      (each) => `  ${deletionText(each)}; \`--until ${each.revision - 1}\` has them.`,
    ),
  ];
}

function newerText({ chain, position }: Moment, { chains }: Catalog): string {
  const { end } = endOf(chain);
  const newest = chains.at(-1) ?? chain;
  const later = amount(end.revision - position.revision, 'later revision');
  if (newest !== chain)
    return `The folder has ${later} before a gap, and goes on up to ${timeText(endOf(newest).end.currentMs)}.`;
  return end.revision === position.revision
    ? 'No later change is saved.'
    : `The folder has ${later}, up to ${timeText(end.currentMs)}.`;
}
