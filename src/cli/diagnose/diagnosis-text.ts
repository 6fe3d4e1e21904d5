import { onCluster } from '../../diagnosis/commands.ts';
import { type Diagnosis, type ClusterFinding, speedRules } from '../../diagnosis/diagnose.ts';
import { answering } from '../../diagnosis/members.ts';
import type { Problem } from '../../diagnosis/rule.ts';
import type { ClusterState } from '../../diagnosis/state.ts';
import { quoted } from '../../lib/advice.ts';
import { listed } from '../../lib/listed.ts';
import { amount, sentenceCase } from '../../lib/format.ts';
import { hanging, wrapped } from '../../report/formats/terminal/layout.ts';
import { commandAsStarted, program } from '../screen.ts';
import { asRoot } from './as-root.ts';

const columns = 80;

/** What `drill diagnose` prints, line by line. */
export function diagnosisText(
  state: ClusterState,
  { findings, passed, unseen }: Diagnosis,
  { verbose, from }: { readonly verbose: boolean; readonly from?: string | undefined },
): string[] {
  const { clusterId, members, takenAt, lacksRoot } = state;
  const versions = [...new Set(answering(state).map(({ version }) => version))];
  const isSpeed = ({ rule }: ClusterFinding): boolean => speedRules.includes(rule);
  const seconds = Math.max(0, ...members.map(({ activity }) => activity.value?.seconds ?? 0));
  const when = from === undefined ? '' : `, as of ${takenAt}`;
  const slow = findings.filter(isSpeed);
  const linesOf = (finding: ClusterFinding): string[] => findingLines(finding, members);
  const healthy = passed.find(({ rule }) => rule === 'unhealthy-member');
  return [
    `Cluster ${clusterId} with ${amount(members.length, 'member')}, etcd ${listed(versions)}${when}`,
    ...(lacksRoot && findings.some(({ commands = [] }) => commands.length > 0)
      ? wrapped(asRoot(state), '', columns)
      : []),
    '',
    ...findings.filter((each) => !isSpeed(each)).flatMap(linesOf),
    ...(healthy ? marked('✓', sentenceCase(healthy.why)) : []),
    ...(seconds === 0 ? [] : ['', `Watched for ${Math.round(seconds)} s`]),
    ...slow.flatMap(linesOf),
    ...(speedRules.every((rule) => passed.some((each) => each.rule === rule))
      ? marked(
          '✓',
          `No ${members.length > 1 ? 'member is much slower than the others' : 'cause of slowness was found'}`,
        )
      : []),
    '',
    ...(verbose ? passed.flatMap(({ rule, why }) => marked('✓', `${rule}: ${why}`)) : []),
    ...unseenLines(unseen),
    ...(verbose || unseen.length > 0 ? [''] : []),
    ...pastElections(state),
    summary({ findings, passed, unseen }, verbose),
  ];
}

/** The same for a cluster that is too broken to be read. */
export const brokenText = ({ findings }: Diagnosis): string[] => [
  ...findings.flatMap((finding) =>
    findingLines(finding, finding.member ? [{ name: finding.member }] : []),
  ),
  '',
  'Nothing else was checked.',
];

/** No finding, because metrics tell neither when that was nor why. */
function pastElections(state: ClusterState): string[] {
  const { members } = state;
  const changes = Math.max(
    0,
    ...members.map(({ metrics }) => (metrics.value?.leadersSeen ?? 0) - 1),
  );
  if (changes === 0) return [];
  const logs = onCluster(state).map(quoted).join(' ') || 'LOG...';
  return [
    `Members have seen up to ${amount(changes, 'leader change')} since their start. Their logs say why:`,
    `  ${program()} explain ${logs}`,
    '',
  ];
}

/** Rules that lack the same share a line. */
const unseenLines = (unseen: Diagnosis['unseen']): string[] =>
  [...Map.groupBy(unseen, ({ what }) => what)].flatMap(([what, all]) =>
    marked('?', `${listed(all.map(({ rule }) => rule))}: not checked: ${what}`),
  );

function summary({ findings, passed, unseen }: Diagnosis, isVerbose: boolean): string {
  const found = [...Map.groupBy(findings, ({ severity }) => severity)].map(([severity, all]) =>
    amount(all.length, severity),
  );
  const parts = [
    ...found,
    `${amount(passed.length, 'check')} passed`,
    ...(unseen.length > 0 ? [`${new Set(unseen.map(({ rule }) => rule)).size} incomplete`] : []),
  ];
  return `${parts.join(', ')}.${isVerbose ? '' : ' Details: `--verbose`'}`;
}

export function findingLines(
  { severity, why, remedy, commands = [] }: Problem,
  members: readonly { readonly name: string }[],
): string[] {
  return [
    ...marked(severity === 'failure' ? '✗' : '!', sentenceCase(why, members)),
    ...wrapped(`${remedy}${commands.length > 0 ? ':' : '.'}`, '      ', columns),
    // A command is never wrapped, so that it can be copied.
    ...commands.map((each) => `        ${commandAsStarted(each)}`),
  ];
}

const marked = (mark: string, text: string): string[] => hanging(`  ${mark} `, text, columns);
