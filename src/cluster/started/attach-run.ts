import type Docker from 'dockerode';
import { containersOf } from '../../docker/containers-of.ts';
import { DrillError } from '../../lib/errors.ts';
import { begin, beginDisposable } from '../../lib/begin.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { type Attachment, attachMember } from './attach-member.ts';
import { type Cluster, clusterOf } from '../cluster.ts';
import { endLease, keepLease, warnLost } from '../leases/lease.ts';
import { readOnlyMembership } from '../membership.ts';
import { nameOf } from './naming.ts';
import { startObserver } from '../observer.ts';
import { type Session, openSession } from '../session.ts';
import { toolsOf } from './tools-container.ts';
import { advice } from '../../lib/advice.ts';

/** Attaches to the cluster of a run that is active or was kept, and keeps a separate lease in its containers. */
export async function attachRun(attachment: Attachment): Promise<Cluster> {
  const { engine, run, owner, heldAtMostMs, nowMs, write, undo, signal } = attachment;
  const found = (await containersOf(engine, run)).toSorted(
    (a, b) => Number(a.member.slice(1)) - Number(b.member.slice(1)),
  );
  const helper = found.find(({ kind }) => kind === 'helper');
  const sidecars = found.filter(({ kind }) => kind === 'sidecar');
  if (!helper || sidecars.length === 0)
    throw new DrillError(
      `Run ${run} has no cluster: its helper or its members are gone. Remove it with ${advice`clean ${run}`}.`,
    );
  const identity = { run, drill: helper.drill };
  const session = await leasedSession(helper.container, 'the helper', attachment);
  const tools = toolsOf({
    ...attachment,
    identity,
    toolbox: helper.image,
    onLost: warnLost(attachment),
  });
  const members = await allSettled(
    sidecars.map(async ({ container: sidecar, member: name }) => {
      const etcd = found.find((each) => each.name === nameOf(identity, name))?.container;
      if (!etcd)
        throw new DrillError(
          `${name} of run ${run} has no etcd container: repair it with ${advice`fault heal --all --on ${run}`}.`,
        );
      const context = { ...attachment, identity, helper: session, tools };
      const member = await attachMember(name, { etcd, sidecar }, context);
      await keepOwnLease(sidecar, `the sidecar of ${name}`, member.session, attachment);
      return member;
    }),
  );
  const observer = await beginDisposable(undo, 'stop observing', () =>
    startObserver(() => members, nowMs, write),
  );
  return clusterOf({
    hasUsers: false,
    members,
    membership: readOnlyMembership(members),
    observer,
    faults: {
      nowMs,
      write,
      undo,
      owner,
      heldAtMostMs,
      nextId: () => owner,
      leader: () => observer.majority(),
    },
    signal,
  });
}

async function leasedSession(
  container: Docker.Container,
  name: string,
  attachment: Attachment,
): Promise<Session> {
  const session = await beginDisposable(attachment.undo, `close the session with ${name}`, () =>
    openSession(container, name, attachment.log),
  );
  await keepOwnLease(container, name, session, attachment);
  return session;
}

async function keepOwnLease(
  container: Docker.Container,
  name: string,
  session: Session,
  attachment: Attachment,
): Promise<void> {
  const { owner } = attachment;
  await begin(
    attachment.undo,
    `release the lease in ${name}`,
    () =>
      keepLease(openSession(container, name), (error) => warnLost(attachment)(name, error), owner),
    async (lease) => {
      await lease[Symbol.asyncDispose]();
      await endLease(session, owner);
    },
  );
}
