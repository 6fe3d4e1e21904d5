import minorOf from 'semver/functions/minor.js';
import type { Member } from '../cluster/member.ts';
import { lookAt } from '../diagnosis/read-state.ts';
import type { ClusterState } from '../diagnosis/state.ts';
import { preflight } from '../diagnosis/upgrade/preflight.ts';
import type { Refusal } from '../diagnosis/upgrade/rule.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import { awaitVersion, type Pace, leaderLast } from './upgrade-cluster.ts';
import { type UpgradeStage, upgradeMember } from './upgrade-member.ts';

/** Findings that a healthy cluster resolves by itself, such as a slow answer or an election. */
const passing: ReadonlySet<Refusal['rule']> = new Set([
  'unhealthy-member',
  'learner',
  'cluster-version',
  'storage-version',
]);
const settlesWithinMs = 15_000;
/** A drill may run any release: it shows what its flaws do. */
const aboutRelease: ReadonlySet<Refusal['rule']> = new Set(['known-data-loss', 'minimum-release']);

/** Facts about the cluster's past that no member reports. */
export interface History {
  readonly oldEntriesUpTo: ClusterState['oldEntriesUpTo'];
  /** Names of members that were promoted from learners. */
  readonly promoted: readonly string[];
}

/**
 * Runs the pre-flight check for version `to`, and writes the snapshots that it requires.
 *
 * @throws DrillError if it still blocks the change, with the reasons and what to do first
 */
export async function runPreflight(
  stage: UpgradeStage,
  to: string,
  history: History,
  pace: Pace,
): Promise<void> {
  const { oldEntriesUpTo } = history;
  const refusals = await look(stage, to, history);
  const [only, ...others] = refusals;
  if (only?.rule === 'old-entries' && others.length === 0 && oldEntriesUpTo !== 'unknown') {
    await writeSnapshots(stage, oldEntriesUpTo, pace);
    // A killed member restarts with the storage version that it saved last.
    for (const version of new Set(stage.cluster.members.map(({ image }) => image.version)))
      await awaitVersion(stage, version);
    refuse(to, await look(stage, to, history));
  } else refuse(to, refusals);
}

const look = ({ cluster, step, observe, load }: UpgradeStage, to: string, history: History) =>
  step(`Run the pre-flight check for ${to}`, async () => {
    const { members } = cluster;
    const deadline = performance.now() + settlesWithinMs;
    let refusals = await ask(members, to, history);
    const doubt = refusals.find(({ rule }) => passing.has(rule));
    if (doubt !== undefined) observe('pre-flight-again', { to, rule: doubt.rule, why: doubt.why });
    while (refusals.some(({ rule }) => passing.has(rule)) && performance.now() < deadline) {
      await load.run('500ms');
      refusals = await ask(members, to, history);
    }
    for (const { rule, why, first } of refusals) observe('pre-flight', { to, rule, why, first });
    return refusals;
  });

async function ask(members: readonly Member[], to: string, history: History): Promise<Refusal[]> {
  const isNeeded = minorOf(to) >= 7 && history.oldEntriesUpTo !== 0;
  const indices = isNeeded ? await snapshotIndices(members) : new Map<string, number>();
  const { state: seen } = await lookAt(
    members.map(({ name, client, admin }) => ({ ...client.target, name, admin })),
  );
  const state: ClusterState = {
    ...seen,
    oldEntriesUpTo: history.oldEntriesUpTo,
    members: seen.members.map((member) => ({
      ...member,
      wasLearner: history.promoted.includes(member.name),
      snapshotIndex: indices.get(member.name) ?? 'unknown',
    })),
  };
  return preflight(state, to).filter(({ rule }) => !aboutRelease.has(rule));
}

async function snapshotIndices(members: readonly Member[]): Promise<Map<string, number>> {
  const looks = members.map(async (each) => [each.name, await snapshotIndex(each)] as const);
  return new Map(await Promise.all(looks));
}

function refuse(to: string, refusals: readonly Refusal[]): void {
  if (refusals.length === 0) return;
  const reasons = refusals.map(({ why, first }) => `  ${why}. First: ${first}`);
  throw new DrillError(`The pre-flight check blocks the change to ${to}:\n${reasons.join('\n')}`);
}

const writesWithinMs = 30_000;

const flags = ['--snapshot-count=100'];

/**
 * Restarts each member with a low `--snapshot-count`, until it has a snapshot at `index` or later. A
 * plain restart is not enough, because 3.6 does not always write a snapshot then.
 */
async function writeSnapshots(
  stage: UpgradeStage,
  index: number,
  { rest, ending }: Pace,
): Promise<void> {
  const { load } = stage;
  for (const member of await leaderLast(stage)) {
    const { name, image } = member;
    const title = `Change ${name}: restart to write a snapshot`;
    await upgradeMember(stage, member, { to: image.version, title, ending, flags });
    const subject = `a snapshot of ${name} at entry ${index} or later`;
    const wait = { subject, withinMs: writesWithinMs, everyMs: 500, code: exitCode.violated };
    await eventually(wait, async () => ((await snapshotIndex(member)) >= index ? true : undefined));
    await load.run(rest);
  }
}

/** Raft index of a member's newest snapshot on disk, 0 without one. Files are named `<term>-<index>.snap` in hex. */
export async function snapshotIndex(member: Member): Promise<number> {
  const listed = await member.files((files) => files.must('ls /data/etcd/member/snap'));
  const indices = [...listed.matchAll(/^[0-9a-f]{16}-([0-9a-f]{16})\.snap$/gm)];
  return Math.max(0, ...indices.map((match) => Number.parseInt(match[1] ?? '0', 16)));
}
