import type { Place } from '../../cluster/external/identify-members.ts';
import { type Attendance, hasLeader } from '../../cluster/external/read-attendance.ts';
import { explainOutage, isDown } from '../../diagnosis/down/explain-down.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { SeveralClusters } from '../../etcd/by-cluster.ts';
import { openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { describeMissing } from '../../etcd/find-members.ts';
import { answersWithinMs } from '../../etcd/locate-member.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { findingLines } from '../diagnose/diagnosis-text.ts';
import { tableOf } from './table.ts';

/** What `attach` prints about a cluster with members that are down. */
export async function outageLines(
  places: readonly Place[],
  attendance: Attendance,
  clusterFile: string,
): Promise<string[]> {
  const { answers, silent } = attendance;
  const [clusterId, ...others] = new Set(answers.map(({ status }) => status.clusterId));
  if (clusterId !== undefined && others.length > 0)
    throw new SeveralClusters('These members belong to', [clusterId, ...others]);
  const listed = await listedBy(attendance);
  const absent = listed.filter(({ id }) => !answers.some(({ status }) => status.memberId === id));
  // A mistyped name, and not a member that is down.
  const unread = silent.find(({ machine }) => machine.unseen)?.machine.unseen;
  if (unread !== undefined && listed.length > 0 && absent.length === 0)
    throw new DrillError(unread);
  const rows = places.map(({ target: { address }, host, container }) => {
    const status = answers.find(({ target }) => target.address === address)?.status;
    const member = silent.find((each) => each.address === address);
    const name = member?.name ?? listed.find(({ id }) => id === status?.memberId)?.name ?? address;
    const state = status ? `etcd ${status.version}` : 'no answer';
    return [
      status && status.leader === status.memberId ? `${name} (leader)` : name,
      address.replace(/.*\.invalid:\d+$/, 'no address'),
      member?.machine.value?.exit ? 'down' : state,
      host ?? `container ${container}`,
    ];
  });
  const unnamed = absent.filter(({ name }) => !silent.some((each) => each.name === name));
  const hasQuorum = hasLeader(attendance);
  const size = Math.max(places.length, listed.filter(({ isLearner }) => !isLearner).length);
  const problems = explainOutage({ clusterFile, size, silent, hasQuorum });
  return [
    `Cluster ${clusterId ? `${clusterId} ` : ''}with ${amount(places.length, 'member')}, ${silent.filter(isDown).length} down`,
    '',
    ...tableOf(rows),
    '',
    ...problems.flatMap((problem) => findingLines(problem, silent)),
    ...(listed.length > places.length
      ? [
          '',
          `The cluster has ${listed.length} members. Name the others, too: ${unnamed.map(describeMissing).join(', ')}.`,
        ]
      : []),
  ];
}

/** Empty if no member tells, for example because logins need a leader. */
async function listedBy({ answers }: Attendance): Promise<MemberInfo[]> {
  const voter = answers.find(({ status }) => !status.isLearner);
  if (voter === undefined) return [];
  await using client = openClient(voter.target);
  return await openAdmin(client)
    .memberList({ linearizable: false }, answersWithinMs)
    .catch((error: unknown) => (error instanceof EtcdError ? [] : Promise.reject(error)));
}
