import { neverStarted } from '../../etcd/find-members.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { type Cluster, clusterOf, withElection } from '../cluster.ts';
import { awaitFirstLeader } from '../first-leader.ts';
import { openGuardian } from '../guardian.ts';
import { warnLost } from '../leases/lease.ts';
import { guestLeaseHolder } from '../leases/lease-holder.ts';
import type { Member } from '../member.ts';
import { readOnlyMembership } from '../membership.ts';
import { startObserver } from '../observer.ts';
import { removeRun } from '../started/remove-run.ts';
import { startedEvent } from '../started/start-cluster.ts';
import { watchStalls } from '../stalls.ts';
import { toolsOf } from '../started/tools-container.ts';
import { attachContainer } from './attach-container.ts';
import { attachEndpoint } from './attach-endpoint.ts';
import { attachHost } from './attach-host.ts';
import { trackStarts } from './await-start.ts';
import { rememberState } from './compare-state.ts';
import { guarded } from './guard-faults.ts';
import { isOutOfReach } from './limits.ts';
import { lockCluster } from './lock-cluster.ts';
import { attachPod } from './pods/attach-pod.ts';
import { quorumGuard } from './quorum-guard.ts';
import type { SidecarEngine } from './sidecar-engine.ts';
import type { SurveyedMember } from './survey.ts';
import type { Attachment, ContainerAttachment } from './attachment.ts';

/** Attaches to a running cluster that drill did not start. Its members stay as they are. */
export async function attachCluster(attachment: Attachment): Promise<Cluster> {
  const { docker, identity, undo, nowMs, write, signal, rules, spec } = attachment;
  const containers = docker && prepareContainers(attachment, docker);
  const voters = attachment.members.filter(({ info }) => !info.isLearner).map(({ name }) => name);
  const absent = (attachment.members[0]?.listed ?? [])
    .filter((info) => neverStarted(info) && !info.isLearner)
    .map(({ id }) => id);
  const quorum = quorumGuard(
    [...voters, ...absent],
    rules.allowQuorumLoss,
    absent,
    spec.electionMs,
  );
  const starts = trackStarts((): Member[] => voting, quorum, attachment);
  const shared = { ...attachment, quorum, starts };
  const attach = (found: SurveyedMember): Promise<Member> => {
    const { host, container, pod, lacks } = found;
    if (isOutOfReach(lacks)) return attachEndpoint(found, attachment);
    if (pod !== undefined) return attachPod(found, pod, shared);
    if (host !== undefined) return attachHost(found, host, shared);
    if (container === undefined || containers === undefined)
      return attachEndpoint(found, attachment);
    return attachContainer(found, container, { ...shared, ...containers });
  };
  const members = await allSettled(attachment.members.map(attach));
  const warn = (message: string): void => write({ type: 'warning', t: nowMs(), message });
  const voting = members.filter(({ name }) => voters.includes(name));
  await lockCluster(voting, identity.run, undo, warn);
  undo.defer('leave the members as they were', await rememberState(members, warn));
  await beginDisposable(undo, 'record stalls', () => watchStalls({ nowMs, write }));
  const onTwin = ({ name, clientAddress }: Member, other: string): void =>
    attachment.fail(
      new DrillError(
        `${clientAddress} led to ${name}, and now leads to ${other}, as a load balancer does when a member fails. Check ${name}, and name each member by its own address.`,
        exitCode.inconclusive,
      ),
    );
  const onUnknownLeader = (id: string): void =>
    attachment.fail(
      new DrillError(
        `Member ${id} became the leader, but it joined after drill had begun. Run again when the members no longer change.`,
        exitCode.inconclusive,
      ),
    );
  const observer = await beginDisposable(undo, 'stop observing', () =>
    startObserver(() => members, nowMs, write, { onTwin, onUnknownLeader }),
  );
  await awaitFirstLeader(members, observer, { signal, timeouts: spec }, stoppedAnswering);
  write(startedEvent(nowMs(), members, observer.ids()));
  for (const member of absent) write({ type: 'membership', t: nowMs(), member, standing: 'voter' });
  let injected = 0;
  const cluster = clusterOf({
    isShared: true,
    hasUsers: false,
    timeouts: spec,
    members,
    membership: readOnlyMembership(members, ({ name }) => voters.includes(name)),
    observer,
    faults: {
      nowMs,
      write,
      undo,
      nextId: () => `f${++injected}`,
      leader: () => observer.majority(),
    },
    signal,
  });
  const converges: Cluster['converges'] = async (options) => {
    await starts.answered();
    await cluster.converges(options);
  };
  const recoversWithinMs = withElection(cluster, 15_000);
  return guarded({ ...cluster, converges }, attachment.members, quorum, recoversWithinMs);
}

function prepareContainers(attachment: Attachment, docker: SidecarEngine): ContainerAttachment {
  const { identity, removal } = attachment;
  removal.defer(`remove the sidecars of ${identity.run}`, async () => {
    await removeRun(docker.engine, identity.run);
  });
  const tools = toolsOf({
    ...attachment,
    ...docker,
    holder: guestLeaseHolder,
    onLost: warnLost(attachment),
  });
  return { ...docker, tools, guardian: openGuardian() };
}

const stoppedAnswering = ({ name, clientAddress }: Member): DrillError =>
  new DrillError(
    `${name} stopped answering at ${clientAddress} while drill attached to it. Run \`drill diagnose\` to find out why.`,
  );
