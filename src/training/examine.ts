import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import type { Session } from '../cluster/session.ts';
import { watchOwnStalls } from '../cluster/stalls.ts';
import { trialStart } from '../cluster/trial/trial-start.ts';
import type { Engine } from '../docker/engine.ts';
import { patientMs } from '../etcd/admin.ts';
import { withFlags } from '../etcd/settings.ts';
import { retryWithin, sleep } from '../lib/wait.ts';
import { readKeyspace } from '../run/read-keyspace.ts';
import type { Broken } from './exercise.ts';
import {
  areEqual,
  type Examination,
  type ExaminedMember,
  type CheckLine,
  judge,
  judgeTrials,
  type NextStart,
  type TriedMember,
  type MemberData,
  unsteady,
  withStall,
  writesAccepted,
} from './judge.ts';
import { leaderOf } from './leader.ts';
import { lastStartOf, nextStartOf } from './member-files.ts';
import { readFileProblems } from './open-files.ts';
import { type MissingWrites, missingWrites } from './missing-writes.ts';
import type { Traffic } from './traffic.ts';

/** A cluster under repair, and what must be in it. */
export interface Patient {
  readonly cluster: Cluster;
  readonly traffic: Traffic;
  readonly broken: Broken;
  /** When the trainee was called. */
  readonly calledMs: number;
  readonly engine: Engine;
  /** The trainee's container. */
  readonly shell: Session;
  /** The image that copies the files of members. */
  readonly toolbox: string;
}

const stableForMs = 10_000;
const lookEveryMs = 500;
const agreesWithinMs = 3000;
const writesWithinMs = 3000;

