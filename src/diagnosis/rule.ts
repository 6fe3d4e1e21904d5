import { nameList } from '../lib/listed.ts';
import { because, type Having, type Observation } from './seen.ts';
import type { ClusterState, MemberState } from './state.ts';

/** What is wrong with a cluster, or will be, and what to do about it. */
export interface Problem {
  /** Tells the problems of one rule apart, for programs. */
  readonly code: string;
  /** A failure hurts now, or within a day. */
  readonly severity: 'failure' | 'warning';
  /** The name of the member that causes it. */
  readonly member?: string | undefined;
  /** A clause with the evidence: `the disk of m2 is slow: …`. */
  readonly why: string;
  /** An instruction without a full stop. */
  readonly remedy: string;
  /** For a shell, in this order. */
  readonly commands?: readonly string[];
}

/** Something that a rule could not judge. */
export interface Gap {
  /** The name of an observation that is unseen, or a code of the rule. */
  readonly code: string;
  /** Follows "not checked:". */
  readonly what: string;
}

export interface Judgement {
  readonly problems?: readonly Problem[];
  readonly gaps?: readonly Gap[];
  /** The evidence. It counts only without problems and gaps. Absent if another rule reports the matter. */
  readonly passed?: string;
}

/** Judges one thing about a cluster. It reads nothing but the state. */
export interface Rule<Name extends string = string> {
  readonly name: Name;
  /** What must be true, in one line. */
  readonly summary: string;
  readonly needs: readonly Need[];
  readonly judge: (state: ClusterState) => Judgement;
}

type ClusterNeed = Observation<ClusterState>;
type MemberNeed = Observation<MemberState>;
export type Need = ClusterNeed | MemberNeed;

/**
 * `judge` gets the members that have every observation in `needs`. The other members are reported as not checked. So is
 * the whole rule if no member is left, or if the cluster lacks an observation.
 */
export function defineRule<const Name extends string, const N extends Need = never>(rule: {
  readonly name: Name;
  readonly summary: string;
  readonly needs: readonly N[];
  readonly judge: (state: Having<ClusterState, N>, members: Having<MemberState, N>[]) => Judgement;
}): Rule<Name> {
  const { needs } = rule;
  function judge(state: ClusterState): Judgement {
    const gaps = unseenIn(state, needs);
    const members = state.members.filter((member) => firstUnseen(member, needs) === undefined);
    if (members.length === 0 || firstUnseen(state, needs)) return { gaps };
    const found = rule.judge(state as Having<ClusterState, N>, members as Having<MemberState, N>[]);
    return { ...found, gaps: [...gaps, ...(found.gaps ?? [])] };
  }
  return { ...rule, judge };
}

const subjects: Readonly<Record<Need, string>> = {
  watch: 'what happens over time',
  certificates: 'the certificates',
  prefixes: 'the keys',
  newestWrites: 'the newest transactions',
  backups: 'the backups',
  repairs: 'whether repairs would work',
  status: 'the status',
  metrics: 'the metrics',
  commandLine: 'the flags',
  machine: 'the settings and files',
  links: 'the connections',
  traffic: 'the traffic',
  data: 'the data',
  probes: 'the answers',
  restarted: 'the restarts',
  activity: 'the activity',
  watchGrowth: 'the watches',
};

/** A gap for each of these observations that is unseen, for a rule that can find something without them. */
export function unseenIn(state: ClusterState, needs: readonly Need[]): Gap[] {
  const ofCluster = firstUnseen(state, needs);
  if (ofCluster) return [{ code: ofCluster.need, what: `${ofCluster.subject} (${ofCluster.why})` }];
  const lacking = state.members.flatMap((member) => {
    const unseen = firstUnseen(member, needs);
    if (unseen === undefined) return [];
    // The rules that miss a silent member say so in the same words, which share a line.
    const silent = { need: 'status', subject: subjects.status, why: because.noAnswer };
    return { name: member.name, ...(member.status.value ? unseen : silent) };
  });
  return [...Map.groupBy(lacking, ({ need, why }) => `${need} ${why}`).values()].flatMap((all) => {
    const [first] = all;
    if (first === undefined) return [];
    const isEverybody = all.length === state.members.length;
    const who = isEverybody ? 'the members' : nameList(all);
    const subject = first.need === 'status' ? who : `${first.subject} of ${who}`;
    return {
      code: first.need,
      what: `${subject} (${first.why})`,
    };
  });
}

function firstUnseen(
  observed: Partial<Record<Need, { readonly unseen?: string }>>,
  needs: readonly Need[],
) {
  for (const need of needs) {
    const why = observed[need]?.unseen;
    if (why !== undefined) return { need, subject: subjects[need], why };
  }
  return undefined;
}

/** For a rule whose whole answer is "cannot tell". */
export const cannotTell = (code: string, what: string): Judgement => ({ gaps: [{ code, what }] });

/** A gap about some members; none if there are no such members. */
export const gapFor = (
  members: readonly { readonly name: string }[],
  code: string,
  what: (names: string) => string,
): Gap[] => (members.length === 0 ? [] : [{ code, what: what(nameList(members)) }]);

export const problemsOf = (rule: Rule, state: ClusterState): readonly Problem[] =>
  rule.judge(state).problems ?? [];

export const isFailure = ({ severity }: Problem): boolean => severity === 'failure';

/** The remedy with its commands, as one sentence. */
export const remedyText = ({ remedy, commands = [] }: Problem): string =>
  `${[remedy, commands.map((each) => `\`${each}\``).join(', ')].filter(Boolean).join(': ')}.`;
