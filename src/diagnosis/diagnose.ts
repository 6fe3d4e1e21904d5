import { sentenceCase } from '../lib/format.ts';
import type { BrokenCluster } from '../etcd/broken-cluster.ts';
import { explainDown, explainOutage, type Outage } from './down/explain-down.ts';
import { type Gap, type Problem, remedyText } from './rule.ts';
import { rules } from './rules.ts';
import type { ClusterState } from './state.ts';

export type RuleName = (typeof rules)[number]['name'];
export const ruleNames: readonly RuleName[] = rules.map(({ name }) => name);

/** These answer "why is it slow?". */
export const speedRules: readonly RuleName[] = [
  'defragmentation',
  'heavy-requests',
  'starved-cpu',
  'slow-disk',
  'slow-network',
];

export interface ClusterFinding extends Problem {
  readonly rule: RuleName;
}

export interface Diagnosis {
  /** Failures first. */
  readonly findings: readonly ClusterFinding[];
  readonly passed: readonly { readonly rule: RuleName; readonly why: string }[];
  readonly unseen: readonly (Gap & { readonly rule: RuleName })[];
}

export function diagnose(state: ClusterState, names = ruleNames): Diagnosis {
  const judged = names
    .flatMap((name) => rules.filter((rule) => rule.name === name))
    .map(({ name: rule, judge }) => {
      const { problems = [], gaps = [], passed } = judge(state);
      const hasPassed = passed !== undefined && problems.length + gaps.length === 0;
      return {
        findings: problems.map((problem) => ({ rule, ...problem })),
        passed: hasPassed ? [{ rule, why: passed }] : [],
        unseen: gaps.map((gap) => ({ rule, ...gap })),
      };
    });
  return {
    findings: judged
      .flatMap(({ findings }) => findings)
      .toSorted((a, b) => a.severity.localeCompare(b.severity)),
    passed: judged.flatMap(({ passed }) => passed),
    unseen: judged.flatMap(({ unseen }) => unseen),
  };
}

/** No rule has a state to judge. The machines of `silent` members still tell about them. */
export const diagnoseBroken = (
  { why, remedy }: BrokenCluster,
  silent: Outage['silent'] = [],
): Diagnosis =>
  onlyProblems([
    { code: 'broken-cluster', severity: 'failure', why, remedy },
    ...silent.map((member) => explainDown(member, { remedy: 'Repair the cluster first' })),
  ]);

/** The same if hosts or containers tell why members are down. */
export const diagnoseOutage = (outage: Outage): Diagnosis => onlyProblems(explainOutage(outage));

/** The same for any problems that must be solved before the rest matters. */
export function onlyProblems(problems: readonly Problem[]): Diagnosis {
  const rule = 'unhealthy-member';
  const code = 'broken-cluster';
  return {
    findings: problems.map((problem) => ({ rule, ...problem })),
    passed: [],
    unseen: ruleNames
      .filter((each) => each !== rule)
      .map((each) => ({ rule: each, code, what: 'the cluster, which must work first' })),
  };
}

/** A finding as a sentence, with what to do. */
export const findingText = (finding: Problem, members: ClusterState['members']): string =>
  `${sentenceCase(finding.why, members)}. ${remedyText(finding)}`;
