import { listed, nameList } from '../../../lib/listed.ts';
import { bytes, sentenceCase } from '../../../lib/format.ts';
import { answering, etcdctl, patiently, replacements } from '../commands.ts';
import { howToRaiseQuota } from '../distribution.ts';
import { freeSpace } from '../free-space.ts';
import { neverStarted } from '../../find-members.ts';
import { howToCompact, startCompacting } from '../how-to-compact.ts';
import { mostAgreeing } from '../most-agreeing.ts';
import { apiServersCompact, keptRevisions, retentionOf } from '../retention.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';
import { quotaOf } from '../member-quota.ts';
import { currentBytes, howToAlignQuotas, littleToFree, mostBelow, warnFrom } from './space.ts';

/** An alarm stops the writes of the whole cluster, whoever raised it: after a restore, that member no longer exists. */
export const activeAlarm: Rule = (state) => {
  const problemOf = (name: string, everywhere: typeof full): Problem[] => {
    const active = state.alarms.find(({ alarm }) => alarm === name);
    if (active === undefined) return [];
    return [active.onlyOn ? partial(state, name, active.onlyOn) : everywhere(state)];
  };
  const canTell = state.members.some(({ unhealthy, isLearner }) => !unhealthy && !isLearner);
  if (state.alarms.length === 0 && !canTell)
    return { unseen: 'alarms, which only a voter with a leader lists' };
  const [corruption, space] = [problemOf('CORRUPT', corrupt), problemOf('NOSPACE', full)];
  const isCorrupt = state.alarms.some(({ alarm, onlyOn }) => alarm === 'CORRUPT' && !onlyOn);
  const later = space.map(({ severity, why }) => ({ severity, why, remedy: afterCorrupt }));
  return judged([...corruption, ...(isCorrupt ? later : space)], 'no alarm is active');
};

const afterCorrupt =
  'Repair the cause of CORRUPT first, because `etcdctl alarm disarm` ends both alarms. If this one returns, run `drill diagnose` again';

/** `etcdctl` ends only the alarms that its endpoint lists. */
function partial(state: ClusterState, alarm: string, names: readonly string[]): Problem {
  const having = state.members.filter(({ name }) => names.includes(name));
  return {
    severity: 'failure',
    member: names[0],
    why: `the alarm ${alarm} is active only on ${listed(names)}: unless it began or ended just now, writes that other members acknowledge are lost there`,
    remedy:
      'Perhaps each member was restored from a different backup. End the alarm, then run `drill diagnose` again to compare their data',
    commands: [etcdctl(state, ['alarm', 'disarm'], having.slice(0, 1))],
  };
}

/** etcd never ends the alarm itself, even if somebody has freed space or raised the quota. */
function full(state: ClusterState): Problem {
  const disarm = etcdctl(state, ['alarm', 'disarm']);
  const quotas = state.members.flatMap((member) => quotaOf(member) ?? []);
  const known = state.members.filter(({ id }) => id !== undefined);
  const silent = (state.listed ?? []).filter(({ id }) => known.every((each) => each.id !== id));
  const hasRoom =
    known.length > 0 &&
    known.every((member) => member.dbSizeBytes < warnFrom * (quotaOf(member) ?? 0)) &&
    // A member that does not answer may still be full.
    !state.alarms.some(({ memberId }) => silent.some(({ id }) => id === memberId));
  if (hasRoom)
    return {
      severity: 'failure',
      why: 'the alarm NOSPACE is still active, and etcd refuses writes, although the databases have room',
      remedy: 'End it',
      commands: [disarm],
    };
  const isSure = quotas.length > 0 || known.length === 0;
  const largest = bytes(Math.max(0, ...known.map(({ dbSizeBytes }) => dbSizeBytes)));
  const filled = known.filter((each) => each.dbSizeBytes >= warnFrom * (quotaOf(each) ?? 0));
  const whose =
    quotas.length === known.length && filled.length > 0 && filled.length < known.length
      ? ` of ${nameList(filled)}`
      : '';
  const problem = {
    severity: 'failure',
    why: `the alarm NOSPACE is active: the database${whose} ${isSure ? 'is' : 'is or was'} full${mostBelow(state)}, and etcd refuses writes`,
  } as const;
  const align = howToAlignQuotas(state);
  if (align) return { ...problem, remedy: `${align}. Then end the alarm`, commands: [disarm] };
  const current = currentBytes(state, Math.min(...quotas));
  // A member forgets the time when it restarts, but not the revision.
  const isNeverCompacted =
    known.length > 0 &&
    known.every(
      // etcd 3.4 tells only the revision.
      ({ compactedAtMs, compactedRevision }) =>
        compactedRevision === undefined
          ? compactedAtMs === 0
          : compactedRevision <= 0 && !compactedAtMs,
    );
  const { how, commands, isCompacted } = freeSpace(state, 'NOSPACE');
  // What etcd calls in use includes pages of the last compaction, so only a defragmentation tells.
  const mayBeCurrent =
    isCompacted &&
    known.some((each) => (each.inUseBytes ?? 0) >= warnFrom * (quotaOf(each) ?? Infinity));
  const mayRefill = !hasRetention(state) && !apiServersCompact(state);
  const remedy = mayBeCurrent
    ? `It is compacted already. If a defragmentation leaves it full, the newest values or leases fill it: then delete what you no longer need and run this again, or ${howToRaiseQuota(state)}. To find out, ${how}`
    : isNeverCompacted
      ? `Nothing was compacted. ${hasRetention(state) ? tooLong : howToCompact(state)}, or it fills up again. First ${how}`
      : isSure
        ? mayRefill
          ? `Unless something compacts regularly already, ${startCompacting(state)}, or it fills up again. First ${how}`
          : sentenceCase(how)
        : `The quota is unknown. If ${largest} is well below it, only end the alarm. Otherwise ${how}`;
  return {
    ...problem,
    remedy: current === undefined ? remedy : littleToFree(state, current, how),
    commands,
  };
}

