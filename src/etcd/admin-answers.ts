import { withoutBrackets } from './endpoint.ts';
import {
  type AlarmMember,
  AlarmType,
  type HashKVResponse,
  type Member,
  type StatusResponse,
} from './proto/etcd_pb.js';

export type MemberStatus = ReturnType<typeof statusOf>;
export type MemberInfo = ReturnType<typeof memberOf>;
export type HashKv = ReturnType<typeof hashKvOf> & {
  /** The newest revision had to be named, so etcd may have answered with the hash of a compaction. */
  readonly mayBeRepeated?: true;
};

export interface Alarm {
  readonly memberId: string;
  readonly alarm: 'NOSPACE' | 'CORRUPT';
}

/** A member's status. Ids are hexadecimal, as in etcd's logs. Older versions lack some fields. */
export function statusOf(answer: StatusResponse) {
  const { storageVersion, dbSizeInUse, dbSizeQuota, downgradeInfo } = answer;
  return {
    memberId: toHex(answer.header?.memberId),
    clusterId: toHex(answer.header?.clusterId),
    revision: Number(answer.header?.revision ?? 0n),
    version: answer.version,
    /** From 3.6 on. */
    ...(storageVersion !== undefined && { storageVersion }),
    /** Absent if the member has no leader. */
    ...(answer.leader !== 0n && { leader: toHex(answer.leader) }),
    raftTerm: Number(answer.raftTerm),
    raftIndex: Number(answer.raftIndex),
    /** How far it has executed its log; from 3.4 on. */
    ...(answer.raftAppliedIndex !== undefined && {
      appliedIndex: Number(answer.raftAppliedIndex),
    }),
    dbSizeBytes: Number(answer.dbSize),
    ...(dbSizeInUse !== undefined && { dbSizeInUseBytes: Number(dbSizeInUse) }),
    /** From 3.6 on; infinite if the quota is switched off. */
    ...(dbSizeQuota !== undefined && {
      quotaBytes: dbSizeQuota < 0n ? Number.POSITIVE_INFINITY : Number(dbSizeQuota),
    }),
    /** Set while a downgrade is enabled, `3.6`; from 3.6 on. */
    ...(downgradeInfo?.enabled && { downgradesTo: downgradeInfo.targetVersion }),
    isLearner: answer.isLearner,
    errors: answer.errors,
  };
}

/** The name is empty until the member has started. */
export const memberOf = ({ ID, name, peerURLs, clientURLs, isLearner }: Member) => ({
  id: toHex(ID),
  name,
  peerUrls: peerURLs.map(withoutBrackets),
  clientUrls: clientURLs.map(withoutBrackets),
  isLearner,
});

export function hashKvOf(answer: HashKVResponse) {
  const { hash, hashRevision } = answer;
  return {
    memberId: toHex(answer.header?.memberId),
    revision: Number(answer.header?.revision ?? 0n),
    hash,
    compactRevision: Number(answer.compactRevision),
    /** The revision that was hashed; from 3.6 on. */
    ...(hashRevision !== undefined && { hashRevision: Number(hashRevision) }),
  };
}

export const alarmOf = ({ memberID, alarm }: AlarmMember): Alarm => ({
  memberId: toHex(memberID),
  alarm: alarm === AlarmType.CORRUPT ? 'CORRUPT' : 'NOSPACE',
});

/** Hexadecimal without leading zeros, as in etcd's logs. */
export const toHex = (id = 0n): string => id.toString(16);

export const fromHex = (id: string): bigint => BigInt(`0x${id}`);
