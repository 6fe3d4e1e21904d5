import type { Change } from '../../backup/recover/change-log.ts';
import type { Changes } from '../../backup/recover/read-changes.ts';
import type { KeptBackup } from '../../backup/take/backup-folder.ts';
import { amount, visible } from '../../lib/format.ts';

/** Lists the newest deletions and overwrites. `commandAt`: shows what can be written back from a revision. */
export function changeLines(
  { from, to, isCompacted, log }: Changes,
  given: { readonly prefix: string; readonly since?: number },
  {
    backups,
    commandAt,
  }: {
    readonly backups: readonly KeptBackup[];
    readonly commandAt: (revision: number) => string;
  },
): string[] {
  const where = given.prefix === '' ? 'In all keys' : `Below ${visible(given.prefix)}`;
  if (from > to && isCompacted)
    return [
      `All revisions up to ${from - 1} were compacted, so it is unknown what was deleted. ${compare}`,
    ];
  if (from > to)
    return [`The cluster is at revision ${to}, and has no changes after it.`, startedEmpty];
  const shown = shownOf(log);
  const more = log.changes() - shown.length;
  const hasOlder = from > 1 && given.since === undefined;
  const unlisted = hasOlder ? ' (`--since` lists older ones)' : '';
  const olderText = isCompacted ? ' (older ones were compacted)' : unlisted;
  const first = log.beginOfLast() ?? log.newest('changed')[0]?.revision;
  return [
    `${where}, between revision ${from} and ${to}${olderText}:`,
    ...shown.map((change) => `  ${changeText(change)}${timeText(change.revision, backups)}`),
    ...(log.expired() > 0
      ? [
          `  expired or deleted: keys with a lease, ${amount(log.expired(), 'time')}, last at revision ${log.lastExpired()}`,
        ]
      : []),
    ...(more > 0 ? [`  and ${amount(more, 'more change')}`] : []),
    ...(first === undefined
      ? [
          `  no ${log.expired() > 0 ? 'other key' : 'key'} was deleted or overwritten`,
          ...(isCompacted ? [`Before that, it is unknown. ${compare}`] : []),
          startedEmpty,
        ]
      : [
          '',
          'To see what can be written back, name the revision before the change:',
          `  ${commandAt(first - 1)}`,
          ...caveatsOf(log),
        ]),
    ...(log.expired() > 0 ? [leased] : []),
  ];
}

/** What the suggested revision leaves out. */
function caveatsOf(log: Changes['log']): string[] {
  const begin = log.beginOfAll() ?? 0;
  return [
    ...(log.isSplit() ? [split(begin)] : []),
    ...((log.firstDeleted() ?? begin) < begin ? [newestOnly(begin)] : []),
    ...(log.beginOfLast() === undefined && log.changes() > 1 ? [lastOnly] : []),
  ];
}

const shownOf = (log: Changes['log']) => [...log.newest('deleted'), ...log.newest('changed')];

/** The backups of this cluster that tell when the listed changes happened. `isOther` reads the file, so few are asked. */
export async function datingBackups(
  { clusterId, to, log }: Changes,
  all: readonly KeptBackup[],
  isOther: (backup: KeptBackup) => Promise<boolean>,
): Promise<KeptBackup[]> {
  const withId = all.filter(({ manifest }) => manifest.clusterId === clusterId);
  // Only the file tells whether a backup is of an earlier cluster, a survivor may have lagged, and a rescue is dated later.
  const alike = sinceItBegan(withId, to).filter(
    ({ isComplete, manifest }) => isComplete && !manifest.survivor && !manifest.rescued,
  );
  const own: KeptBackup[] = [];
  for (const backup of new Set(shownOf(log).flatMap(({ revision }) => around(revision, alike))))
    if (backup && !(await isOther(backup))) own.push(backup);
  return own;
}

/** The last backup before a revision, and the first that has it. */
function around(revision: number, backups: readonly KeptBackup[]) {
  const sorted = backups.toSorted((a, b) => a.manifest.revision - b.manifest.revision);
  return [
    sorted.findLast(({ manifest }) => manifest.revision < revision),
    sorted.find(({ manifest }) => manifest.revision >= revision),
  ];
}

/** A cluster that began anew with the same flags has the id of the old one, whose revisions were others. */
function sinceItBegan(backups: readonly KeptBackup[], revision: number): readonly KeptBackup[] {
  const ofOld = backups.filter(({ manifest }) => manifest.revision > revision);
  return backups.filter(({ manifest }) =>
    ofOld.every((old) => old.manifest.takenAt < manifest.takenAt),
  );
}

const split = (begin: number): string =>
  `That is before the longest run of the newest deletions. Keys were written between them, so it may write outdated values: if a later deletion was a mistake, undo that first. Then go on with the earlier ones. Revision ${begin - 1} is before all of them.`;

const newestOnly = (first: number): string =>
  `That leaves out the deletions before revision ${first}. To undo one of them, name the revision before it.`;

const leased =
  'If keys with a lease were deleted by mistake, name a `--revision` before that, and `--without-lease`. They then never expire, so choose a `--prefix` without locks.';

const lastOnly =
  'That is before the last overwrite. To undo earlier ones too, name the revision before the first that was a mistake.';

const compare =
  'To find older deletions, compare with a backup (`--from FILE`), or search the logs of the members with `drill rescue --deletions`.';

const startedEmpty =
  'If keys are gone, the members may have started without their data, as after a copy into the wrong folder. Delete nothing: `drill diagnose --on FILE` looks for that data.';

function changeText({ revision, kind, keys, first, last }: Change): string {
  const which = keys === 1 ? visible(first) : `${visible(first)} … ${visible(last)}`;
  return `revision ${revision}: ${amount(keys, 'key')} ${kind}, ${which}`;
}

/** etcd stores no times, but backups have both. */
function timeText(revision: number, backups: readonly KeptBackup[]): string {
  const [before, after] = around(revision, backups).map((each) => each?.manifest.takenAt);
  if (before === undefined && after === undefined) return '';
  return ` (${[before && `after ${before}`, after && `before ${after}`].filter(Boolean).join(', ')})`;
}
