import { whyMistyped } from '../../cluster/external/find/misnamed.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { type Attendance, listedIn, outageOf } from '../../cluster/external/read-attendance.ts';
import { explainOutage, isDown } from '../../diagnosis/down/explain-down.ts';
import type { RepairFile } from '../../diagnosis/down/repair-commands.ts';
import { SeveralClusters } from '../../etcd/by-cluster.ts';
import { describeMissing } from '../../etcd/find-members.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { findingLines } from '../diagnose/diagnosis-text.ts';
import { tableOf } from './table.ts';

/** What `attach` prints about a cluster with members that are down. */
export function outageLines(
  places: readonly MemberLocation[],
  attendance: Attendance,
  file: RepairFile,
): string[] {
  const { answers, alone, silent } = attendance;
  const [clusterId, ...others] = new Set(answers.map(({ status }) => status.clusterId));
  if (clusterId !== undefined && others.length > 0)
    throw new SeveralClusters('These members belong to', [clusterId, ...others]);
  const listed = listedIn(attendance);
  const absent = listed.filter(({ id }) => !answers.some(({ status }) => status.memberId === id));
  const mistyped = whyMistyped(attendance);
  if (mistyped !== undefined) throw new DrillError(mistyped);
  const rows = places.map(({ target: { address }, host, container, pod }) => {
    const where = host ?? (pod ? `pod ${pod.name}` : `container ${container}`);
    const [self] = alone.find(({ target }) => target.address === address)?.listed ?? [];
    if (self) return [self.name, address, 'alone', where];
    const status = answers.find(({ target }) => target.address === address)?.status;
    const member = silent.find((each) => each.address === address);
    const name = member?.name ?? listed.find(({ id }) => id === status?.memberId)?.name ?? address;
    const state = status ? `etcd ${status.version}` : 'no answer';
    return [
      status && status.leader === status.memberId ? `${name} (leader)` : name,
      address.replace(/.*\.invalid:\d+$/, 'no address'),
      member?.machine.value?.exit ? 'down' : state,
      where,
    ];
  });
  const unnamed = absent.filter(({ name }) => !silent.some((each) => each.name === name));
  const problems = explainOutage(outageOf(attendance, file, places.length));
  return [
    `Cluster ${clusterId ? `${clusterId} ` : ''}with ${amount(places.length, 'member')}, ${silent.filter(isDown).length + alone.length} down`,
    '',
    ...tableOf(rows),
    '',
    ...problems.flatMap((problem) => findingLines(problem, [...silent, ...listed])),
    ...(listed.length > places.length
      ? [
          '',
          `The cluster has ${listed.length} members. Name the others, too: ${unnamed.map(describeMissing).join(', ')}.`,
        ]
      : []),
  ];
}
