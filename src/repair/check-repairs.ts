import pTimeout from 'p-timeout';
import { machineName, type MemberLocation } from '../cluster/external/identify-members.ts';
import { Unreachable } from '../cluster/external/ssh.ts';
import { type Obstacle, type RepairChecks, repairNames } from '../diagnosis/state/repairs.ts';
import { askStatus, isAnswer } from '../etcd/locate-member.ts';
import type { MemberStatus } from '../etcd/admin-answers.ts';
import { features } from '../etcd/releases/features.ts';
import { canBump } from '../etcd/restore-tool.ts';
import { DrillError, ifForUser } from '../lib/errors.ts';
import { patientTimers } from '../lib/wait.ts';
import { spaceCheckOf, startChecksOf } from './host-checks.ts';
import { type CheckedHost, NotChecked, openCheckedHost } from './hosts/checked-host.ts';
import { joinSettingsOf } from './replace/join-settings.ts';
import { joinChecksOf } from './replace/replace-steps.ts';
import { requireFit } from './require-fit.ts';
import { requireOneMinor, spaceToStage } from './restore/check-hosts.ts';
import { findRestorer, findToolInPath } from './restore/find-restorer.ts';
import { refuseStartedByHand } from './restore/survey.ts';
import { type Command, runCommand } from './step.ts';

/** What has not ended this long after its result is needed counts as not checked. */
const graceMs = 5000;

/**
 * Begins the checks of `restore` and `replace` on every member, as far as they only read. They start no container. The
 * returned function waits for them only briefly, so that a host that hangs delays nothing else.
 */
export function beginRepairChecks(
  places: readonly MemberLocation[],
): (withinMs?: number) => Promise<RepairChecks[]> {
  const begun = places.map((place) => {
    const member = machineName(place) ?? place.target.member;
    const found: Findings = { member, isUnread: true, obstacles: [], unchecked: new Set() };
    return { found, ended: checkPlace(place, repairsFor(places), found) };
  });
  void Promise.allSettled(begun.map(({ ended }) => ended)); // a bug is thrown with the result
  return async (milliseconds = graceMs) => {
    const waits = begun.map(({ found, ended }) => {
      const fallback = () => void found.unchecked.add('the checks did not end in time');
      return pTimeout(ended, { milliseconds, fallback, customTimers: patientTimers });
    });
    await Promise.all(waits);
    const all = begun.map(({ found }) => found);
    const versions = all.flatMap(({ toolVersion }) => toolVersion ?? []);
    for (const found of all)
      await attempt(found, 'versions', ['restore'], () => requireOneMinor(versions));
    return all.map(({ member, isUnread, obstacles, unchecked }) => ({
      member,
      ...(isUnread && obstacles.length === 0 && { isUnread }),
      obstacles: [...obstacles],
      unchecked: [...unchecked],
    }));
  };
}

/** A single member has no other from which it could be replaced. */
export const repairsFor = (places: readonly MemberLocation[]): Repairs =>
  places.length > 1 ? repairNames : ['restore'];

type Repairs = Obstacle['repairs'];

/** Grows with each check, so that one that hangs loses no earlier result. */
interface Findings {
  member: string;
  isUnread: boolean;
  readonly obstacles: Obstacle[];
  readonly unchecked: Set<string>;
  toolVersion?: string;
}

async function checkPlace(place: MemberLocation, repairs: Repairs, found: Findings): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const asking = askStatus(place.target);
  await attempt(found, 'unfit', repairs, async () => {
    const host = await openCheckedHost(place, opened);
    found.member = host.member.name;
    found.isUnread = false;
    const asked = await asking;
    const status = isAnswer(asked) ? asked.status : undefined;
    refuseStartedByHand(place, host.member, status);
    await checkHost(host, status, repairs, found);
  });
}

/** Runs every check, also after one has failed. */
async function checkHost(
  host: CheckedHost,
  status: Pick<MemberStatus, 'dbSizeBytes'> | undefined,
  repairs: Repairs,
  found: Findings,
): Promise<void> {
  const { member } = host;
  const check = async (code: Obstacle['code'], of: Repairs, work: () => unknown) => {
    const affected = of.filter((name) => repairs.includes(name));
    if (affected.length > 0) await attempt(found, code, affected, work);
  };
  // A backup is as large as the database.
  const sizeBytes = (): number => {
    if (status) return status.dbSizeBytes;
    throw new NotChecked('the space depends on the database, and the member does not answer');
  };
  await check('unfit', repairNames, () => refuseWith(host.unfit));
  await check('toolbox', repairNames, () => refuseWith(host.withoutToolbox));
  await check('settings', ['restore'], () => requireFit(member));
  await check('settings', ['replace'], () => joinSettingsOf(member, []));
  await check('host', repairNames, () => runAll(startChecksOf(host)));
  if (!found.obstacles.some(({ code }) => code === 'settings'))
    await check('join', ['replace'], () => runAll(joinChecksOf(host, joinSettingsOf(member, []))));
  await check('space', ['restore'], () => runCommand(spaceToStage(host, sizeBytes())));
  await check('space', ['replace'], () => runCommand(spaceCheckOf(host, sizeBytes())));
  await check('tools', ['restore'], async () => {
    found.toolVersion = (await findRestorer(host, findToolInPath)).version;
  });
  await check('revision', ['restore'], () => refuseWith(whyNoBump(found.toolVersion)));
}

const whyNoBump = (version: string | undefined): string | undefined =>
  version === undefined || canBump(version)
    ? undefined
    : `etcd ${version} cannot raise the revision, so a restore needs \`--bump-revision 0\` and a restart of every client that watches. Upgrade to ${features['raised revisions'].join(' or ')}, or later.`;

/** Notes why `work` fails. Obstacles with one code are one obstacle, with the first message. */
async function attempt(
  { obstacles, unchecked }: Findings,
  code: Obstacle['code'],
  repairs: Repairs,
  work: () => unknown,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    const { message } = ifForUser(error);
    if (error instanceof NotChecked || error instanceof Unreachable)
      return void unchecked.add(message.replace(/\.$/, ''));
    const same = obstacles.find((each) => each.code === code);
    if (same) same.repairs = [...new Set([...same.repairs, ...repairs])].toSorted();
    else obstacles.push({ code, repairs, message });
  }
}

function refuseWith(message: string | undefined): void {
  if (message !== undefined) throw new DrillError(message);
}

async function runAll(commands: readonly Command[]): Promise<void> {
  for (const each of commands) await runCommand(each);
}
