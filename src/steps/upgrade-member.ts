import { parseLogLine } from '../cluster/parse-log.ts';
import { type Cluster, withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { Stage } from '../run/stage.ts';
import { eventually } from '../lib/wait.ts';
import { transferLeadership } from './transfer-leadership.ts';

const healthyWithinMs = 30_000;

export type UpgradeStage = Pick<Stage, 'cluster' | 'image' | 'load' | 'observe' | 'step'>;

/** How to stop the old etcd. A graceful stop takes 7 s while watches are open. */
export type Ending = 'stop' | 'kill';

export interface MemberUpgrade {
  readonly to: string;
  readonly title: string;
  readonly ending: Ending;
  /** Additional flags until its next start. */
  readonly flags?: readonly string[];
}

/**
 * Restarts one member with etcd `to` on the same data, then waits until it is healthy and has caught up.
 * A leader transfers leadership first. A member that exits or is not healthy in time is a violation.
 */
export async function upgradeMember(
  { cluster, image, step }: UpgradeStage,
  member: Member,
  { to, title, ending, flags = [] }: MemberUpgrade,
): Promise<void> {
  const next = image(to);
  await step({ id: 'change-version', title }, async () => {
    if ((await cluster.leader()) === member) await giveUpLead(cluster, member, to);
    if (ending === 'kill') await member.kill();
    await member.restart({ image: next, flags });
    const revision = await revisionOf(cluster.except(member));
    await healthy(member, to, revision, withElection(cluster, healthyWithinMs));
  });
}

/** Prefers a member that already runs the new version, so that leadership moves only once. */
async function giveUpLead(cluster: Cluster, leader: Member, to: string): Promise<void> {
  const others = cluster.voters().filter((each) => each !== leader && each.state === 'running');
  const heir = others.find(({ image }) => image.version === to) ?? others[0];
  if (!heir)
    throw new DrillError(
      `${leader.name} cannot transfer leadership: no other voter is running. Start one first.`,
    );
  await transferLeadership(cluster, heir, { from: leader, code: exitCode.violated });
}

/** The highest revision of all members that answer. */
async function revisionOf(members: readonly Member[]): Promise<number> {
  const answers = await Promise.allSettled(members.map(({ admin }) => admin.status()));
  const told = answers.map((each) => (each.status === 'fulfilled' ? each.value.revision : 0));
  return Math.max(0, ...told);
}

async function healthy(
  member: Member,
  version: string,
  revision: number,
  withinMs: number,
): Promise<void> {
  const subject = `${member.name} to become healthy with etcd ${version} and reach revision ${revision}`;
  const wait = { subject, withinMs, code: exitCode.violated };
  await eventually(wait, async () => {
    if (member.state === 'exited') throw exited(member);
    const status = await member.admin.status();
    const { healthy: well, reason } = await member.health();
    if (!well) throw new Error(reason ?? 'it is unhealthy');
    return status.version === version && status.revision >= revision ? true : undefined;
  });
}

function exited(member: Member): DrillError {
  const log = member.logExcerpt().map(parseLogLine);
  const why = log.find(({ level }) => level === 'fatal') ?? log.at(-1);
  return new DrillError(
    `${member.name} exited with etcd ${member.image.version}: ${why?.message ?? 'it wrote no log'}`,
    exitCode.violated,
  );
}
