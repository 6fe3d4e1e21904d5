import { nameList } from '../../lib/listed.ts';
import { editedIn } from './edited.ts';
import { sentenceCase } from '../../lib/format.ts';
import type { BrokenCluster } from '../broken-cluster.ts';
import { judged, type Judgement, type Problem, remedyText, type Rule } from './rule.ts';
import { activeAlarm } from './rules/active-alarm.ts';
import { announcedAddress } from './rules/announced-address.ts';
import { authentication } from './rules/authentication.ts';
import { backup } from './rules/backup.ts';
import { certificates } from './rules/certificates.ts';
import { clocks } from './rules/clocks.ts';
import { compaction } from './rules/compaction.ts';
import { dataFiles } from './rules/data-files.ts';
import { defragmentation } from './rules/defragmentation.ts';
import { differentData } from './rules/different-data.ts';
import { growth } from './rules/growth.ts';
import { heavyRequests } from './rules/heavy-requests.ts';
import { knownFlaws } from './rules/known-flaws.ts';
import { leakedWatches } from './rules/leaked-watches.ts';
import { learner } from './rules/learner.ts';
import { leaderChanges } from './rules/leader-changes.ts';
import { neverStarted } from './rules/never-started.ts';
import { noFsync } from './rules/no-fsync.ts';
import { ownCluster } from './rules/own-cluster.ts';
import { peerAddress } from './rules/peer-address.ts';
import { restarts } from './rules/restarts.ts';
import { rewrittenKeys } from './rules/rewritten-keys.ts';
import { sharedHost } from './rules/shared-host.ts';
import { slowDisk } from './rules/slow-disk.ts';
import { slowNetwork } from './rules/slow-network.ts';
import { space } from './rules/space.ts';
import { starvedCpu } from './rules/starved-cpu.ts';
import { storedData } from './rules/stored-data.ts';
import { stranger } from './rules/stranger.ts';
import { timeouts } from './rules/timeouts.ts';
import { tls } from './rules/tls.ts';
import { unhealthyMember } from './rules/unhealthy-member.ts';
import { voters } from './rules/voters.ts';
import type { ClusterState } from './state.ts';

/** All rules by the names of their files, the most urgent first. */
export const rules = {
  'active-alarm': activeAlarm,
  'different-data': differentData,
  'unhealthy-member': unhealthyMember,
  'stored-data': storedData,
  restarts,
  'leader-changes': leaderChanges,
  'never-started': neverStarted,
  stranger,
  'announced-address': announcedAddress,
  'peer-address': peerAddress,
  space,
  growth,
  'leaked-watches': leakedWatches,
  compaction,
  'rewritten-keys': rewrittenKeys,
  certificates,
  'known-flaws': knownFlaws,
  voters,
  learner,
  'own-cluster': ownCluster,
  'data-files': dataFiles,
  'no-fsync': noFsync,
  'shared-host': sharedHost,
  timeouts,
  clocks,
  tls,
  authentication,
  backup,
  defragmentation,
  'heavy-requests': heavyRequests,
  'starved-cpu': starvedCpu,
  'slow-disk': slowDisk,
  'slow-network': slowNetwork,
} as const satisfies Readonly<Record<string, Rule>>;
export type RuleName = keyof typeof rules;

/** Those that need to watch the cluster for a while. They answer "why is it slow?". */
export const speedRules: readonly RuleName[] = [
  'defragmentation',
  'heavy-requests',
  'starved-cpu',
  'slow-disk',
  'slow-network',
];

export interface RatedProblem extends Problem {
  readonly rule: RuleName;
}

export interface Diagnosis {
  /** Failures first. */
  readonly findings: readonly RatedProblem[];
  readonly passed: readonly { readonly rule: RuleName; readonly why: string }[];
  readonly unseen: readonly { readonly rule: RuleName; readonly what: string }[];
}

export function diagnose(
  state: ClusterState,
  names: readonly RuleName[] = Object.keys(rules) as RuleName[],
): Diagnosis {
  const judgements = names.map((rule) => ({ rule, result: judge(rule, state) }));
  const findings = judgements.flatMap(({ rule, result }) =>
    'problems' in result ? result.problems.map((problem) => ({ ...problem, rule })) : [],
  );
  return {
    findings: findings.toSorted((a, b) => a.severity.localeCompare(b.severity)),
    passed: judgements.flatMap(({ rule, result }) =>
      'passed' in result ? { rule, why: result.passed } : [],
    ),
    unseen: judgements.flatMap(({ rule, result }) =>
      'unseen' in result && result.unseen ? { rule, what: result.unseen } : [],
    ),
  };
}

/** These rules judge the next start, so an edited file is what they need. */
const ofNextStart: readonly RuleName[] = ['certificates', 'own-cluster', 'data-files'];
/** These report what is wrong in an edited file, but cannot pass. All other rules do not see that file. */
const bySettings: readonly RuleName[] = [
  'authentication',
  'compaction',
  'no-fsync',
  'timeouts',
  'tls',
];

function judge(rule: RuleName, state: ClusterState): Judgement {
  const edited = editedIn(state, 'fileChangedAtMs');
  if (edited.length === 0 || ofNextStart.includes(rule)) return rules[rule](state);
  if (!bySettings.includes(rule)) {
    const members = state.members.map((each) =>
      edited.includes(each) ? { ...each, settings: undefined } : each,
    );
    return rules[rule]({ ...state, members });
  }
  const result = rules[rule](state);
  if ('unseen' in result) return result;
  const unseen = `the settings with which ${nameList(edited)} started, because the configuration file seems to have changed since`;
  return judged('problems' in result ? result.problems : [], '', unseen);
}

/** No rule has a state to judge. */
export function diagnoseBroken({ why, remedy }: BrokenCluster): Diagnosis {
  const rule = 'unhealthy-member';
  const others = (Object.keys(rules) as RuleName[]).filter((each) => each !== rule);
  return {
    findings: [{ severity: 'failure', why, remedy, rule }],
    passed: [],
    unseen: others.map((each) => ({ rule: each, what: 'the cluster, which must work first' })),
  };
}

/** A finding as a sentence, with what to do. */
export const findingText = (finding: Problem, members: ClusterState['members']): string =>
  `${sentenceCase(finding.why, members)}. ${remedyText(finding)}`;
