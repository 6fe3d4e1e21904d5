import { backupsIn } from '../../backup/take/backup-folder.ts';
import { newestOf, identityOf } from '../../backup/take/newest-backup.ts';
import type { SurveyedMember } from '../../cluster/external/survey.ts';
import { checkOwnCluster, checkPlan, expiryProblem } from '../../gameday/check-plan.ts';
import { backupNeededAtMs, durationOf } from '../../gameday/estimates.ts';
import { notify, receiverName } from '../../gameday/notify.ts';
import { type Plan, startsCluster } from '../../gameday/plan.ts';
import type { Precondition } from '../../gameday/precondition.ts';
import { readPlan } from '../../gameday/read-plan.ts';
import { findMistakes } from '../../gameday/find-mistakes.ts';
import { nextDates } from '../../gameday/next-dates.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { exitCode, messageOf } from '../../lib/errors.ts';
import { amount, duration } from '../../lib/format.ts';
import { command } from '../command.ts';
import { loginOf } from '../diagnose/login.ts';
import { membersIn } from '../shared-cluster.ts';
import { requireBackup } from '../../backup/take/require-backup.ts';
import { specOf } from '../../cluster/external/spec-of.ts';
import { print } from './print.ts';
import { advice } from '../../lib/advice.ts';
import { flag } from '../flag.ts';

export default command({
  flags: {
    plan: flag.argument('PLAN', 'A game day as a YAML file', { required: true }),
  },
  notes: ['It breaks nothing. It writes one key to the cluster, and sends a test notification.'],
  exitCodes: {
    0: 'The game day can begin',
    1: 'Something that the plan needs is missing',
    3: 'The plan cannot be read',
  },
  run: async ({ plan: path }) => {
    const { plan, placeOf } = readPlan(path);
    const mistakes = await findMistakes(plan);
    // What is wrong in the plan itself needs no cluster.
    const findings: Precondition[] =
      mistakes.length > 0
        ? mistakes.map(({ at, problem }) => ({ what: placeOf(at), problem }))
        : await findingsOn(plan);
    const asksPrometheus = [...plan.hypothesis, ...plan.stopConditions].some(
      ({ prometheus }) => prometheus,
    );
    print(
      `${plan.name}: ${amount(plan.stages.length, 'stage')}, about ${duration(await durationOf(plan))}${asksPrometheus ? ', plus waits for Prometheus' : ''}`,
    );
    for (const date of nextDates(plan, 3)) print(`  ${date}`);
    print('');
    for (const { what, at, problem } of findings) {
      print(`  ${problem === undefined ? '✓' : '✗'} ${what}`);
      if (problem === undefined) continue;
      for (const line of problem.split('\n')) print(`    ${line}`);
      if (at) print(`    ${placeOf(at)}`);
    }
    if (typeof plan.cluster !== 'string')
      print(
        '  Not checked: what needs the cluster, which starts with the day, and whether its etcd is available',
      );
    const missing = findings.filter(({ problem }) => problem !== undefined).length;
    print('');
    print(
      missing === 0
        ? `Ready: ${advice`gameday run ${path}`}`
        : `Not ready: ${missing} of ${findings.length} points`,
    );
    return missing === 0 ? exitCode.held : exitCode.violated;
  },
});

/** Asks the cluster, Prometheus and everybody who wants to be told. */
async function findingsOn(plan: Plan): Promise<Precondition[]> {
  const { cluster } = plan;
  const text = `Test: the game day "${plan.name}" would tell you here.`;
  const untold = await notify(plan, 'check', text, process.env);
  return [
    ...(await engineFindings(plan)),
    ...(typeof cluster === 'string'
      ? await findingsOnRunning(plan, cluster)
      : await checkOwnCluster(plan, cluster.members)),
    ...plan.notify.map(({ webhook }): Precondition => ({
      what: `Notification to ${receiverName(webhook)}`,
      problem: untold.find((each) => each.webhook === webhook)?.problem,
    })),
  ];
}

/** Members in containers need the engine to be found. */
async function engineFindings({ cluster, stages }: Plan): Promise<Precondition[]> {
  if (typeof cluster === 'string' && !stages.some(startsCluster)) return [];
  const problem = await connectEngine({ env: process.env }).then(() => undefined, messageOf);
  return [{ what: 'Docker Engine', problem }];
}

async function findingsOnRunning(plan: Plan, cluster: string): Promise<Precondition[]> {
  try {
    const members = await membersIn(cluster, plan.allowStop);
    const login = loginOf({ on: cluster }, process.env);
    return [
      ...(await backupFindings(plan, cluster, members)),
      ...(await checkPlan(plan, members, login, specOf(members).electionMs)),
    ];
  } catch (error) {
    return [{ what: `Cluster ${cluster}`, problem: messageOf(error) }];
  }
}

/** Whether there is a backup that the day could use now, if a fault needs one. */
async function backupFindings(
  plan: Plan,
  cluster: string,
  members: readonly SurveyedMember[],
): Promise<Precondition[]> {
  const { backup } = plan;
  const neededAtMs = await backupNeededAtMs(plan);
  if (backup === false || neededAtMs === undefined) return [];
  try {
    await requireBackup(members, cluster, backup, 'set `backup: false` in the plan');
    const newest = await newestOf(await backupsIn(backup), identityOf(members));
    return [{ what: 'Backup', problem: newest && expiryProblem(newest, neededAtMs, Date.now()) }];
  } catch (error) {
    return [{ what: 'Backup', problem: messageOf(error) }];
  }
}
