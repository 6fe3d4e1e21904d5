import type { Chain } from '../../backup/continuous/files/chains.ts';
import type { DatedDeletion } from '../../backup/continuous/moment/deletions.ts';
import { timeText } from '../../backup/continuous/moment/spans.ts';
import type { Restorable } from '../../backup/continuous/moment/verify-changes.ts';
import { quoted } from '../../lib/advice.ts';
import { amount, count, cutText, visible } from '../../lib/format.ts';
import { program } from '../screen.ts';

/** Each completes "because". */
export const gapText: Readonly<Record<Chain['gap'], string>> = {
  first: 'the changes began anew in an empty folder',
  compacted: 'the cluster had compacted the revisions that came next',
  users: 'users or roles changed',
  'other-history': 'the cluster was restored or emptied',
  'missing-revision': 'no member sent the revision that came next',
  damaged: 'a file was damaged or missing',
  'missing-files': 'the files in between were removed',
};

/** What can be restored from a folder, oldest first. */
export const spanLines = (spans: readonly Restorable[], folder: string): string[] =>
  spans.flatMap(({ gap, from, to, deletions }, at) => [
    ...(at > 0 ? [`Gap, because ${gapText[gap]}`] : []),
    `Restorable from ${timeText(from.seenMs)} to ${timeText(Math.max(from.seenMs, to.currentMs))}, without a gap (revisions ${count(from.revision)} to ${count(to.revision)})`,
    ...deletions.flatMap((deletion) => [
      `  ${deletionText(deletion)}`,
      `    ${program()} restore ${quoted(folder)} --until ${deletion.revision - 1} --on FILE`,
    ]),
  ]);

export function deletionText({ seenMs, revision, keys, prefix }: DatedDeletion): string {
  const under = prefix && ` under ${cutText(visible(prefix), 80)}`;
  return `${timeText(seenMs)}: revision ${count(revision)} deleted ${amount(keys, 'key')}${under}`;
}
