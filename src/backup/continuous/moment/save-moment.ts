import { basename } from 'node:path';
import { DrillError, exitCode, explained, ifForUser } from '../../../lib/errors.ts';
import { drillVersion } from '../../../lib/version.ts';
import { nameAsBackup } from '../../rescue/save-backup.ts';
import { withWorkFolder } from '../../rescue/work-folder.ts';
import type { SnapshotSummary } from '../../snapshot/open-snapshot.ts';
import { hashBytes } from '../../snapshot/snapshot-file.ts';
import { backupsIfAny } from '../../take/backup-folder.ts';
import type { Manifest, Taken } from '../../take/manifest.ts';
import { openBackup } from '../../take/open-backup.ts';
import { nameOf } from '../../take/take-backup.ts';
import { requireIntact, type VerifiedBackup, verifyBackup } from '../../take/verify-backup.ts';
import { type Base, basesFor, type Catalog } from '../files/chains.ts';
import { DamagedChanges } from '../files/read-changes.ts';
import { type Moment, unreachable } from './find-moment.ts';
import { replayChanges } from './replay-changes.ts';
import type { EtcdFor } from './replay-etcd.ts';
import { placeText, positionOfBase } from './spans.ts';
import { type Survey, surveyChanges } from './survey.ts';

export interface Surroundings {
  /** The folder for the result and the copies of the replay. */
  readonly to: string;
  readonly etcdFor: EtcdFor;
  readonly warn: (message: string) => void;
  readonly signal?: AbortSignal | undefined;
}

export interface SavedMoment extends Taken {
  /** The full backup that it was made from. It is that backup itself if no change follows. */
  readonly base: Base;
  readonly survey: Survey;
}

/** Makes an ordinary backup of a moment, unless there is one. The `DrillError` names what can be had instead. */
export async function saveMoment(
  moment: Moment,
  catalog: Catalog,
  surroundings: Surroundings,
): Promise<SavedMoment> {
  await using opened = new AsyncDisposableStack();
  const { base, verified } = await firstIntact(moment, catalog, surroundings, opened);
  const survey = surveyOf(moment, base);
  if (survey.rounds.length === 0) return { ...base, base, survey };
  const saved =
    (await savedBefore(moment, base, surroundings)) ??
    (await replayed(moment, { base, verified, survey }, surroundings).catch((error: unknown) => {
      throw withoutReplay(ifForUser(error), base);
    }));
  return { ...saved, base, survey };
}

/** An older full backup of the chain leads to the same moment, only more slowly. */
async function firstIntact(
  { chain, position }: Moment,
  { chains }: Catalog,
  { warn }: Surroundings,
  opened: AsyncDisposableStack,
): Promise<{ readonly base: Base; readonly verified: VerifiedBackup }> {
  for (const base of basesFor(chain, position.revision))
    try {
      return { base, verified: await verifyBackup(opened.use(await openBackup(base.path))) };
    } catch (error) {
      warn(ifForUser(error).message);
    }
  const why = `No intact full backup leads to ${placeText(position)}.`;
  throw unreachable(why, chains.slice(0, chains.indexOf(chain)));
}

function surveyOf({ chain, position }: Moment, base: Base): Survey {
  try {
    return surveyChanges(chain, { after: base.manifest.revision, last: position.revision });
  } catch (error) {
    if (!(error instanceof DamagedChanges)) throw error;
    throw unreachable(error.message, [{ ...chain, bases: [base] }]);
  }
}

async function savedBefore(
  { position }: Moment,
  base: Base,
  { to, warn }: Surroundings,
): Promise<Taken | undefined> {
  const same = (await backupsIfAny(to)).filter(
    ({ manifest: { revision, replayed: from } }) =>
      revision === position.revision && from?.sha256 === base.manifest.sha256,
  );
  for (const saved of same)
    try {
      await requireIntact(saved.path);
      return saved;
    } catch (error) {
      warn(`${ifForUser(error).message} drill replays the changes again.`);
    }
  return undefined;
}

async function replayed(
  { chain, position }: Moment,
  { base, verified, survey }: { base: Base; verified: VerifiedBackup; survey: Survey },
  { to, etcdFor, signal }: Surroundings,
): Promise<Taken> {
  const etcd = await etcdFor(verified);
  const goal = { revision: position.revision, keys: position.keys - (base.manifest.lostKeys ?? 0) };
  const replay = async (folder: string): Promise<Taken> => {
    const route = { chain, base: verified.summary, survey, goal };
    const summary = await replayChanges(route, { etcd, folder, signal });
    signal?.throwIfAborted();
    return nameAsBackup(summary.path, manifestOf(summary, base.manifest, position.currentMs), to);
  };
  return explained(
    () => withWorkFolder(to, replay),
    (reason) =>
      `Could not replay the changes in ${to}: ${reason}. Check that its disk has room for two copies of the database.`,
  );
}

function manifestOf(summary: SnapshotSummary, base: Manifest, currentMs: number): Manifest {
  const { revision, keys, sha256, orphanedKeys } = summary;
  const { alarms: _disarmed, orphanedKeys: _counted, ...inherited } = base;
  const takenAt = new Date(currentMs).toISOString();
  return {
    ...inherited,
    drillVersion,
    file: nameOf(takenAt, revision),
    takenAt,
    verifiedAt: new Date().toISOString(),
    sizeBytes: summary.sizeBytes + hashBytes,
    sha256,
    revision,
    acknowledgedRevision: revision,
    keys,
    storageVersion: summary.version,
    ...(orphanedKeys && { orphanedKeys }),
    replayed: { file: base.file, sha256: base.sha256 },
  };
}

function withoutReplay(error: DrillError, base: Base): DrillError {
  if (error.code === exitCode.interrupted) return error;
  return new DrillError(
    `${error.message}\nWithout a replay, the newest moment is ${placeText(positionOfBase(base))}. To use it, name ${basename(base.path)} instead of the folder.`,
    exitCode.couldNotRun,
    error,
  );
}
