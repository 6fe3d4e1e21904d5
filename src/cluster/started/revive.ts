import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { Logger } from 'pino';
import { isGone } from '../../docker/docker-errors.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { learnerRefusal } from '../../etcd/authorization.ts';
import { openClient } from '../../etcd/client.ts';
import { quorum } from '../../facts/quorum.ts';
import { quoted } from '../../lib/advice.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { cloneOf, diskStore, partOf, requireCloneable } from '../disk-store.ts';
import { requireDisk } from '../member-disk.ts';
import type { Member, MemberState } from '../member.ts';
import type { Membership } from '../membership.ts';
import type { PrepareRevival, Revive, Revived, RevivedMember } from '../revive.ts';
import type { Session } from '../session.ts';
import { accessFolder } from '../tls-flags.ts';
import { putAccess, readAccess } from './access-files.ts';
import type { ClusterStart } from './cluster-start.ts';
import { etcdOf, firstPort, hasEtcd, openReviver, type Reviver } from './reviver.ts';
import type { Security } from './security.ts';

const answersWithinMs = 30_000;
const tryEveryMs = 30;
const tryWithinMs = 1000;

/** Opens the container for revived clusters on first use. */
export function revivalOf(
  start: ClusterStart,
  security: Security,
  members: Pick<Membership, 'present' | 'voters'>,
): PrepareRevival {
  let opened: ReturnType<typeof openReviver> | undefined;
  const prepared = new Map<string, Revive | undefined>();
  return async () => {
    const voters = members.voters();
    const survivors = survivorsOf(members.present(), voters);
    const places = await allSettled(
      survivors.map(async (member): Promise<Place | undefined> => {
        const info = await inspect(start, member.etcdContainer);
        return info && { member, info, votes: voters.includes(member), access: randomUUID() };
      }),
    );
    const found = places.filter((place) => place !== undefined);
    if (survivors.length === 0 || found.length < survivors.length) return undefined;
    // A container is replaced when its version or flags change.
    const key = found.map(({ info, votes }) => `${info.Id} ${votes}`).join();
    if (!prepared.has(key)) {
      const reviver = await (opened ??= openReviver(start));
      prepared.set(key, await prepare(reviver, start, security, found));
    }
    return prepared.get(key);
  };
}

interface Place {
  readonly member: Member;
  readonly info: Docker.ContainerInspectInfo;
  readonly votes: boolean;
  /** Its folder below `accessFolder`. With other members, it needs another certificate. */
  readonly access: string;
}

/**
 * The members that run, or also those that were killed if there is no quorum without them. Members that were stopped
 * stay down after a power cut; a drill may be changing their files.
 */
function survivorsOf(present: readonly Member[], voters: readonly Member[]): readonly Member[] {
  const working: readonly Member['state'][] = ['running', 'paused'] satisfies MemberState[];
  for (const states of [working, [...working, 'killed']]) {
    const survivors = present.filter(({ state }) => states.includes(state));
    const votes = survivors.filter((member) => voters.includes(member)).length;
    if (votes >= quorum(voters.length)) return survivors;
  }
  return [];
}

