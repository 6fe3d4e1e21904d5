import { readDisks } from '../../backup/disks/read-disks.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { mayHaveBegunEmpty } from '../../diagnosis/data/began-empty.ts';
import { withNewestData } from '../../diagnosis/data/newest.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { explainStranded } from '../../diagnosis/explain-unserved.ts';
import { agreementIn } from '../../diagnosis/most-agreeing.ts';
import type { Problem } from '../../diagnosis/rule.ts';
import type { ClusterState } from '../../diagnosis/state.ts';
import type { Disk } from '../../diagnosis/state/disk.ts';
import type { MemberStatus } from '../../etcd/admin-answers.ts';
import { askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';
import { compareVoters, type Sameness } from './compare-voters.ts';
import type { Standing } from './read-standing.ts';

export interface Question {
  readonly name: string;
  readonly place: MemberLocation;
  /** The other members of the cluster file. */
  readonly others: readonly MemberLocation[];
  readonly standing: Standing;
  readonly clusterFile: string;
  /** Reads the whole cluster as `diagnose` does. */
  readonly readState: () => Promise<ClusterState>;
}

/** Whether the voters that stay have the data that the member should get. */
export interface DataJudgement {
  /** Absent if only one voter stays. */
  readonly sameness: Sameness | undefined;
  /** What `diagnose` would report. Empty if nothing forbids the replacement. */
  readonly objections: readonly Problem[];
  /** Why the data that the member will lose was not compared with theirs. A sentence without a full stop. */
  readonly uncompared: string | undefined;
  /** Sentences for the plan. */
  readonly remarks: readonly string[];
  /** The ids of voters that stay although their data is wrong. The member must not copy them. */
  readonly odd: readonly string[];
}

/** Compares the voters that stay with each other, and with the data that the member will lose. Changes nothing. */
export async function judgeData(question: Question): Promise<DataJudgement> {
  const { name, place, standing, clusterFile } = question;
  const asked = await askStatus(place.target);
  const status = isAnswer(asked) ? asked.status : undefined;
  const disks = await readDisksFor(question, status);
  const unseen = whyUnseen(disks);
  const stranded =
    unseen !== undefined && mayLackData(standing, disks)
      ? [perhapsStranded(name, unseen)]
      : explainStranded(disks, { clusterFile });
  const uncompared =
    unseen && `the data of ${name} was not compared with that of the other members: ${unseen}`;
  const remarks = remarksOn(question, status, disks[0]);
  const sameness = standing.voters.length > 1 ? await compareVoters(standing.voters) : undefined;
  const found = { sameness, objections: stranded, uncompared, remarks, odd: [] };
  if (sameness?.result !== 'different' || stranded.length > 0) return found;
  const state = await question.readState().catch(ifForUser);
  if (state instanceof DrillError)
    return { ...found, objections: [unexplained(sameness, state.message.replace(/\.$/, ''))] };
  return { ...found, ...judgeDifference(state, standing, sameness) };
}

/** That of the member first. Those of the others are read only if it may have data, and they may have begun empty. */
async function readDisksFor(
  { place, others, standing: { voters } }: Question,
  status: MemberStatus | undefined,
): Promise<Disk[]> {
  const { clusterId, leader } = voters[0].status;
  if (status?.clusterId === clusterId && status.leader === leader) return [];
  const own = { place, serves: false };
  const alone = await readDisks([own]);
  const isEmpty = alone.some(({ folders }) => folders.value && !folders.value.own);
  if (isEmpty || !voters.every((voter) => mayHaveBegunEmpty(voter.status))) return alone;
  const staying = others.filter(({ target }) =>
    voters.some((voter) => voter.target.address === target.address),
  );
  return await readDisks([own, ...staying.map((each) => ({ place: each, serves: true }))]);
}

/** Why these disks do not tell whether only the member has the data. The disk of one voter is enough. */
export function whyUnseen([own, ...voters]: readonly Disk[]): string | undefined {
  const needed = voters.some(({ folders }) => folders.value) ? [own] : [own, ...voters];
  const reasons = needed.flatMap((disk) => disk?.folders.unseen ?? []);
  return reasons[0]?.replace(/\.$/, '');
}

/** Whether the voters may have begun empty, by their revisions and by those of their logs that were read. */
export const mayLackData = (
  { voters }: Pick<Standing, 'voters'>,
  disks: readonly Disk[],
): boolean =>
  voters.every(({ status }) => mayHaveBegunEmpty(status)) &&
  !disks.some(({ serves, folders }) => serves && folders.value?.own?.beginsEmpty === false);

const perhapsStranded = (name: string, unseen: string): Problem => ({
  code: 'unseen-data',
  severity: 'failure',
  member: name,
  why: `${name} may have the only copy of the data: the other members may have started empty, and drill could not read the disks to find out (${unseen})`,
  remedy: `Run this again once the disks can be read. If the disk of ${name} is broken, check that the other members have your keys`,
});

/** Neither forbids a replacement: a host that a restore left out has another id, and may have a higher revision. */
function remarksOn(
  { name, standing: { voters } }: Question,
  status: MemberStatus | undefined,
  disk: Disk | undefined,
): string[] {
  const [{ status: live }] = voters;
  const clusterId = status?.clusterId ?? disk?.folders.value?.own?.clusterId;
  const newest = withNewestData([...voters, { status }]);
  const isAhead = status !== undefined && !voters.some((voter) => newest.includes(voter));
  return [
    ...(clusterId && clusterId !== live.clusterId
      ? [`The data of ${name} is that of another cluster, ${clusterId}.`]
      : []),
    ...(isAhead
      ? [`${name} is at revision ${status.revision}, and the others only at ${live.revision}.`]
      : []),
  ];
}

/** If several members are wrong, one of them must be replaced first. That is safe while a right one leads. */
export function judgeDifference(
  state: ClusterState,
  { entry }: Pick<Standing, 'entry'>,
  sameness: Pick<Sameness, 'summary'>,
): Pick<DataJudgement, 'objections' | 'odd'> {
  const { odd } = agreementIn(state);
  const staying = odd.filter(({ id }) => id !== entry?.id);
  if (staying.length < odd.length && !staying.some(({ status }) => status.value?.isLeader))
    return { objections: [], odd: staying.map(({ id }) => id) };
  const { findings } = diagnose(state, ['active-alarm', 'different-data']);
  const again = 'A second look did not show that, so run this again when clients write less';
  return { objections: findings.length > 0 ? findings : [unexplained(sameness, again)], odd: [] };
}

const unexplained = ({ summary }: Pick<Sameness, 'summary'>, remedy: string): Problem => ({
  code: 'unclear',
  severity: 'failure',
  why: summary,
  remedy,
});
