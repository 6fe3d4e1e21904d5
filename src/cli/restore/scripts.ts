import { dirname, posix } from 'node:path';
import { type SnapshotSource, standardInput } from '../../backup/packed/snapshot-source.ts';
import { releaseOf } from '../../backup/restore/release-of.ts';
import type { VerifiedBackup } from '../../backup/take/verify-backup.ts';
import type { Rancher } from '../../cluster/external/rancher.ts';
import { Unreachable } from '../../cluster/external/ssh.ts';
import { advice, quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { newLock } from '../../repair/lock.ts';
import { assumedSite } from '../../repair/restore/assumed-hosts.ts';
import { checksOf } from '../../repair/restore/check-hosts.ts';
import { planRestore } from '../../repair/restore/plan.ts';
import { rancherSteps } from '../../repair/restore/rancher-steps.ts';
import { restoreSteps } from '../../repair/restore/restore-steps.ts';
import type { Restore } from '../../repair/restore/shared-steps.ts';
import { findServers } from '../../repair/restore/servers.ts';
import type { Survey } from '../../repair/restore/survey.ts';
import { scriptOf } from '../../repair/script.ts';
import { programShell } from '../../repair/shell.ts';
import { command, type Step } from '../../repair/step.ts';
import { commandLine } from '../command-line.ts';
import { accessOf } from './open-cluster.ts';
import { quotaLines, sourceLines } from './plan-lines.ts';
import { readBump } from './read-bump.ts';
import { onlyForScripts, type RestoreFlags, restoreFlags } from './restore-flags.ts';
import { backupWarnings, leftRunning, warningsAbout } from './short-plan.ts';

/** The steps of a restore, with the checks that drill does for its plan. */
export function restoreScript(
  restore: Restore & { readonly backup: VerifiedBackup },
  warnings: readonly string[],
): string[] {
  const { backup, survey, plan, access } = restore;
  const check = {
    id: 'check',
    title: 'Check the hosts',
    commands: survey.sites.map((site) => checksOf(site, backup.summary, plan)),
    client: {
      perform: async () => undefined,
      script: access.file ? [`${access.program} --version >/dev/null`] : [],
    },
  };
  const again = 'If it ends early, run this script again.';
  return withHead(backup, warnings, [again], [check, ...restoreSteps(restore)]);
}

/**
 * The script for a cluster whose members drill does not know: one of k3s or RKE2, or one that it has no SSH to. Undefined
 * for others. `found` is what drill found with `--on`, or why it found nothing.
 */
export async function scriptWithoutHosts(
  backup: VerifiedBackup,
  found: Survey | DrillError,
  flags: RestoreFlags,
): Promise<string[] | undefined> {
  refuseOwnRestore(backup);
  const distribution = backup.summary.kubernetes?.distribution;
  if (distribution === 'k3s' || distribution === 'rke2')
    return rancherScript(distribution, backup, flags);
  const isWanted = flags.script || (distribution && flags.on === undefined && !flags.yes);
  if (isWanted && lacksSsh(found, flags.on)) return assumedScript(backup, found, flags);
  if (flags['data-dir'] === undefined && flags.unit === undefined) return undefined;
  throw onlyForScripts();
}

const ownRestores = {
  OpenShift: 'with its own script: follow "Restoring to a previous cluster state"',
  Talos: 'with `talosctl bootstrap --recover-from`: follow "Disaster Recovery"',
};

function prepareFirst(path: string, isRaw = false): string {
  const prepare = isRaw
    ? advice`restore ${path} --prepare restore.db --skip-hash-check`
    : advice`restore ${path} --prepare restore.db`;
  return ` That does not raise the revision, so give it the file that ${prepare} writes.`;
}

function refuseOwnRestore({ summary: { kubernetes, path, isRaw } }: VerifiedBackup): void {
  const owner = kubernetes?.otherOwner;
  if (owner !== undefined && owner !== 'service')
    throw new DrillError(
      `This backup is of ${owner}, which restores it ${ownRestores[owner]} in its documentation.${owner === 'Talos' ? prepareFirst(path, isRaw) : ''}`,
    );
}

async function rancherScript(program: Rancher, backup: VerifiedBackup, flags: RestoreFlags) {
  if (flags.yes)
    throw new DrillError(
      `drill does not restore ${program} itself. Run again with \`--script\` instead of \`--yes\`, and read the script before you run it.`,
    );
  const { steps, warnings } = await rancherSteps(
    program,
    backup,
    flags.on,
    prepareCommand(backup, flags),
  );
  const quota = quotaLines(
    backup.summary,
    (bytes) =>
      `see that config.yaml on every server has \`etcd-arg: quota-backend-bytes=${bytes}\` or more`,
  );
  const all = [...backupWarnings(backup), ...leftRunning(backup), ...quota, ...warnings];
  return withHead(backup, all, [onlyKnown], steps);
}

/** Lacks only `--prepare FILE`. Undefined if the revision is to stay. */
function prepareCommand({ summary }: VerifiedBackup, flags: RestoreFlags): string | undefined {
  const { etcdutl, etcd, 'skip-hash-check': skipHashCheck } = flags;
  const bump = readBump(flags);
  if (bump === 0) return undefined;
  return commandLine('restore', restoreFlags, {
    file: summary.path,
    ...(etcdutl && { etcdutl }),
    ...(etcd && { etcd }),
    ...(bump && { 'bump-revision': bump }),
    'skip-hash-check': skipHashCheck,
  });
}

/** Even the certificates of a cluster file may be on a host. */
function lacksSsh(found: Survey | DrillError, file: string | undefined): boolean {
  if (!(found instanceof DrillError)) return found.sites.length === 0;
  return file === undefined || found instanceof Unreachable;
}

async function assumedScript(
  backup: VerifiedBackup,
  found: Survey | DrillError,
  flags: RestoreFlags,
) {
  const { servers, warnings } = await findServers(backup, flags.on);
  const isKubeadm = backup.summary.kubernetes?.distribution === 'kubeadm';
  const { unit = isKubeadm ? undefined : 'etcd.service', 'data-dir': given = '/var/lib/etcd' } =
    flags;
  if (!posix.isAbsolute(given))
    throw new DrillError(`\`--data-dir ${given}\`: expected an absolute path on the hosts.`);
  const version = releaseOf(backup, servers);
  if (version === undefined)
    throw new DrillError(
      'The backup does not tell its version of etcd. Restore it with `--on` or `--member`.',
    );
  const dataFolder = posix.resolve(given);
  const sites = servers.map((server) => assumedSite(server, { unit, dataFolder }));
  const survey = { sites, unreachable: [], listed: [] };
  const plan = planRestore(backup, survey, [version], {
    bump: readBump(flags),
    newAddresses: true,
    oldClusterStopped: true,
    abandon: true,
    waysOut: () => [],
  });
  const access = accessOf(flags, dirname(backup.summary.path));
  const restore = {
    plan,
    backup,
    survey,
    version,
    restorers: new Map(),
    lock: newLock('restore', flags['break-lock'], new AsyncDisposableStack()),
    verification: Promise.resolve({ backup }),
    isVerified: true,
    mayAbandon: flags.abandon,
    access: found instanceof DrillError ? { ...access, file: undefined } : access,
  };
  const assumed = `drill has not asked the hosts, and assumes ${unit ?? 'the static pod of kubeadm'} with its data in ${dataFolder}. The first step checks that.`;
  return restoreScript(restore, [assumed, onlyKnown, ...warnings, ...warningsAbout(restore)]);
}

const onlyKnown =
  'The script knows only the members in the backup. Stop those that joined later, and let them join again afterwards.';

const withHead = (
  backup: VerifiedBackup,
  warnings: readonly string[],
  notes: readonly string[],
  steps: readonly Step[],
): string[] =>
  scriptOf(
    [
      ...sourceLines(backup.summary.path, backup).filter((line) => !line.includes('WARNING')),
      ...warnings.map((warning) => `WARNING: ${warning.trim()}`),
      'Run it with `sh` on this machine. Old data is moved aside, not deleted.',
      ...notes,
    ],
    [...unpackSteps(backup.summary), ...steps],
  );

/** A pipe hides that its first program fails, so the script tries that before it changes anything. */
function unpackSteps({ path, copy }: SnapshotSource): Step[] {
  if (path === standardInput)
    throw new DrillError(
      'A script cannot read the pipe again. Save the backup, and name the file.',
    );
  const unpack = copy?.command?.map(quoted).join(' ');
  if (unpack === undefined) return [];
  const check = command(programShell('this machine', ['sh']), [`${unpack} >/dev/null`]);
  return [{ id: 'unpack', title: 'Check that the backup unpacks', commands: [[check]] }];
}
