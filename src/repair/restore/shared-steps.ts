import { resolve } from 'node:path';
import { takeBackup } from '../../backup/take/take-backup.ts';
import { takeFromAny } from '../../backup/take/take-from-any.ts';
import type { PeekedBackup, VerifiedBackup } from '../../backup/take/verify-backup.ts';
import { targetNow } from '../../cluster/external/target-now.ts';
import { withNewestData } from '../../diagnosis/data/newest.ts';
import { awaitServing } from '../../etcd/await-serving.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { type StatusAnswer, askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { advice, quoted } from '../../lib/advice.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { fromHere } from '../../lib/from-here.ts';
import { nameList } from '../../lib/listed.ts';
import { privateFolder } from '../../lib/private-folder.ts';
import { isTimeout } from '../../lib/wait.ts';
import type { Aside } from '../../record/repair.ts';
import { workFolderOf } from '../data-folder.ts';
import { lockStep, type RepairLock, underLock } from '../lock.ts';
import { refuse } from '../shell.ts';
import type { Step, StepResult } from '../step.ts';
import type { Restorer } from './find-restorer.ts';
import { plansIn } from './progress.ts';
import { type Plan, stateFolder } from './state.ts';
import type { Site, Survey } from './survey.ts';

// What a restore and its undo have in common.

/** How the steps reach the cluster as a client. */
export interface Access {
  /** The cluster file. Absent if drill cannot be a client: then the steps can only be printed. */
  readonly file: string | undefined;
  /** How a script starts drill. */
  readonly program: string;
  /** For a backup of what the cluster has now. */
  readonly saveTo: string;
}

/** A restore, and the cluster as it was when that restore or its undo was planned. */
export interface Planned {
  readonly plan: Plan;
  readonly survey: Survey;
  readonly lock: RepairLock;
  readonly access: Access;
  /** For a script that was written without a look at the hosts: it gives up any restore that it finds unfinished. */
  readonly mayAbandon?: boolean;
}

export interface Restore extends Planned {
  readonly backup: PeekedBackup;
  /** Ends when the whole backup is verified, which goes on beside the first steps. */
  readonly verification: Promise<StepResult & { readonly backup: VerifiedBackup }>;
  /** That was done before the plan, so no step waits for it. */
  readonly isVerified: boolean;
  /** Of the programs that restore. */
  readonly version: string;
  /** By the names of the members. Empty for a script that was written without a look at the hosts. */
  readonly restorers: ReadonlyMap<string, Restorer>;
}

/**
 * Locks every host. It fails if the plan is outdated: because another restore has begun since the survey, or because of
 * `guardOf`.
 */
export function lockHosts(
  { survey, plan, lock, mayAbandon }: Planned,
  guardOf: (site: Site) => readonly string[] = () => [],
): Step {
  const { sites } = survey;
  const known = [plan, ...plansIn(survey)].map(stateFolder);
  const isLatest = [
    'latest=$(ls -t restore-*/plan.json 2>/dev/null | while read -r plan; do [ -e "${plan%/*}/undone" ] || echo "${plan%/*}"; done | head -n 1)',
    `case $latest in '' | ${[...new Set(known)].join(' | ')}) ;; *)`,
    `  [ ! -e ${stateFolder(plan)} ] && [ -e "$latest/finished" ] && [ ! -e "$latest/undoing" ] ||`,
    `    ${refuse('Another restore has begun here, of which this plan knows nothing. Plan again. If that restore is unfinished and must not go on, add --abandon.')}`,
    'esac',
  ];
  return lockStep(lock, {
    hosts: sites.map((site) => ({
      host: site.host,
      guard: [...(mayAbandon ? [] : isLatest), ...guardOf(site), ...(site.migration ?? [])],
    })),
    answering: sites.flatMap(({ place, status }) => (place && status ? place.target : [])),
    locators: sites.filter(({ place }) => place).map((site) => () => targetOf(site)),
  });
}

/** `guard` may refuse to go on with what the members have now. */
export function saveStep(
  sites: readonly Site[],
  { file, program, saveTo }: Access,
  guard?: (answers: readonly StatusAnswer[]) => void,
): Step {
  const backUp = `${program} backup --on ${quoted(file ?? '')} --to ${quoted(saveTo)}`;
  const perform = async (signal: AbortSignal): Promise<StepResult> => {
    const asked = sites.flatMap(({ name, place }) =>
      place ? askStatus({ ...place.target, member: name }) : [],
    );
    const answers = (await Promise.all(asked)).filter(isAnswer);
    guard?.(answers);
    const newest = withNewestData(answers);
    if (newest[0] === undefined)
      return { isSkipped: true, detail: 'skipped, because no member answers' };
    const { revision, clusterId } = newest[0].status;
    const replaced = { revision, clusterId };
    try {
      const savedTo = await save(newest, saveTo, signal);
      return { detail: fromHere(savedTo), facts: { replaced, savedTo: resolve(savedTo) } };
    } catch (error) {
      if (!(error instanceof DrillError || error instanceof EtcdError) || signal.aborted)
        throw error;
      // A cluster that needs a restore often serves no good snapshot.
      return {
        isSkipped: true,
        detail: 'not possible, but its files are kept',
        warnings: [messageOf(error)],
        facts: { replaced },
      };
    }
  };
  return {
    id: 'save',
    title: 'Save what the cluster has now',
    ...(file === undefined && { notes: ['If the cluster still answers, take a backup first.'] }),
    client: {
      perform,
      script: file
        ? [`${backUp} || ${backUp} --from-survivor || echo 'Not possible, but its files are kept.'`]
        : [],
    },
  };
}

