import { basename } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { requireBackup } from '../backup/take/require-backup.ts';
import { requireRoom, withoutStopOfPods } from '../cluster/external/admission.ts';
import { readClusterFile } from '../cluster/external/cluster-file.ts';
import {
  type IdentifiedMember,
  identifyMembers,
  machineName,
  type MemberLocation,
} from '../cluster/external/identify-members.ts';
import { votersAmong } from '../cluster/external/spec-of.ts';
import { type SurveyedMember, survey } from '../cluster/external/survey.ts';
import { requireLinks, warningsFor } from '../cluster/external/warnings.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import type { Login } from '../diagnosis/commands.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { visible } from '../lib/format.ts';
import type { Cell } from '../run/cells.ts';
import { requireSuitable } from '../run/external-drills.ts';
import { loginOf } from './diagnose/login.ts';
import type { Images } from './prepare-engine.ts';
import type { GuestFlags, RunFlags } from './run-flags.ts';
import { warnings } from './screen.ts';

/** The members in a cluster file: who they are, and what drill can do to them. */
export async function membersIn(path: string, allowsStop = false): Promise<SurveyedMember[]> {
  const places = await readClusterFile(path, process.env);
  const members = await surveyPlaces(places, loginOf({ on: path }, process.env));
  return allowsStop ? members : withoutStopOfPods(members, path);
}

/** The same for any members. Prints what people should know about the cluster. */
export async function surveyPlaces(
  places: readonly MemberLocation[],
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

/** Checks that the drill suits an external cluster, that there is a backup, and that somebody wants it. */
export async function admit(
  flags: RunFlags,
  cell: Cell,
  members: readonly SurveyedMember[],
): Promise<void> {
  requireSuitable(cell, members);
  await requireRoom(members, loginOf({ on: flags.on }, process.env));
  if (!cell.scenario.definition.harmless) await agree(cell.drill, flags.on ?? '', members, flags);
}

/** Requires a backup, intact links, and somebody who wants `what` to happen to the cluster in the file `path`. */
export async function agree(
  what: string,
  path: string,
  members: readonly SurveyedMember[],
  flags: GuestFlags,
): Promise<void> {
  const waiver = 'add `--without-backup` (in a game day, set `backup: false` in the plan)';
  if (!flags['without-backup'])
    await requireBackup(members, path, flags.backup ?? 'backups', waiver);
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
