import { basename } from 'node:path';
import type { Copied } from '../../backup/rescue/copy-cluster.ts';
import { type Folder, isIntact, lastOf, type Log } from '../../backup/rescue/evidence.ts';
import type { Judgement } from '../../backup/rescue/judge/judge.ts';
import type { Standing } from '../../backup/rescue/judge/standing.ts';
import { newDatabase } from '../../backup/rescue/read-database.ts';
import type { Examined } from '../../backup/rescue/rescue.ts';
import { count } from '../../lib/format.ts';

/** What was found of one member or backup. */
export interface Row {
  readonly name: string;
  /** Only with `--on`. */
  readonly state?: string;
  /** Of the log of a member. */
  readonly standing?: Standing;
  readonly database: string;
  readonly log: string;
}

export function memberRows(
  { folders, backups, judgement }: Examined,
  copies: readonly Copied[],
): Row[] {
  const members = folders.map(({ name, database, log }): Row => {
    const standing = judgement.standings.get(name) ?? 'missing';
    const { state, unread } = copies.find((copy) => copy.name === name) ?? {};
    const noLog = state === 'unreachable' ? 'not read' : 'missing';
    return {
      name,
      ...(state && { state }),
      standing,
      database: unread ? 'not read' : databaseText(database, judgement),
      log: log ? logText(log, standing, judgement) : noLog,
    };
  });
  const others = backups.map((backup) => ({
    name: basename(backup.name),
    database: databaseText(backup, judgement),
    log: '–',
  }));
  return [...members, ...others];
}

function databaseText(database: Folder['database'], { witnesses, routes }: Judgement): string {
  if (database === undefined) return 'missing';
  if (database === newDatabase) return 'empty, as on a new disk';
  if (!isIntact(database)) return `damaged: ${database.damage}`;
  const revision = `revision ${count(database.revision)}`;
  if (witnesses.includes(database)) return `whole, ${revision}`;
  const isUnproven = routes.some(
    ({ base, doubts }) =>
      base === database && doubts.some(({ code }) => code === 'unproven-backup'),
  );
  return `${revision}, ${isUnproven ? 'from about the time of a restore' : 'does not fit the log'}`;
}

function logText(log: Log, standing: Standing, { voters }: Judgement): string {
  const last = log.stretches.at(-1);
  const first = log.stretches.find(({ hashes }) => hashes.length > 0) ?? last;
  const end = last && lastOf(last);
  const entries =
    first && end && `entries ${count(first.first)} to ${count(end.index)}, term ${end.term}`;
  const remarks: Record<Standing, string | false | undefined> = {
    whole: voters.length > 0 && !voters.includes(log.memberId) && 'not a voter',
    missing: false,
    damaged:
      log.damage && `damaged at byte ${count(log.damage.offset)} of ${basename(log.damage.file)}`,
    short: 'its end is lost',
    anew: 'created anew on an empty disk',
    'other-history': 'another history',
    unrelated: 'nothing in common with the best log',
  };
  return [entries, remarks[standing]].filter(Boolean).join('; ');
}

/** Backups come below the table, because their names are long. */
export function tableLines(rows: readonly Row[], { logsBegin }: Judgement): string[] {
  const backups = rows.filter(({ standing }) => standing === undefined);
  return [
    ...columnLines(rows.filter((row) => !backups.includes(row))),
    ...backups.map(({ name, database }) => `  The backup ${name}: ${database}`),
    ...(logsBegin ? [`  The logs reach back to ${beginText(logsBegin)}.`] : []),
  ];
}

function beginText({ index, origin }: NonNullable<Judgement['logsBegin']>): string {
  if (origin === 'empty') return 'the start of the cluster on empty disks';
  return origin === 'restored'
    ? 'the restore with which the cluster began'
    : `entry ${count(index)}`;
}

function columnLines(rows: readonly Row[]): string[] {
  const hasStates = rows.some(({ state }) => state !== undefined);
  const all = [{ name: '', state: 'state', database: 'database', log: 'log' }, ...rows];
  const cells = all.map(({ name, state = '', database, log }) =>
    hasStates ? [name, state, database, log] : [name, database, log],
  );
  const widthOf = (column: number): number =>
    Math.max(...cells.map((row) => row[column]?.length ?? 0));
  return cells.map((row) =>
    `  ${row.map((cell, column) => cell.padEnd(widthOf(column))).join('  ')}`.trimEnd(),
  );
}
