import { join } from 'node:path';
import rcompare from 'semver/functions/rcompare.js';
import { copyDatabase, copyLog } from '../backup/rescue/copy-member.ts';
import { becauseOf } from '../backup/rescue/judge/doubt.ts';
import { containerArchives } from '../backup/rescue/member-archive.ts';
import type { Source } from '../backup/rescue/read-folder.ts';
import { examine, rescue } from '../backup/rescue/rescue.ts';
import { withWorkFolder } from '../backup/rescue/work-folder.ts';
import type { Backup } from '../backup/take/take-backup.ts';
import type { Member } from '../cluster/member.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import type { Engine } from '../docker/engine.ts';
import { allSettled } from '../lib/all-settled.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { privateFolder } from '../lib/private-folder.ts';
import type { Stage } from '../run/stage.ts';

/**
 * Rebuilds a backup from the files of the members and the backups of the run, as `drill rescue` does. Fails the drill
 * unless that finds that no acknowledged write is missing.
 */
export async function rescueData({
  cluster,
  folder,
  observe,
}: Pick<Stage, 'cluster' | 'folder' | 'observe'>): Promise<Backup> {
  const to = privateFolder(join(folder, 'backups'));
  const engine = await connectEngine({ env: process.env });
  const members = cluster.present();
  const [newest] = members
    .map(({ image }) => image)
    .toSorted((a, b) => rcompare(a.version, b.version));
  if (newest === undefined) throw new DrillError('The cluster has no member to rescue.');
  const rescued = await withWorkFolder(to, async (work) => {
    const surroundings = {
      work,
      etcdFor: () => Promise.resolve({ kind: 'image' as const, engine, ...newest }),
      warn: (reason: string) => observe('rescue-warning', { reason }),
    };
    const sources = await allSettled(
      members.map((member) => copyFiles(engine, member, join(work, member.name))),
    );
    await using examined = await examine(sources, [to], Infinity, surroundings);
    return await rescue(examined, { to }, surroundings);
  });
  const { file, takenAt, revision, keys } = rescued.manifest;
  const doubts = rescued.doubts.map(({ code }) => code);
  observe('rescued', { file, takenAt, revision, keys, doubts });
  if (doubts.length === 0) return rescued;
  throw new DrillError(
    `The rescue cannot rule out that acknowledged writes are missing, ${becauseOf(doubts)}.`,
    exitCode.violated,
  );
}

/** Copies the database and the log of a member that drill started into the new folder `to`. */
export async function copyFiles(engine: Engine, member: Member, to: string): Promise<Source> {
  const files = {
    dataFolder: '/data/etcd',
    logFolder: member.walDisk ? '/wal/etcd' : '/data/etcd/member/wal',
    archiveOf: containerArchives(engine, member.etcdContainer),
  };
  await copyDatabase(files, to);
  await copyLog(files, to);
  return { name: member.name, dataFolder: to };
}
