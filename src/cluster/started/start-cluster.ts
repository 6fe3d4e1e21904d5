import type { EtcdImage } from '../../docker/engine.ts';
import { extraElectionMs } from '../../etcd/timeouts.ts';
import type { JournalEvent } from '../../record/journal/events.ts';
import { beginDisposable } from '../../lib/begin.ts';
import type { Phase } from '../../lib/phase.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { enableAuth } from '../../etcd/enable-auth.ts';
import { buildMember, buildSandbox, namedPeer } from './build-member.ts';
import { type Security, createSecurity } from './security.ts';
import { type Cluster, clusterOf } from '../cluster.ts';
import type { ClusterStart } from './cluster-start.ts';
import { awaitFirstLeader } from '../first-leader.ts';
import { etcdCommand } from './flags.ts';
import { revivalOf } from './revive.ts';
import { type RunResources, createRunResources } from './run-resources.ts';
import { supportedFlags } from './supported-flags.ts';
import type { Member } from '../member.ts';
import { type MembershipParts, openMembership } from '../membership.ts';
import { watchStalls } from '../stalls.ts';
import { startObserver } from '../observer.ts';

export interface StartedCluster {
  readonly cluster: Cluster;
  readonly keep: RunResources['keep'];
}

/** A cluster whose containers and disks exist, but whose members have not started yet. */
export interface PreparedCluster {
  readonly members: readonly Member[];
  /** Creates one more member, outside the cluster. */
  addMember(image: EtcdImage): Promise<Member>;
  readonly keep: RunResources['keep'];
  /** Starts all members and waits for a leader. */
  start(phase?: Phase): Promise<StartedCluster>;
}

export async function startCluster(start: ClusterStart): Promise<StartedCluster> {
  const prepared = await prepareCluster(start);
  return prepared.start();
}

/**
 * Creates everything that a cluster needs, without starting etcd, so that a snapshot can be restored to its disks
 * first. All sidecars exist before the first etcd, so that members reach their peers from the start.
 */
export async function prepareCluster(start: ClusterStart): Promise<PreparedCluster> {
  await checkFlags(start);

  const [resources, security] = await allSettled([
    createRunResources(start),
    createSecurity(start.spec, start.credentials),
  ]);
  const names = Array.from({ length: start.spec.members }, (_, index) => `m${index + 1}`);
  const sandboxes = await allSettled(names.map((name) => buildSandbox(start, resources, name)));
  const initialCluster = sandboxes.map(namedPeer);
  const members = await allSettled(
    sandboxes.map((sandbox, index) =>
      buildMember(start, security, sandbox, imageOf(start, index), {
        initialCluster,
        state: 'new',
      }),
    ),
  );
  const make = memberFactory(start, resources, security);
  return {
    members,
    addMember: (image) => make(image, []),
    keep: resources.keep,
    start: (phase = unmeasured) => startMembers(start, resources, security, members, phase),
  };
}

/** What the load and its clients use. */
const keysOfDrill = 'drill/';

const unmeasured: Phase = (_name, body) => body();

async function startMembers(
  start: ClusterStart,
  resources: RunResources,
  security: Security,
  members: Member[],
  phase: Phase,
): Promise<StartedCluster> {
  const { undo, nowMs, write, signal } = start;
  signal.throwIfAborted();
  // Not together: a new member first asks the others for their names, and waits for 1 s if one listens but does not
  // answer yet.
  await phase('start', async () => {
    for (const member of members) await member.start();
  });

  const helper = await resources.helper;
  // With limited processors, etcd waits because of the limit.
  const initial = start.spec.cpus === undefined ? [...members] : [];
  const recorders = () => [
    { session: helper },
    ...initial
      .filter((member) => members.includes(member))
      .map(({ name, session }) => ({ session, member: name })),
  ];
  await beginDisposable(undo, 'record stalls', () => watchStalls({ recorders, nowMs, write }));
  const make = memberFactory(start, resources, security);
  const timeouts = start.spec;
  const extraMs = extraElectionMs(timeouts);
  const membership = openMembership({ members, make, nowMs, write, signal, extraMs });
  const observer = await beginDisposable(undo, 'stop observing', () =>
    startObserver(() => members, nowMs, write, {
      isVoter: (member) => membership.voters().includes(member),
    }),
  );
  await phase('elect', () => awaitFirstLeader(members, observer, { signal, timeouts }));
  const [first, ...others] = members;
  if (security.passwords && first) {
    await enableAuth(first.client, security.passwords, keysOfDrill);
    for (const { client } of others) client.authorization?.forget();
  }
  write(startedEvent(nowMs(), members, observer.ids()));

  let injected = 0;
  const nextId = (): string => `f${++injected}`;
  const faults = { nowMs, write, undo, nextId, leader: () => observer.majority() };
  const cluster = clusterOf({
    members,
    timeouts,
    authority: security.authority,
    hasUsers: security.passwords !== undefined,
    revival: start.spec.disks.cloneable ? revivalOf(start, security, membership) : undefined,
    membership,
    observer,
    faults,
    signal,
  });
  return { cluster, keep: resources.keep };
}

const imageOf = ({ images }: ClusterStart, index: number): EtcdImage =>
  images[index] ?? images.at(-1) ?? images[0];

/** Throws if an etcd lacks a flag. */
async function checkFlags({ engine, spec, images }: ClusterStart): Promise<void> {
  const place = { name: '', address: '', token: '', initialCluster: [], state: 'new' as const };
  for (const image of new Set(images)) {
    const known = await supportedFlags(engine, image, spec);
    etcdCommand(spec, place, known, image.version);
  }
}

/** Creates members that join a running cluster, under new names. */
function memberFactory(
  start: ClusterStart,
  resources: RunResources,
  security: Security,
): MembershipParts['make'] {
  let count = start.spec.members;
  return async (image = imageOf(start, count), others) => {
    const sandbox = await buildSandbox(start, resources, `m${++count}`);
    const initialCluster = [...others, namedPeer(sandbox)];
    return buildMember(start, security, sandbox, image, { initialCluster, state: 'existing' });
  };
}

/** `ids`: Raft ids by name. */
export const startedEvent = (
  t: number,
  members: readonly Member[],
  ids: ReadonlyMap<string, string>,
): JournalEvent => ({
  type: 'cluster.started',
  t,
  members: members.map(({ name, image, clientAddress, address, hasNoLog }) => ({
    name,
    id: ids.get(name) ?? '',
    version: image.version,
    image: image.reference,
    clientAddress,
    peerAddress: `${address}:2380`,
    ...(hasNoLog && { hasNoLog }),
  })),
});
