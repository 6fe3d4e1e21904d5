import { extname } from 'node:path';
import { patientMs } from '../../etcd/admin.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { retryWithin } from '../../lib/wait.ts';
import type { Cluster } from '../cluster.ts';
import type { Fault } from '../fault.ts';
import type { Member } from '../member.ts';
import { limitsOf, type NamedFault } from './limits.ts';
import type { QuorumGuard } from './quorum-guard.ts';
import type { SurveyedMember } from './survey.ts';

/** Before every fault, the cluster must be healthy, and must keep its quorum. */
export function guarded(
  cluster: Cluster,
  members: readonly SurveyedMember[],
  quorum: QuorumGuard,
  recoversWithinMs = 0,
): Cluster {
  const injected = new Set<Fault>();
  let isFirst = true;
  return {
    ...cluster,
    supports: (fault) => limitsOf(members, [fault]).length === 0,
    async inject(fault, options) {
      const struck = members.filter((member) =>
        fault.targets.some(({ name }) => name === member.name),
      );
      requirePossible(fault, struck);
      // Network faults also look at the members that they spare.
      if (fault.external?.includes('address'))
        await allSettled(cluster.members.map(async (member) => member.openShell?.()));
      // An earlier fault may have left an election under way.
      const waitMs = isFirst || injected.size > 0 ? 0 : recoversWithinMs;
      await requireHealthy(cluster.members, waitMs, injected);
      if (injected.size === 0) await requireNoNewVoter(cluster.members, members);
      isFirst = false;
      const reach = fault.atTimes ?? fault;
      quorum.breaks(fault.title, reach);
      try {
        const active = await cluster.inject(fault, options);
        if (!fault.momentary) injected.add(fault);
        const heal = async (): Promise<void> => {
          await active.heal();
          injected.delete(fault);
          quorum.heals(reach);
        };
        return { id: active.id, heal, [Symbol.asyncDispose]: heal };
      } catch (error) {
        quorum.heals(reach);
        throw error;
      }
    },
  };
}

/** The guard knows the voters from before the confirmation, and one more raises the quorum. */
async function requireNoNewVoter(
  members: readonly Member[],
  surveyed: readonly SurveyedMember[],
): Promise<void> {
  // Learners refuse to list the members.
  const voter = surveyed.find(({ info }) => !info.isLearner);
  const asked = members.find(({ name }) => name === voter?.name);
  const now = (await asked?.admin.memberList({ linearizable: false }, patientMs)) ?? [];
  const added = now.find(
    ({ id, isLearner }) => !isLearner && !voter?.listed.some((each) => each.id === id),
  );
  if (added)
    throw new DrillError(
      `The cluster has got the voter ${added.name || added.id} since drill looked at it. Run this again when all members have started.`,
    );
}

/** `hold` throws unless the member may be stopped. Scenarios can do that without a fault, as in `member.restart()`. */
export function guardStop({ name, lacks }: SurveyedMember, quorum: QuorumGuard) {
  const down = { down: [name] };
  return {
    async hold(): Promise<void> {
      if (lacks.stop !== undefined) throw new DrillError(`Cannot stop ${name}: ${lacks.stop}.`);
      quorum.breaks(`Stop ${name}`, down);
    },
    release: (): void => quorum.heals(down),
  };
}

/** Throws if a drill, or the scenario in a file, cannot run on these members. `faults` is its field `external`. */
export function requireExternal(
  drill: string,
  faults: readonly { readonly kind: NamedFault }[] | undefined,
  members: readonly SurveyedMember[],
): void {
  if (faults === undefined && extname(drill) !== '')
    throw new DrillError(
      `${drill} does not say that it runs on an external cluster. List the faults that it injects in its field \`external\`, such as \`external: [partition]\`, or \`external: []\` for none.`,
    );
  if (faults === undefined)
    throw new DrillError(
      `${drill} only runs on a cluster that drill starts: leave out \`--on\`. \`drill attach\` lists the drills for running clusters.`,
    );
  const [limit] = limitsOf(
    members,
    faults.map(({ kind }) => kind),
  );
  if (limit !== undefined) throw new DrillError(`${drill} cannot run here: ${limit}.`);
}

/** Throws if drill cannot inject this fault into each of these members. */
export function requirePossible(
  fault: NamedFault,
  members: readonly Pick<SurveyedMember, 'name' | 'lacks'>[],
): void {
  if (fault.external === undefined)
    throw new DrillError(
      `${fault.name} is not supported on a cluster that drill did not start. Start one with \`drill up\`, or choose a fault that \`drill attach\` lists.`,
    );
  const [limit] = limitsOf(members, [fault]);
  if (limit !== undefined) throw new DrillError(`${limit}.`);
}

/** Throws if a member is still unhealthy after `waitMs`, which includes active alarms. */
export async function requireHealthy(
  members: readonly Pick<Member, 'name' | 'health'>[],
  waitMs = 0,
  [active]: Iterable<Fault> = [],
): Promise<void> {
  await retryWithin(waitMs, async () => {
    for (const { name, health } of members) {
      let found = await health();
      // On a busy machine, a healthy member may be late once.
      if (!found.healthy) found = await health();
      const { healthy, reason = 'no reason given' } = found;
      if (!healthy) throw new Error(`${name} is unhealthy (${reason})`);
    }
  }).catch((error: unknown) => {
    throw new DrillError(
      active === undefined
        ? `${messageOf(error)}. Repair it before you break anything.`
        : `${messageOf(error)} while “${active.title}” is active. On an external cluster, every member must be healthy before a fault: revert that one first.`,
    );
  });
}
