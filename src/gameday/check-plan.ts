import { accessSync, constants, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { openSnapshot } from '../backup/snapshot/open-snapshot.ts';
import { needsRoot } from '../backup/take/acknowledged.ts';
import { backupsIfAny, type KeptBackup } from '../backup/take/backup-folder.ts';
import { oldestBackupMs, identityOf } from '../backup/take/newest-backup.ts';
import { openBackup } from '../backup/take/open-backup.ts';
import {
  requireExternal,
  requireHealthy,
  requirePossible,
} from '../cluster/external/guard-faults.ts';
import { requireLinks, whyNotWrite } from '../cluster/external/warnings.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { readHealth } from '../cluster/health.ts';
import { openClient } from '../etcd/client.ts';
import type { Login } from '../diagnosis/commands.ts';
import { readCluster } from '../diagnosis/read-cluster.ts';
import type { ClusterState } from '../diagnosis/state.ts';
import { neverStarted } from '../etcd/find-members.ts';
import { faultNamed } from '../faults/registry.ts';
import { formatDuration } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import { checkConditions, checkProbes, checkSettling } from './check-conditions.ts';
import { startHeartbeat } from './heartbeat.ts';
import { requireNewest } from './choose-backup.ts';
import { type Plan, type Stage, stageTitle } from './plan.ts';
import type { Precondition } from './precondition.ts';
import { requireEtcd } from './require-etcd.ts';
import { problemWith, resolveDrill } from './resolve-drill.ts';
import { isOwnDrill, problemOfStrike, type Voters } from './try-strike.ts';

/** Checks every stage and condition of a plan against its running cluster. Breaks nothing. */
export async function checkPlan(
  plan: Plan,
  members: readonly SurveyedMember[],
  login: Login,
  electionMs: number,
): Promise<Precondition[]> {
  const { state } = await readCluster(members.map(({ target }) => target));
  const stages = await checkStagesOn(plan, members, state, electionMs);
  const health = plan.stages.some(({ drill, fault }) => drill ?? fault)
    ? [await checkHealth(members)]
    : [];
  await using heartbeat = await startHeartbeat(members.map(({ target }) => target));
  const room = {
    what: 'Room for the writes of drill',
    problem: heartbeat.refusal() ?? (await whyNotWrite(members, login)),
  };
  const conditions = await checkConditions(plan, heartbeat);
  const probes = await checkProbes(
    plan,
    members.map(({ target }) => target),
  );
  return [...health, room, ...stages, ...conditions, ...probes, ...(await checkSettling(plan))];
}

/** Whether each stage can run on these members. Exported for its test. */
export function checkStagesOn(
  plan: Plan,
  members: readonly SurveyedMember[],
  { lacksRoot }: Pick<ClusterState, 'lacksRoot'>,
  electionMs: number,
): Promise<Precondition[]> {
  const absent = (members[0]?.listed ?? []).filter((each) => neverStarted(each) && !each.isLearner);
  const voters: Voters = {
    members: members.map(({ name, info, lacks }) => ({ name, isLearner: info.isLearner, lacks })),
    absent: absent.length,
    electionMs,
  };
  return checkStages(plan, voters, members, (stage) =>
    possibleProblem(stage, members, lacksRoot === true),
  );
}

/** Asks the guards that precede every fault. */
async function checkHealth(members: readonly SurveyedMember[]): Promise<Precondition> {
  // A learner that is cut off looks healthy, and no stage needs it.
  const what = `Health of the ${members.some(({ info }) => info.isLearner) ? 'voters' : 'members'}`;
  await using clients = new AsyncDisposableStack();
  const asked = members.map(({ name, target }) => ({
    name,
    health: () => readHealth(clients.use(openClient(target))),
  }));
  try {
    await requireHealthy(asked);
    const unseen = await requireLinks(members);
    return { what: unseen ? `${what} (not checked: ${unseen})` : what, problem: undefined };
  } catch (error) {
    return { what, problem: messageOf(error) };
  }
}

/** Checks a plan that starts its own cluster, whose members are m1, m2 and so on. */
export async function checkOwnCluster(plan: Plan, size: number): Promise<Precondition[]> {
  const members = Array.from({ length: size }, (_, index) => ({
    name: `m${index + 1}`,
    isLearner: false,
    lacks: {},
  }));
  return [
    ...(await checkStages(plan, { members, absent: 0 }, [], async () => undefined)),
    ...(await checkConditions(plan)),
    ...(await checkSettling(plan)),
  ];
}

const checkStages = (
  { stages }: Plan,
  voters: Voters,
  running: readonly SurveyedMember[],
  problemOf: (stage: Stage) => Promise<string | undefined>,
): Promise<Precondition[]> =>
  Promise.all(
    stages.map(async (stage, index): Promise<Precondition> => ({
      what: `${stageTitle(stage)}${await checkedLater(stage)}`,
      at: ['stages', index, 'target'],
      problem:
        (await problemOf(stage)) ??
        (await problemOfStrike(stage, voters)) ??
        folderProblem(stage) ??
        (await backupProblem(stage, stages.slice(0, index), running)),
    })),
  );

/** What shows only when a stage runs, as the end of its title. */
async function checkedLater(stage: Stage): Promise<string> {
  const { drill, fault, exercise } = stage;
  if (exercise !== undefined) return ' (its images are built when it runs: try it once before)';
  if (isOwnDrill(stage)) return ' (its targets and the quorum are checked when it runs)';
  const { external = [], isControl } = drill === undefined ? {} : await resolveDrill(stage);
  const names = fault === undefined ? external.map(({ kind }) => kind.name) : [fault];
  const notes = [
    isControl && 'with the settings of its control, it is expected to fail',
    names.some((name) => faultNamed(name).needs.includes('in the kernel')) &&
      'what it needs of the kernel is checked when it runs',
  ].filter(Boolean);
  return notes.length > 0 ? ` (${notes.join('; ')})` : '';
}

/** Why a backup cannot be saved. Its folder is created on the day. */
function folderProblem({ backup }: Stage): string | undefined {
  if (backup === undefined) return undefined;
  let nearest = backup;
  while (!existsSync(nearest)) nearest = dirname(nearest);
  // The slash rejects a file.
  const reason = problemWith(() => accessSync(`${nearest}/`, constants.W_OK | constants.X_OK));
  return reason && `Cannot write to ${backup}: ${reason}. Choose another folder.`;
}

/** A rehearsal needs a backup, which an earlier stage may take. If none is `running` yet, it may be of any cluster. */
async function backupProblem(
  { rehearse, etcd }: Stage,
  earlier: readonly Stage[],
  running: readonly SurveyedMember[],
): Promise<string | undefined> {
  if (rehearse === undefined) return undefined;
  try {
    const saved = earlier.flatMap(({ backup }) => backup ?? []);
    // On a day that starts its cluster, the backups in the folder itself count before those below.
    const looksBelow = running.length > 0 || (await backupsIfAny(rehearse)).length === 0;
    if (
      saved.includes(rehearse) ||
      (looksBelow && saved.map((each) => dirname(each)).includes(rehearse))
    ) {
      const version = running[0]?.status.storageVersion ?? '';
      await requireEtcd(etcd, { clusterVersion: '', path: 'The backup of the day', version });
      return undefined;
    }
    const { path } = await requireNewest(rehearse, identityOf(running), running.length === 0);
    await using backup = await openBackup(path);
    const snapshot = await openSnapshot(backup);
    await requireEtcd(etcd, snapshot);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Why drill cannot run a stage on these members. */
async function possibleProblem(
  stage: Stage,
  members: readonly SurveyedMember[],
  lacksRoot: boolean,
): Promise<string | undefined> {
  const { drill, fault } = stage;
  if (fault !== undefined) return problemWith(() => requirePossible(faultNamed(fault), members));
  if (stage.backup !== undefined) return lacksRoot ? needsRoot : undefined;
  if (drill === undefined) return undefined;
  const { external } = await resolveDrill(stage);
  // `converges` judges every drill.
  const compares = members.filter(({ info }) => !info.isLearner).length > 1;
  return (
    problemWith(() => requireExternal(drill, external, members)) ??
    (lacksRoot && compares
      ? `${drill} would be inconclusive: etcd lets only users with the role root compare the data of members. Name one with \`user\` in the cluster file.`
      : undefined)
  );
}

/** Why a backup that is recent enough now is not when it is needed. */
export function expiryProblem(
  { path, manifest }: KeptBackup,
  neededAtMs: number,
  nowMs: number,
): string | undefined {
  const leftMs = Date.parse(manifest.takenAt) + oldestBackupMs - nowMs;
  if (leftMs >= neededAtMs) return undefined;
  return `The newest backup, ${path}, is too old in ${formatDuration(leftMs)}, and a stage needs it in about ${formatDuration(neededAtMs)}. Take one, or begin with a \`backup\` stage.`;
}