/** Examines the cluster once. If everything works, it watches for 10 s, examines it again, and tries each member's next start. */
export async function examine(
  patient: Patient,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<readonly CheckLine[]> {
  const first = await amidStalls(async () => judge(await look(patient)));
  if (first.some(({ ok }) => !ok)) return first;
  say(`No problem so far. Watching the cluster for ${stableForMs / 1000} s …`);
  const second = await amidStalls(() => watch(patient, signal));
  if (second.some(({ ok }) => !ok)) return second;
  // Last, because the trials take processor time from the cluster.
  return [...second, ...judgeTrials(await tryNextStarts(patient))];
}

/** Without orders, because a database that keeps changing cannot be copied. */
const tryNextStarts = (patient: Patient): Promise<TriedMember[]> =>
  patient.traffic.whileQuiet(() =>
    Promise.all(patient.cluster.members.map((member) => tryNextStart(patient, member))),
  );

async function tryNextStart(patient: Patient, member: Member): Promise<TriedMember> {
  const { engine, shell, toolbox } = patient;
  const { name, image, admin } = member;
  const had = await known(admin.status(patientMs));
  // Its log records that a write was committed only with the next one.
  await acceptsWrite(member);
  const [last, next] = await Promise.all([lastStartOf(engine, member), nextStartOf(shell, name)]);
  const data = { volumes: last.volumes, toolbox };
  return { name, had, trial: await trialStart(engine, withFlags(next.flags), image, data) };
}

/** Marks the lines that a stall during `check` may explain. */
async function amidStalls(
  check: () => Promise<readonly CheckLine[]>,
): Promise<readonly CheckLine[]> {
  let stalledMs = 0;
  using _ = watchOwnStalls(
    () => performance.now(),
    (_t, lastedMs) => (stalledMs += lastedMs),
  );
  const lines = await check();
  return withStall(lines, stalledMs);
}

async function watch(patient: Patient, signal: AbortSignal): Promise<readonly CheckLine[]> {
  const { cluster } = patient;
  const before = cluster.view();
  const untilMs = performance.now() + stableForMs;
  while (performance.now() < untilMs && !signal.aborted) {
    await sleep(lookEveryMs, signal);
    const changed = unsteady(before, cluster.view());
    if (changed) return [changed];
    const writes = writesAccepted(await tryWrites(cluster));
    if (!writes.ok) return [writes];
  }
  return judge(await look(patient));
}

async function look(patient: Patient): Promise<Examination> {
  const { cluster, broken } = patient;
  const leader = await leaderOf(cluster);
  const written = await tryWrites(cluster);
  const data = leader === null ? undefined : await readData(patient);
  const members = cluster.members.map(async (member, index): Promise<ExaminedMember> => {
    const { name, admin } = member;
    const acceptsWrites = written[index]?.acceptsWrites === true;
    return {
      name,
      id: (await known(admin.status()))?.memberId,
      hosts: [member.address, name, member.container],
      acceptsWrites,
      isDown: isDown(member),
      list: await known(admin.memberList({ linearizable: false }, 2000)),
      // The request goes through the log, whose disk may hang for seconds.
      alarms: (await known(admin.alarms(acceptsWrites ? patientMs : undefined)))?.map(
        ({ alarm }) => alarm,
      ),
      data: data?.[index],
      nextStart: acceptsWrites ? await known(readNextStart(patient, member)) : undefined,
    };
  });
  return {
    leader,
    hadTls: cluster.authority !== undefined,
    members: await Promise.all(members),
    writes: leader === null ? undefined : await readMissing(patient),
    ...(broken.causeRemains && { cause: await causeOf(broken.causeRemains) }),
  };
}

async function readNextStart({ engine, shell }: Patient, member: Member): Promise<NextStart> {
  const now = await lastStartOf(engine, member);
  const next = await nextStartOf(shell, member.name);
  return { now, next, fileProblems: await readFileProblems(member, now) };
}

/** Undefined if it could not be read. */
const known = <T>(reading: Promise<T>): Promise<T | undefined> => reading.catch(() => undefined);

async function causeOf(remains: () => Promise<boolean>): Promise<Examination['cause'] & string> {
  const found = await known(remains());
  if (found === undefined) return 'unknown';
  return found ? 'remains' : 'gone';
}

const isDown = ({ state }: Member): boolean => ['killed', 'stopped', 'exited'].includes(state);

const tryWrites = ({ members }: Cluster) =>
  Promise.all(
    members.map(async (member) => ({
      name: member.name,
      acceptsWrites: await acceptsWrite(member),
      isDown: isDown(member),
    })),
  );

async function acceptsWrite({ client }: Member): Promise<boolean> {
  const put = { kind: 'put', key: 'probe', value: '' } as const;
  const { status } = await client.perform(put, { deadlineMs: writesWithinMs, requireLeader: true });
  return status === 'ok';
}

/** Of every member at the same moment. One that answers may be a little behind. */
async function readData({
  cluster,
  traffic,
}: Patient): Promise<readonly (MemberData | undefined)[]> {
  let found: (MemberData | undefined)[] = [];
  await retryWithin(agreesWithinMs, async () => {
    found = await traffic.whileQuiet(() => Promise.all(cluster.members.map(dataOf)));
    const read = found.flatMap((each) => each ?? []);
    if (read.length === found.length && !areEqual(read)) throw new Error('different');
  }).catch(() => undefined); // `found` says what is different.
  return found;
}

const dataOf = ({ admin }: Member): Promise<MemberData | undefined> =>
  known(
    (async () => {
      const { revision, clusterId } = await admin.status();
      const { hash } = await admin.hashKv(revision);
      return { revision, clusterId, hash };
    })(),
  );

/** Acknowledged writes that are gone; undefined if no member can be read. */
export const readMissing = ({
  cluster,
  traffic,
  broken: { written, lossAllowedSinceMs = Number.POSITIVE_INFINITY },
  calledMs,
}: Patient): Promise<MissingWrites | undefined> =>
  traffic.whileQuiet(async () => {
    const read = await Promise.all(
      cluster.members.map(async ({ name, client }) => {
        const found = await readKeyspace(client);
        if (found.kind !== 'read') return { name, values: undefined };
        return {
          name,
          values: new Map(found.kvs.map(({ key, value }) => [key, value])),
          leased: found.kvs.flatMap(({ key, lease }) => (lease === undefined ? [] : key)),
        };
      }),
    );
    const all = new Map([...traffic.written, ...(written ?? [])]);
    return missingWrites(all, read, [lossAllowedSinceMs, calledMs]);
  });
