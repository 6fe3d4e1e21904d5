import { withElection } from '../cluster/cluster.ts';
import minorOf from 'semver/functions/minor.js';
import type { Member } from '../cluster/member.ts';
import type { Duration } from '../lib/duration.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { type MemberVersion, readVersion } from '../etcd/read-version.ts';
import { eventually } from '../lib/wait.ts';
import { type Ending, type UpgradeStage, upgradeMember } from './upgrade-member.ts';

const movesWithinMs = 30_000;

export interface Pace {
  /** Pause between two members. */
  readonly rest: Duration;
  readonly ending: Ending;
}

/**
 * Changes one member after another to etcd `to`, the leader last, then waits until cluster and storage
 * have that version.
 *
 * @param rollBack rolls each member back once and upgrades it again, except the last one, after which
 *   the cluster version changes
 */
export async function upgradeCluster(
  stage: UpgradeStage,
  to: string,
  { rollBack, rest, ending }: Pace & { readonly rollBack: boolean },
): Promise<void> {
  const { cluster, load } = stage;
  const change = async (member: Member, version: string, title: string): Promise<void> => {
    await upgradeMember(stage, member, { to: version, title, ending });
    await load.run(rest);
  };
  const order = await leaderLast(stage);
  for (const [index, member] of order.entries()) {
    const { name, image } = member;
    const from = image.version;
    await change(member, to, `Change ${name} to ${to}`);
    if (!rollBack || index === order.length - 1) continue;
    await change(member, from, `Change ${name} back to ${from}`);
    await change(member, to, `Change ${name} to ${to} again`);
  }
  await awaitVersion(stage, to);
  await cluster.converges({ within: withElection(cluster, 15_000) });
}

/** All members with the leader last, so that leadership moves only once. */
export async function leaderLast({ cluster }: Pick<UpgradeStage, 'cluster'>): Promise<Member[]> {
  const leader = await cluster.leader();
  return [...cluster.except(leader), leader];
}

/** Waits until every member reports the cluster version of `to` and, since 3.6, its storage version. */
export async function awaitVersion(
  { cluster, step, observe }: Pick<UpgradeStage, 'cluster' | 'step' | 'observe'>,
  to: string,
): Promise<void> {
  const wanted = `3.${minorOf(to)}.0`;
  const title = `Wait for cluster version ${wanted}`;
  await step(title, async () => {
    const subject = `cluster and storage version ${wanted}`;
    const wait = { subject, withinMs: movesWithinMs, everyMs: 100, code: exitCode.violated };
    await eventually(wait, async () => {
      const told = await Promise.all(cluster.members.map(versionOf));
      const moved = told.every(
        ({ cluster: now, storage = wanted }) => now === wanted && storage === wanted,
      );
      return moved ? true : undefined;
    });
    observe('cluster-version', { version: wanted });
  });
}

/** A healthy member is asked again, because it may just have started. */
async function versionOf(member: Member): Promise<MemberVersion> {
  try {
    return await readVersion(member.client.target);
  } catch (error) {
    if (!(await member.health()).healthy) throw error;
  }
  return readVersion(member.client.target).catch(async (error: unknown) => {
    const isSlow = error instanceof Error && error.name === 'AbortError';
    if (isSlow || !(await member.health()).healthy) throw error;
    throw new DrillError(
      `${member.name} is healthy, but its client port serves no \`/version\`, so the cluster version is unknown: ${messageOf(error)}. Run this drill without \`--listen-client-http-urls\` and \`--host-whitelist\`.`,
      exitCode.inconclusive,
      error,
    );
  });
}