const hasRetention = (state: ClusterState): boolean =>
  retentionOf(state) > 0 || keptRevisions(state) !== undefined;

const tooLong =
  'It filled before its first compaction: shorten `--auto-compaction-retention`, write less or raise the quota';

/** The alarm itself names no member, or a follower, even if the leader has the wrong data. */
function corrupt(state: ClusterState): Problem {
  const { members, listed: everybody = members } = state;
  const voters = everybody.filter(({ isLearner }) => !isLearner).length;
  const known = members.filter(({ hash }) => hash !== undefined);
  const hashed = new Set(known.map(({ version }) => version)).size > 1 ? [] : known;
  const agreeing = Map.groupBy(hashed, ({ hash }) => hash);
  // Fewer have no quorum without the one that would be stopped.
  const byHash = [...agreeing.values()].find((group) => group.length > voters / 2) ?? [];
  const differing = members.filter(({ differsFrom = [] }) => differsFrom.length > 0);
  // Members that only lack the last revisions have the same hash.
  const [most, suspects] =
    differing.length > 0 ? [mostAgreeing(state), differing] : [byHash, hashed];
  const wrong = most.length > 0 ? suspects.filter((member) => !most.includes(member)) : [];
  const names = wrong.map(({ name }) => name);
  const { how, commands } = replacements(state, wrong, most);
  const disarm = etcdctl(state, ['alarm', 'disarm'], answering({ members: most }).slice(0, 1));
  // Hashes are of the oldest revision among the members, so they miss what only some have.
  const areAlike =
    most.length > 0 && wrong.length === 0 && most.every((each) => each.differsFrom?.length === 0);
  const unhashed = members.filter((each) => !most.includes(each));
  const cannotHash = unhashed.every(({ id, isLearner }) => id === undefined || isLearner);
  if (areAlike && unhashed.length > 0 && cannotHash)
    return {
      severity: 'failure',
      why: `the alarm CORRUPT is active, and etcd refuses writes: ${nameList(unhashed)} could not be compared, and no other member differs`,
      remedy: `Unless you have already replaced the member that differed, replace ${nameList(unhashed)}. Then end the alarm`,
      commands: [disarm],
    };
  const started = state.listed?.filter((info) => !neverStarted(info)) ?? members;
  if (areAlike && most.length === started.length)
    return {
      severity: 'failure',
      why: `the alarm CORRUPT is still active, and etcd refuses writes, although ${most.length === 1 ? 'no other member is left to differ' : 'all members have the same data'}`,
      remedy: `It stays after a member is replaced, and returns with a restored backup. Such a backup may have the wrong data: check that, or restore an older one. Then end the alarm${started.length < everybody.length ? ', once all members run' : ''}`,
      commands: [disarm],
    };
  const isUncompared = agreeing.size < 2 && differing.length === 0;
  return wrong.length > 0
    ? {
        severity: 'failure',
        member: names[0],
        why: `the alarm CORRUPT is active, and etcd refuses writes: the data of ${listed(names)} differs from that of most members`,
        remedy: `${how}. End the alarm once all run`,
        commands: [...commands, disarm],
      }
    : {
        severity: 'failure',
        why: `the alarm CORRUPT is active, and etcd refuses writes: ${isUncompared ? 'drill could not compare the data of the members' : 'the members have different data'}`,
        remedy: `${state.lacksRoot ? 'Run this again as a user with the role root. Or compare' : 'Compare'} their revisions and hashes (each release has its own), replace ${isUncompared ? 'any' : 'the'} member that differs from most while another one leads, and only then run \`etcdctl alarm disarm\``,
        commands: [
          etcdctl(state, ['endpoint', 'status'], members),
          etcdctl(state, ['endpoint', 'hashkv', ...patiently], members),
        ],
      };
}
