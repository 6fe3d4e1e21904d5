import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import minorOf from 'semver/functions/minor.js';
import { backupPath } from '../../backup/packed/snapshot-source.ts';
import { chooseBump } from '../../backup/restore/choose-bump.ts';
import { findTool } from '../../backup/restore/find-tool.ts';
import { releaseOf } from '../../backup/restore/release-of.ts';
import { preparedMember } from '../../backup/snapshot/prepared.ts';
import { refuseNewer } from '../../backup/snapshot/refuse-newer.ts';
import { manifestPath } from '../../backup/take/manifest.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { canBump } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { chooseBackup, namedBackup } from '../../repair/restore/choose-backup.ts';
import { prepareSnapshot } from '../../repair/restore/prepare-snapshot.ts';
import { interruptSignal } from '../interrupt.ts';
import { say } from '../screen.ts';
import { withMomentSaved } from './choose-moment.ts';
import { sourceLines } from './plan-lines.ts';
import type { RestoreFlags } from './restore-flags.ts';
import { backupWarnings } from './short-plan.ts';

/** `restore --prepare`: writes a snapshot for a restore command that cannot raise the revision. */
export async function prepareRestore(flags: RestoreFlags, target: string): Promise<void> {
  if (flags['bump-revision'] === 0)
    throw new DrillError(
      '`--prepare` raises the revision, and `--bump-revision 0` keeps it. To keep it, restore the backup as it is.',
    );
  const to = resolve(target);
  const taken = [to, manifestPath(to)].find((path) => existsSync(path));
  if (taken !== undefined)
    throw new DrillError(`${taken} exists, and \`--prepare\` replaces nothing. Name a new file.`);
  const given = backupPath((await withMomentSaved(flags)).file);
  const isFolder = statSync(given, { throwIfNoEntry: false })?.isDirectory();
  const choice = isFolder ? await chooseBackup(given, []) : namedBackup(given);
  await using file = await choice.read(() => openBackup(choice.path));
  const skipHashCheck = flags['skip-hash-check'];
  const backup = await choice.read(() => verifyBackup(file, { skipHashCheck }));
  const { summary } = backup;
  const tool = await toolFor(backup, flags);
  const signal = interruptSignal({
    doing: 'removing the incomplete file',
    left: 'the next `--prepare` into that folder removes the incomplete file',
  });
  const bump = flags['bump-revision'] ?? chooseBump(summary);
  const revision = await prepareSnapshot(summary, { to, tool, bump, signal });
  say(
    ...sourceLines(summary.path, backup).filter((line) => !line.includes('WARNING')),
    ...backupWarnings(backup).map((warning) => `WARNING: ${warning}`),
    `Prepared ${target}: ${amount(summary.keys, 'key')} at revision ${revision}, with all older revisions compacted.`,
    'Give this file to the restore command of your distribution, in place of the backup.',
    'It serves one restore: a second one would repeat revisions that clients have seen. Delete it afterwards, and prepare a new file for the next restore.',
  );
}

async function toolFor(backup: VerifiedBackup, { etcdutl, etcd }: RestoreFlags) {
  const { summary } = backup;
  // If the release of the cluster cannot raise the revision, a later one of its minor version can.
  const usual = [backup, { summary }]
    .map((known) => releaseOf(known, [preparedMember]))
    .find((release) => release !== undefined && canBump(release));
  const tool = await findTool({ etcdutl, etcd, usual, announce: printSteps(process.stderr) });
  if (!canBump(tool.version))
    throw new DrillError(
      `${tool.program} ${tool.version} cannot raise the revision. Name a newer tool with \`--etcdutl\` or \`--etcd\`.`,
    );
  const isNamed = etcdutl !== undefined || etcd !== undefined;
  if (!isNamed && usual !== undefined && minorOf(tool.version) !== minorOf(usual))
    throw new DrillError(
      `The cluster ran etcd 3.${minorOf(usual)}, but drill found only ${tool.program} ${tool.version}. Name the \`etcdutl\` of your etcd with \`--etcdutl FILE\`.`,
    );
  refuseNewer(summary, tool.version);
  return tool;
}
