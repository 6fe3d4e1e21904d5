import { bytes, sentenceCase } from '../../lib/format.ts';
import { listed, nameList } from '../../lib/listed.ts';
import { etcdctl, patiently, takingCommands } from '../commands.ts';
import { howToAlignQuotas, ifLittleToFree, mostBelow, warnFrom } from '../database-size.ts';
import { howToRaiseQuota } from '../distribution.ts';
import { freeSpace } from '../free-space.ts';
import { howToCompact, startCompacting } from '../how-to-compact.ts';
import { quotaOf } from '../member-quota.ts';
import { answering, healthy, isVoter, silent } from '../members.ts';
import { agreementIn, differs } from '../most-agreeing.ts';
import { replacements } from '../replacement.ts';
import { compactedTo, compactorOf, isScheduled, lastCompaction, scheduleOf } from '../retention.ts';
import { cannotTell, defineRule, type Problem } from '../rule.ts';
import type { ClusterState } from '../state.ts';

/** An alarm stops the writes of the whole cluster, whoever raised it: after a restore, that member no longer exists. */
export const activeAlarm = defineRule({
  name: 'active-alarm',
  summary: 'No alarm (NOSPACE or CORRUPT) stops writes',
  needs: [],
  judge(state) {
    if (state.alarms.length === 0 && !healthy(state).some(isVoter))
      return cannotTell('no-leader', 'alarms, which only a voter with a leader lists');
    const problemsOf = (name: string, everywhere: typeof full): Problem[] => {
      const active = state.alarms.find(({ alarm }) => alarm === name);
      if (active === undefined) return [];
      return [active.onlyOn ? partial(state, name, active.onlyOn) : everywhere(state)];
    };
    const [corruption, space] = [problemsOf('CORRUPT', corrupt), problemsOf('NOSPACE', full)];
    const isCorrupt = state.alarms.some(({ alarm, onlyOn }) => alarm === 'CORRUPT' && !onlyOn);
    const later = space.map((problem) => ({ ...problem, remedy: afterCorrupt, commands: [] }));
    return {
      problems: [...corruption, ...(isCorrupt ? later : space)],
      passed: 'no alarm is active',
    };
  },
});

const afterCorrupt =
  'Repair the cause of CORRUPT first, because `etcdctl alarm disarm` ends both alarms. If this one returns, run `drill diagnose` again';

/** `etcdctl` ends only the alarms that its endpoint lists. */
function partial(state: ClusterState, alarm: string, names: readonly string[]): Problem {
  const having = state.members.filter(({ name }) => names.includes(name));
  return {
    code: 'partial-alarm',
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
  const members = answering(state);
  const filled = members.filter((each) => each.dbSizeBytes >= warnFrom * (quotaOf(each) ?? 0));
  // A member that does not answer may still be full.
  const mayBeFull = silent(state).some(({ id }) =>
    state.alarms.some((each) => each.memberId === id),
  );
  if (filled.length === 0 && !mayBeFull)
    return {
      code: 'stale-nospace',
      severity: 'failure',
      why: 'the alarm NOSPACE is still active, and etcd refuses writes, although the databases have room',
      remedy: 'End it',
      commands: [disarm],
    };
  const isSure = members.some((member) => quotaOf(member) !== undefined);
  const whose =
    filled.length > 0 && filled.length < members.length ? ` of ${nameList(filled)}` : '';
  const problem = {
    code: 'nospace',
    severity: 'failure',
    why: `the alarm NOSPACE is active: the database${whose} ${isSure ? 'is' : 'is or was'} full${mostBelow(state)}, and etcd refuses writes`,
  } as const;
  const align = howToAlignQuotas(state);
  if (align) return { ...problem, remedy: `${align}. Then end the alarm`, commands: [disarm] };
  const { room, commands } = freeSpace(state, 'NOSPACE');
  return { ...problem, remedy: `${room}. ${howToMakeRoom(state)}`, commands };
}

function howToMakeRoom(state: ClusterState): string {
  const { how, isCompacted, lacksRoom } = freeSpace(state, 'NOSPACE');
  if (lacksRoom) return sentenceCase(how);
  const members = answering(state);
  const quotaBytes = Math.min(...members.map((member) => quotaOf(member) ?? Infinity));
  const ofValues = ifLittleToFree(state, quotaBytes, how);
  if (ofValues !== undefined) return ofValues;
  // What etcd calls in use includes pages of the last compaction, so only a defragmentation tells.
  if (isCompacted && members.some(({ inUseBytes = 0 }) => inUseBytes >= warnFrom * quotaBytes))
    return `It is compacted already. If a defragmentation leaves it full, the newest values or leases fill it: then delete what you no longer need and run this again, or ${howToRaiseQuota(state)}. To find out, ${how}`;
  if (compactedTo(state) === 0 && lastCompaction(state)?.hasRun === false)
    return `Nothing was compacted. ${isScheduled(compactorOf(state)) ? tooLong : howToCompact(state)}, or it fills up again. First ${how}`;
  if (members.every((member) => quotaOf(member) === undefined))
    return `The quota is unknown. If ${bytes(Math.max(...members.map((each) => each.dbSizeBytes)))} is well below it, only end the alarm. Otherwise ${how}`;
  if (scheduleOf(state)) return sentenceCase(how);
  return `Unless something compacts regularly already, ${startCompacting(state)}, or it fills up again. First ${how}`;
}

const tooLong =
  'It filled before its first compaction: shorten `--auto-compaction-retention`, write less or raise the quota';

/** The alarm itself names no member, or a follower, even if the leader has the wrong data. */
function corrupt(state: ClusterState): Problem {
  const { members } = state;
  const { majority: most, odd: wrong } = agreementIn(state);
  const differing = members.filter(differs);
  const [at] = takingCommands({ members: most });
  const disarm = etcdctl(state, ['alarm', 'disarm'], at ? [at] : []);
  const active = 'the alarm CORRUPT is active, and etcd refuses writes';
  if (wrong.length > 0) {
    const { how, commands } = replacements(state, wrong, most);
    return {
      code: 'corrupt-member',
      severity: 'failure',
      member: wrong[0]?.name,
      why: `${active}: the data of ${nameList(wrong)} differs from that of most members`,
      remedy: `${how}. End the alarm once all run`,
      commands: [...commands, disarm],
    };
  }
  const isHashed =
    members.length === 1 || members.every(({ data }) => data.value?.hash !== undefined);
  if (isHashed && differing.length === 0)
    return {
      code: 'stale-corrupt',
      severity: 'failure',
      why: `${active}, although no member differs from another`,
      remedy:
        'It stays after a member is replaced, and returns with a restored backup. Such a backup may have the wrong data: check that, or restore an older one. Then end the alarm, once all members run',
      commands: [disarm],
    };
  return {
    code: 'corrupt',
    severity: 'failure',
    why: `${active}: ${differing.length === 0 ? 'drill could not compare the data of all members' : 'the members have different data'}`,
    remedy: `${state.lacksRoot ? 'Run this again as a user with the role root. Or compare' : 'Compare'} their revisions and hashes (each release has its own), replace any member that differs from most while another one leads, and only then run \`etcdctl alarm disarm\``,
    commands: [
      etcdctl(state, ['endpoint', 'status'], members),
      etcdctl(state, ['endpoint', 'hashkv', ...patiently], members),
    ],
  };
}