async function save(
  newest: readonly StatusAnswer[],
  to: string,
  signal: AbortSignal,
): Promise<string> {
  await using opened = new AsyncDisposableStack();
  const clients = newest.map(({ target }) => opened.use(openClient(target)));
  const request = { folder: privateFolder(to), now: () => new Date(), signal };
  const [source] = clients;
  if (source && newest[0]?.status.leader === undefined)
    return (await takeBackup({ ...request, source, known: undefined })).path;
  // The error has the same reasons.
  return (await takeFromAny(clients, request, () => undefined)).path;
}

/** The folder with this suffix on each of the hosts. */
export const asideOn = (sites: readonly Site[], suffix: string): Aside =>
  sites.map(({ name, host }) => ({
    member: name,
    folder: `${workFolderOf(host.member)}/member.${suffix}`,
  }));

/** API servers first: without etcd they take long to end. */
export function stopSteps(sites: readonly Site[], lock: RepairLock): Step[] {
  const planes = sites.filter(({ host }) => host.controlPlane);
  const steps = [
    {
      id: 'stop-control-plane',
      title: `Stop the control plane on ${nameList(planes)}`,
      commands: planes.map(({ host }) =>
        [underLock(lock, host, []), host.controlPlane?.stop ?? []].flat(),
      ),
    },
    {
      id: 'stop',
      title: `Stop ${nameList(sites)}`,
      commands: sites.map(({ host }) => [underLock(lock, host, []), host.stop]),
    },
  ];
  return steps
    .filter(({ commands }) => commands.length > 0)
    .map((step) => ({ ...step, isOutage: true }));
}

/** Starts the control plane on the hosts of `sites`, and waits for those of `serving`. */
export function controlPlaneSteps(sites: readonly Site[], serving: readonly Site[]): Step[] {
  const planes = sites.filter(({ host }) => host.controlPlane);
  const waited = serving.flatMap(({ host }) => host.controlPlane?.ready ?? []);
  const start = {
    id: 'start-control-plane',
    title: `Start the control plane on ${nameList(planes)}`,
    commands: planes.map(({ host }) => [host.controlPlane?.start ?? []].flat()),
  };
  const ready = {
    id: 'api-servers',
    title: 'Wait until every API server is ready, and lists what etcd has',
    commands: waited.map((each) => [each]),
  };
  return [start, ready]
    .filter(({ commands }) => commands.length > 0)
    .map((step) => ({ ...step, isOutage: true }));
}

/** For a script that cannot ask the members: waits until each has had its database open for five seconds. */
export const awaitRunning = (sites: readonly Site[]): string[] =>
  sites.map(({ name, host: { files, member } }) => {
    const lines = [
      `db=${quoted(`${member.dataFolder}/member/snap/db`)} held=0`,
      'for second in $(seq 120); do',
      '  sleep 1',
      '  if flock -n "$db" true; then held=0; else held=$((held + 1)); fi',
      '  [ $held -lt 5 ] || exit 0',
      'done',
      refuse(`${name} does not keep running. Read its log.`),
    ];
    return files.print({ script: lines.join('\n') });
  });

/** Where a member that was just started is now. */
export async function targetOf({ name, place }: Site): Promise<EtcdTarget> {
  if (place === undefined) throw new Error(`drill is no client of ${name}`);
  return { ...(await targetNow(place)), member: name };
}

/** Waits until the members have a leader. Returns their answers, except from those that refuse the login. */
export async function awaitMembers(
  sites: readonly Site[],
  { file = '' }: Access,
  wait: { readonly withinMs: number; readonly signal: AbortSignal },
): Promise<StatusAnswer[]> {
  const waits = sites.map((site) => awaitServing(site.name, () => targetOf(site), wait));
  const answers = await allSettled(waits).catch((error: unknown) => {
    if (!isTimeout(error)) throw error;
    const message = `${messageOf(error)}. ${advice`diagnose --on ${file}`} says why.`;
    throw new DrillError(message, exitCode.couldNotRun, error);
  });
  return answers.filter((answer) => answer !== undefined);
}

/** etcd reads its whole database before it serves: a minute, and two more for each GiB. */
export const startsWithinMs = (databaseBytes: number): number =>
  60_000 * (1 + Math.round((2 * databaseBytes) / 2 ** 30));
