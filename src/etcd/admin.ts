import minorOf from 'semver/functions/minor.js';
import {
  type Alarm,
  alarmOf,
  fromHex,
  type HashKv,
  hashKvOf,
  type MemberInfo,
  memberOf,
  statusOf,
} from './admin-answers.ts';
import type { EtcdClient } from './client.ts';
import { readMetrics } from './read-metrics.ts';
import { EtcdError } from './error.ts';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  Auth,
  Cluster,
  DowngradeRequest_DowngradeAction,
  KV,
  Lease,
  Maintenance,
} from './proto/etcd_pb.js';
import { rpc } from './rpc.ts';
import { supports } from './releases/features.ts';

const quickMs = 2_000;
/** The deadline for single calls, which must survive a machine that hangs for some seconds. */
export const patientMs = 10_000;
/** Longer than etcd's own timeout of 7 s for a proposal. */
const proposalMs = 10_000;
const maintenanceMs = 60_000;

export type EtcdAdmin = ReturnType<typeof openAdmin>;

/** Cluster and maintenance calls to one endpoint; each throws `EtcdError`. */
export function openAdmin(client: EtcdClient) {
  const { method } = Maintenance;
  return {
    status: async (deadlineMs = quickMs) =>
      statusOf(await rpc(client, method.status, {}, deadlineMs)),
    /** If not `linearizable`, from the member's own state; before 3.5 always. */
    async memberList({ linearizable = true } = {}, deadlineMs = proposalMs): Promise<MemberInfo[]> {
      const answer = await rpc(client, Cluster.method.memberList, { linearizable }, deadlineMs);
      return answer.members.map(memberOf);
    },
    /** Refuses learners on 3.3, which would silently add a voter. */
    async memberAdd({ peerUrls, learner = false }: { peerUrls: string[]; learner?: boolean }) {
      if (learner) await requireLearners(client);
      const request = { peerURLs: peerUrls, isLearner: learner };
      const { member } = await rpc(client, Cluster.method.memberAdd, request, proposalMs);
      if (member === undefined) throw new Error('etcd added a member, but did not return it');
      return memberOf(member);
    },
    async memberRemove(id: string) {
      await rpc(client, Cluster.method.memberRemove, { ID: fromHex(id) }, proposalMs);
    },
    async memberPromote(id: string) {
      await rpc(client, Cluster.method.memberPromote, { ID: fromHex(id) }, proposalMs);
    },
    /** Only the leader accepts it. */
    async moveLeader(to: string, deadlineMs = proposalMs) {
      await rpc(client, method.moveLeader, { targetID: fromHex(to) }, deadlineMs);
    },
    /** Hash of the keyspace up to `revision`; default: the current one. */
    async hashKv(revision = 0, deadlineMs = proposalMs): Promise<HashKv> {
      const ask = async (at: number) =>
        hashKvOf(await rpc(client, method.hashKV, { revision: BigInt(at) }, deadlineMs));
      const hashed = await ask(revision);
      // After `etcdctl compact 0`, etcd answers for 0 with the hash of that compaction.
      const mayBeOld =
        revision === 0 && hashed.hash === hashOfNothing && hashed.compactRevision < 0;
      return mayBeOld ? { ...(await ask(hashed.revision)), mayBeRepeated: true } : hashed;
    },
    /** By the index of the member, which still has the keys that a faulty compaction removed. */
    async countKeys(revision: number): Promise<number> {
      const all = { key: Buffer.alloc(1), rangeEnd: Buffer.alloc(1), revision: BigInt(revision) };
      const request = { ...all, countOnly: true, serializable: true };
      return Number((await rpc(client, KV.method.range, request, patientMs)).count);
    },
    async alarms(deadlineMs = quickMs): Promise<Alarm[]> {
      const request = { action: AlarmRequest_AlarmAction.GET };
      return (await rpc(client, method.alarm, request, deadlineMs)).alarms.map(alarmOf);
    },
    async disarm({ memberId, alarm }: Alarm) {
      const action = AlarmRequest_AlarmAction.DEACTIVATE;
      const request = { action, memberID: fromHex(memberId), alarm: AlarmType[alarm] };
      await rpc(client, method.alarm, request, proposalMs);
    },
    /** Ids of the leases that the member knows, in decimal. */
    async leases(deadlineMs = proposalMs) {
      const { leases } = await rpc(client, Lease.method.leaseLeases, {}, deadlineMs);
      return leases.map(({ ID }) => String(ID));
    },
    /** Names of all users. */
    async users(deadlineMs = proposalMs) {
      return (await rpc(client, Auth.method.userList, {}, deadlineMs)).users;
    },
    authRevision: () => authRevisionOf(client),
    async rolesOf(user: string) {
      return (await rpc(client, Auth.method.userGet, { name: user }, proposalMs)).roles;
    },
    async permissionsOf(role: string) {
      return (await rpc(client, Auth.method.roleGet, { role }, proposalMs)).perm;
    },
    async defragment(deadlineMs = maintenanceMs) {
      await rpc(client, method.defragment, {}, deadlineMs);
    },
    /**
     * Checks or enables a downgrade to `to` (`3.6`); from 3.5 on. Once enabled, the cluster and storage
     * versions follow within seconds, and members of that version may join.
     */
    async downgrade(action: 'validate' | 'enable', to: string) {
      const { VALIDATE, ENABLE } = DowngradeRequest_DowngradeAction;
      const request = { action: action === 'enable' ? ENABLE : VALIDATE, version: to };
      await rpc(client, method.downgrade, request, proposalMs);
    },
  };
}

/** Undefined if the member does not tell. AuthStatus ends members of 3.4, which may be in a cluster with one of 3.5. */
async function authRevisionOf(client: EtcdClient): Promise<number | undefined> {
  const reading = await readMetrics(client.target);
  if (reading) return reading.metrics['etcd_debugging_auth_revision'];
  try {
    const { version } = await rpc(client, Maintenance.method.status, {}, quickMs);
    if (minorOf(version) < 6) return undefined;
    return Number((await rpc(client, Auth.method.authStatus, {}, proposalMs)).authRevision);
  } catch {
    return undefined; // it is down, or only root may ask
  }
}

async function requireLearners(client: EtcdClient): Promise<void> {
  const { version } = await rpc(client, Maintenance.method.status, {}, quickMs);
  if (supports(version, 'learners')) return;
  const message = `etcd ${version} does not support learners; they require 3.4`;
  throw new EtcdError('MemberAdd', client.target.member, { kind: 'status', code: 12, message });
}

const hashOfNothing = 1_084_519_789;
