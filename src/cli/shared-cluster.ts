import { basename, join, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import minorOf from 'semver/functions/minor.js';
import { backupsIfAny } from '../backup/take/backup-folder.ts';
import {
  identityOf,
  newestBackup,
  newestFinds,
  oldestBackupMs,
  whyForeign,
} from '../backup/take/newest-backup.ts';
import { requireIntact } from '../backup/take/verify-backup.ts';
import { readClusterFile } from '../cluster/external/cluster-file.ts';
import { settingOf } from '../etcd/settings.ts';
import { requireExternal } from '../cluster/external/guard-faults.ts';
import {
  type IdentifiedMember,
  identifyMembers,
  machineName,
  type Place,
} from '../cluster/external/identify-members.ts';
import { timeoutsOf } from '../cluster/external/member-timeouts.ts';
import { type SurveyedMember, survey } from '../cluster/external/survey.ts';
import { requireLinks, warningsFor, whyNotWrite } from '../cluster/external/warnings.ts';
import { type ClusterSpec, parseClusterSpec } from '../cluster/spec.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import type { Login } from '../diagnosis/commands.ts';
import { isSwitchedOn } from '../etcd/is-switched-on.ts';
import { advice } from '../lib/advice.ts';
import { formatDuration } from '../lib/duration.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { lacksKeys } from '../facts/lacks-keys.ts';
import { visible } from '../lib/format.ts';
import { type Cell, etcdSettings, settled } from '../run/cells.ts';
import { loginOf } from './diagnose/login.ts';
import type { Images } from './prepare-engine.ts';
import type { GuestFlags, RunFlags } from './run-flags.ts';
import { warnings } from './screen.ts';

/** The members in a cluster file: who they are, and what drill can do to them. */
export async function membersIn(path: string, allowsStop = false): Promise<SurveyedMember[]> {
  const places = await readClusterFile(path, process.env);
  const members = await surveyPlaces(places, loginOf({ on: path }, process.env));
  if (allowsStop) return members;
  const hold = `if drill dies, a pod stays stopped until ${advice`fault heal --all --on ${path}`}. Confirm that with \`--allow-stop\` (in a game day, with \`allowStop: true\` in the plan)`;
  return members.map((each) => (each.pod ? { ...each, lacks: { hold, ...each.lacks } } : each));
}

/** The same for any members. Prints what people should know about the cluster. */
export async function surveyPlaces(
  places: readonly Place[],
  login: Login,
): Promise<SurveyedMember[]> {
  const members = await survey(await identifyMembers(places), printSteps(process.stderr));
  const unread = members.flatMap((member) => member.warnings ?? []);
  for (const warning of [...unread, ...(await warningsFor(members, login))])
    warnings.write(`drill: Warning: ${visible(warning)}\n`);
  return members;
}

/** Throws for flags that only make sense for a cluster that drill starts. */
export function refuseOwnClusters(flags: RunFlags): void {
  const { members, etcd, cluster, tls, auth, kubernetes, keep, matrix } = flags;
  const given = Object.entries({
    members: members.length > 0,
    etcd: etcd.length > 0,
    cluster: cluster.length > 0,
    tls,
    auth,
    kubernetes,
    keep,
    matrix,
    'keep-data': flags['keep-data'],
    'power-cuts': flags['power-cuts'] !== undefined,
  }).find(([, isGiven]) => isGiven);
  if (given)
    throw new DrillError(
      `\`--${given[0]}\` is for clusters that drill starts. Remove it, or \`--on ${flags.on}\`.`,
    );
}

/** Checks that the drill suits a shared cluster, that there is a backup, and that somebody wants it. */
export async function admit(
  flags: RunFlags,
  cell: Cell,
  members: readonly SurveyedMember[],
): Promise<void> {
  const { drill, source, scenario } = cell;
  const { external, harmless } = scenario.definition;
  requireExternal(source, external && settled(external, cell), members);
  await requireRoom(members, flags.on);
  if (!harmless) await agree(drill, flags.on ?? '', members, flags);
}

/** Throws if the cluster has no room for the writes of drill. */
export async function requireRoom(
  members: readonly SurveyedMember[],
  on: string | undefined,
): Promise<void> {
  const reason = await whyNotWrite(members, loginOf({ on }, process.env));
  if (reason !== undefined) throw new DrillError(reason);
}

/** Requires a backup, intact links, and somebody who wants `what` to happen to the cluster in the file `path`. */
export async function agree(
  what: string,
  path: string,
  members: readonly SurveyedMember[],
  flags: GuestFlags,
): Promise<void> {
  await requireBackup(members, path, flags);
  const unseen = await requireLinks(members);
  if (unseen) warnings.write(`drill: Warning: Not checked: ${visible(unseen)}.\n`);
  const name = clusterName(path);
  const addresses = members.map(({ target }) => target.address).join(', ');
  const notices = members.flatMap(({ notice }) => notice ?? []);
  const warning = [`${what} breaks the running cluster ${name} (${addresses}).`, ...notices];
  await confirm(name, warning.join('\n'), flags);
}

/** `staging` for `clusters/staging.yaml`. */
export const clusterName = (path: string): string => basename(path).replace(/\.ya?ml$/, '');

/** What reports say about the images of a cluster that drill did not start. */
export function imagesOf(members: readonly IdentifiedMember[]): Images {
  const [first = unknownImage, ...others] = members.map((member) => ({
    reference: machineName(member) ?? member.target.address,
    version: member.status.version,
    source: 'running cluster',
  }));
  return { images: [first, ...others], laterImages: [] };
}

const unknownImage = { reference: '', version: '', source: '' };

/** The size and the versions of a cluster, which learners do not change, as flags: merged results name them. */
export function flagsAbout(
  members: readonly IdentifiedMember[],
): Pick<RunFlags, 'members' | 'etcd'> {
  const voters = votersAmong(members);
  const versions = new Set(voters.map(({ status }) => status.version));
  return { members: [voters.length], etcd: [[...versions].join(',')] };
}

const votersAmong = <M extends IdentifiedMember>(members: readonly M[]): readonly M[] =>
  members.filter(({ info }) => !info.isLearner);

/** The settings that checks need to know. The longest timeouts count, because any voter may have to campaign. */
export function specOf(members: readonly SurveyedMember[]): ClusterSpec {
  const voters = votersAmong(members);
  // One member without pre-vote can depose a leader. Without the setting, the version decides.
  const preVotes = voters
    .flatMap(({ invocation }) => (invocation ? [settingOf(invocation, 'pre-vote')] : []))
    .map((value) => value && isSwitchedOn(value));
  const ofAll = preVotes.every(Boolean) ? preVotes[0] : undefined;
  const preVote = preVotes.includes(false) ? false : ofAll;
  return parseClusterSpec({
    members: voters.length,
    ...(typeof preVote === 'boolean' && { preVote }),
    ...timeoutsOf(members, Math.max),
  });
}

/** A notice for each parameter that only changes the cluster that drill would start. */
export const ignoredSettings = (cell: Cell): string[] =>
  etcdSettings(cell).map(
    (setting) =>
      `\`--set ${setting}\` does not change the settings of etcd, because drill did not start this cluster.`,
  );

/** Requires a backup of this cluster that is intact and less than a day old; `waiver` says how to do without. */
export async function requireBackup(
  members: readonly IdentifiedMember[],
  file: string,
  { backup = 'backups', 'without-backup': isWaived }: Partial<GuestFlags>,
  waiver = 'add `--without-backup` (in a game day, set `backup: false` in the plan)',
): Promise<void> {
  if (isWaived || members.length === 0) return;
  const folder = resolve(backup);
  const backups = await backupsIfAny(folder);
  const cluster = identityOf(members);
  const { clusterId, revision, askedMs: nowMs } = cluster;
  const { lostKeys, staleMembers } = newestFinds(backups, cluster) ?? {};
  const damage = lostKeys
    ? lacksKeys(lostKeys)
    : staleMembers &&
      members.some(({ status }) => minorOf(status.version) >= 7) &&
      'has members that the cluster did not list, and etcd 3.7 counts those for the quorum after a restart. If one was being removed at that time, take a new backup';
  if (damage)
    throw new DrillError(
      `The newest backup ${damage}. ${advice`diagnose --on ${file} --backup ${join(backup)}`} says what to do.`,
    );
  const newest = newestBackup(backups, nowMs, clusterId);
  const refuse = (what: string): never => {
    const take = advice`backup --on ${file} --to ${join(backup)}`;
    throw new DrillError(`${what}. Take one with ${take}, or ${waiver}.`);
  };
  if (newest === undefined)
    return refuse(`There is no complete backup of this cluster in ${folder}`);
  const { path, manifest } = newest;
  const ageMs = nowMs - Date.parse(manifest.takenAt);
  if (ageMs > oldestBackupMs) refuse(`The newest backup, ${path}, is ${formatDuration(ageMs)} old`);
  const foreign = await whyForeign(newest, cluster);
  if (foreign === 'higher-revision')
    refuse(
      `The newest backup, ${path}, ends at revision ${manifest.revision}, but the cluster is at ${revision}: it began anew since, or is another one`,
    );
  await requireIntact(path);
  if (foreign === 'other-data')
    refuse(
      `The newest backup, ${path}, has other data than the cluster had at revision ${manifest.revision}: the cluster was rebuilt or restored since, or is another one`,
    );
}

/** On a terminal, people type the name of the cluster; schedules need `--yes`. */
async function confirm(name: string, what: string, { yes }: GuestFlags): Promise<void> {
  if (yes) return;
  if (!process.stdin.isTTY)
    throw new DrillError(`${what} Nobody can confirm it here: add \`--yes\`.`);
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const typed = await lines.question(`${what}\nType ${name} to continue: `).catch(() => {
      // Ctrl-C or Ctrl-D.
      throw new DrillError('You did not confirm, so nothing was changed.', exitCode.interrupted);
    });
    if (typed.trim() !== name)
      throw new DrillError(`You typed "${typed}", so nothing was changed.`);
  } finally {
    lines.close();
  }
}