/** Undefined while the container is being replaced. */
async function inspect({ engine }: ClusterStart, name: string) {
  try {
    return await engine.docker.getContainer(name).inspect();
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

interface Revivable extends RevivedMember {
  readonly votes: boolean;
  /** Starts it from a clone, and prints the id of the process. */
  readonly start: (clone: string) => string;
}

/**
 * Lets these members run in the reviver, each with its old address, which exists only there. Undefined if a container is
 * gone.
 */
async function prepare(
  reviver: Reviver,
  start: ClusterStart,
  security: Security,
  places: readonly Place[],
): Promise<Revive | undefined> {
  const { session } = reviver;
  const [first] = places;
  if (!first) return undefined;
  const disk = requireDisk(first.member);
  await requireCloneable(disk);
  const store = await disk.session.must(`findmnt -no SOURCE ${diskStore}`);
  await session.must(
    [
      `{ mountpoint -q ${diskStore} || mount -t xfs ${store.trim()} ${diskStore}; }`,
      ...places.map(({ member }) => `ip address replace ${member.address}/32 dev lo`),
    ].join(' && '),
  );
  for (const [, [place]] of Map.groupBy(places, ({ info }) => info.Image))
    if (place && !(await hasEtcd(reviver, start.engine, place.info))) return undefined;
  // A scenario may have added files that the flags name.
  for (const { info, access } of places)
    await putAccess(reviver.container, await readAccess(start.engine, info.Id), access);
  // Certificates may expire until they are needed.
  let made: Promise<Revivable[]> | undefined;
  return async (clone, use) =>
    revive(
      start.log,
      session,
      await (made ??= revivable(reviver, start, security, places)),
      clone,
      use,
    );
}

function revivable(
  { container, clientAddresses }: Reviver,
  start: ClusterStart,
  security: Security,
  places: readonly Place[],
): Promise<Revivable[]> {
  const addresses = places.map(({ member }) => member.address);
  return allSettled(
    places.map(async ({ member, info, votes, access }, index) => {
      const { name, address } = member;
      const clientAddress = clientAddresses[index] ?? '';
      // Each member reaches another from that one's address, because all have the same interface.
      const hosts = [...addresses, clientAddress.replace(/:\d+$/, '')];
      await putAccess(container, await security.filesFor(name, hosts), access);
      const client = await beginDisposable(start.undo, `disconnect from the revived ${name}`, () =>
        Promise.resolve(openClient({ ...member.client.target, address: clientAddress })),
      );
      const command = [etcdOf(info), ...flagsOf(info, address, firstPort + index)];
      return {
        name,
        votes,
        client,
        admin: openAdmin(client),
        start: (clone) => startScript(clone, name, `${accessFolder}/${access}`, command, start),
      };
    }),
  );
}

/** See `Revive`. */
async function revive<T>(
  log: Logger,
  session: Session,
  members: readonly Revivable[],
  clone: string,
  use: (members: readonly RevivedMember[]) => Promise<T>,
): Promise<Revived<T>> {
  const script = members.map((member) => member.start(clone));
  const processes = (await session.must(script.join('\n'))).trim().split('\n');
  try {
    const exited = new Set<Revivable>();
    const mayAnswer = (): boolean => hasQuorum(members, exited);
    const silence = await allSettled(
      members.map(async (member, index) => {
        const process = processes[index] ?? '';
        const onExit = () => exited.add(member);
        return whySilent(session, member, process, { mayAnswer, onExit });
      }),
    );
    const serving = members.filter(({ votes }, index) => votes && silence[index] === undefined);
    const [asked] = serving;
    // etcd of a member that was being added or removed exits.
    const listed = asked && (await asked.admin.memberList()).map(({ name }) => name);
    const silent = members.filter(
      ({ name }, index) => silence[index] !== undefined && listed?.includes(name) !== false,
    );
    const blamed = silent.find((member) => exited.has(member)) ?? silent[0];
    const reason = blamed && silence[members.indexOf(blamed)];
    if (reason !== undefined) {
      log.warn({ clone, said: await session.must('tail -n 200 /tmp/m*.log') }, reason);
      const found = members.map(({ name }, index) => {
        const problem = silence[index];
        return problem === undefined ? { name } : { name, problem };
      });
      const hasExited = silent.some((member) => exited.has(member));
      return { kind: 'failed', reason, hasExited, members: found };
    }
    return { kind: 'started', result: await use(serving) };
  } finally {
    // Their mounts and loop devices end with them.
    const all = processes.join(' ');
    await session.must(`for group in ${all}; do
  while kill -9 -$group 2>/dev/null; do sleep 0.01; done
done`);
  }
}

function hasQuorum(members: readonly Revivable[], exited: ReadonlySet<Revivable>): boolean {
  const voters = members.filter(({ votes }) => votes);
  return voters.filter((voter) => !exited.has(voter)).length >= quorum(voters.length);
}

/** The member's own flags, with other ports and a faster election. */
const flagsOf = (
  { Config }: Docker.ContainerInspectInfo,
  address: string,
  port: number,
): string[] =>
  [Config.Entrypoint ?? []]
    .flat()
    .slice(1)
    // All members share one network here, and nothing needs these ports.
    .filter((flag) => !/^--?listen-(metrics|client-http)-urls=/.test(flag))
    .map((flag) =>
      flag
        .replace(/^(--listen-peer-urls=.*):\/\/.*/, `$1://${address}:2380`)
        .replace(/^(--listen-client-urls=.*):\/\/.*/, `$1://0.0.0.0:${port}`)
        .replace(/^(--heartbeat-interval)=.*/, '$1=20')
        .replace(/^(--election-timeout)=.*/, '$1=200'),
    );

/**
 * Mounts the clones only for this process, and prints the id of its group. etcd is started up to three times, because a
 * member that was joining exits until the others answer.
 */
function startScript(
  clone: string,
  name: string,
  access: string,
  command: readonly string[],
  { spec: { disks } }: ClusterStart,
): string {
  const mounts = (['data', 'wal'] as const).flatMap((use) => {
    const size = disks[use];
    return size === undefined
      ? []
      : `mount -t ext4 -o loop,noatime,offset=${partOf(name, use)},sizelimit=${size} ${cloneOf(clone)} /${use}`;
  });
  const script = [
    'set -e',
    ...mounts,
    `if [ -d ${access} ]; then mount --bind ${access} ${accessFolder}; fi`,
    'for attempt in 1 2 3; do',
    `  ${command.map(quoted).join(' ')} || sleep 0.5`,
    'done',
  ].join('\n');
  return `setsid unshare -m sh -c ${quoted(script)} >/tmp/${name}.log 2>&1 & echo $!`;
}

/** The line that says why etcd exited, before the stack trace if there is one. */
async function lastWords(session: Session, name: string): Promise<string> {
  const log = `/tmp/${name}.log`;
  const reason = `grep -E '^panic: |"level":"(fatal|panic)"' ${log} | tail -n 1 | grep .`;
  return (await session.must(`${reason} || tail -n 1 ${log}`)).trim();
}

/** Why a member does not answer reads, which must be linearizable from a voter; undefined once it does. */
async function whySilent(
  session: Session,
  { name, client, votes }: Revivable,
  process: string,
  { mayAnswer, onExit }: { mayAnswer: () => boolean; onExit: () => void },
): Promise<string | undefined> {
  let leftMs = answersWithinMs;
  for (;;) {
    const startedMs = performance.now();
    const read = await client.perform(
      { kind: 'range', key: '?', serializable: !votes },
      { deadlineMs: tryWithinMs, requireLeader: true },
    );
    // A learner refuses every login, which shows that it has started.
    if (read.status === 'ok' || (!votes && learnerRefusal.test(read.error.message)))
      return undefined;
    const { code } = await session.run(`kill -0 ${process}`);
    if (code !== 0) {
      onExit();
      return `${name} exited: ${await lastWords(session, name)}`;
    }
    // While the machine stalls, etcd cannot start either.
    leftMs -= Math.min(performance.now() - startedMs + tryEveryMs, 2 * tryWithinMs);
    if (leftMs <= 0 || !mayAnswer()) return `${name} did not answer: ${read.error.message}`;
    await pause(tryEveryMs);
  }
}
