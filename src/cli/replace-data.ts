import { machinesIn } from '../cluster/external/machines.ts';
import { readCluster } from '../diagnosis/read-cluster.ts';
import type { FoundMember } from '../etcd/find-members.ts';
import { DrillError } from '../lib/errors.ts';
import { sentenceCase } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Verdict } from '../record/verdict.ts';
import { type DataJudgement, judgeData, type Question } from '../repair/replace/judge-data.ts';
import type { Standing } from '../repair/replace/read-standing.ts';
import { findingLines } from './diagnose/diagnosis-text.ts';
import { loginOf } from './diagnose/login.ts';

export interface Cleared {
  /** Its first voter has the right data. */
  readonly standing: Standing;
  /** Sentences for the plan. */
  readonly notices: readonly string[];
  readonly verdict: Verdict | undefined;
}

/** Throws with the findings of `diagnose` if the member would get the wrong data, unless the user trusts the others. */
export async function requireRightData(
  question: Omit<Question, 'readState'>,
  isTrusted: boolean,
): Promise<Cleared> {
  const { name, place, others, standing, clusterFile } = question;
  const readState = async () => {
    const places = [...others, place];
    const targets = places.map(({ target }) => target);
    const options = { comparesValues: true, readsValues: true, machineOf: machinesIn(places) };
    const { state } = await readCluster(targets, options);
    return { ...state, ...loginOf({ on: clusterFile }, process.env) };
  };
  const judgement = await judgeData({ ...question, readState });
  const { objections, remarks, odd } = judgement;
  const members = [{ name }, ...standing.voters];
  const leads = standing.voters[0].status.leader === standing.entry?.id;
  if (objections.length > 0 && (!isTrusted || leads))
    throw new DrillError(
      [
        `${name} was not replaced, because it may get the wrong data from the other members.`,
        ...objections.flatMap((problem) => findingLines(problem, members)),
        leads ? chooseLeader(name, standing) : trustLeader,
      ].join('\n'),
    );
  const verdict = verdictOf(judgement);
  const doubts = verdict?.status === 'inconclusive' ? [verdict.summary] : [];
  const isRight = ({ info, status }: FoundMember): boolean =>
    objections.length > 0 ? status.leader === info.id : !odd.includes(info.id);
  const [first = standing.voters[0], ...rest] = standing.voters.toSorted(
    (a, b) => Number(isRight(b)) - Number(isRight(a)),
  );
  return {
    standing: { ...standing, voters: [first, ...rest] },
    notices: [...remarks, ...doubts.map((doubt) => `WARNING: ${sentenceCase(doubt, members)}.`)],
    verdict,
  };
}

const trustLeader =
  'If you are sure that the leader has the right data, run again with `--trust-leader`.';

/** A leader hands over before it is removed, so the member would copy an arbitrary voter. */
function chooseLeader(name: string, { voters }: Standing): string {
  const ids = listed(voters.map((voter) => `${voter.info.id} for ${voter.name}`));
  return `${name} is the leader, and its data would be moved aside. If that data is right, first replace the members that differ from ${name}. Otherwise let the member with the right data lead, with \`etcdctl move-leader ID\` (${ids}), and run again with \`--trust-leader\`.`;
}

function verdictOf({ sameness, uncompared, objections }: DataJudgement): Verdict | undefined {
  const doubt = objections[0]?.why ?? uncompared;
  const summary = doubt ?? sameness?.summary;
  if (summary === undefined) return undefined;
  return {
    assertion: 'voters-agree',
    title: 'The voters that stay have the right data',
    status: doubt === undefined && sameness?.result === 'same' ? 'held' : 'inconclusive',
    summary,
    counts: {},
    measurements: [],
  };
}
