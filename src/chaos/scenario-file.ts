import type { Action, Sequence } from '../record/sequence.ts';

export interface Found {
  readonly sequence: Sequence;
  /** How often each run performs it. */
  readonly times: number;
  readonly members: number;
  readonly etcd: string;
  /** The settings of the cluster that differ from the defaults. */
  readonly cluster: Readonly<Record<string, unknown>>;
  /** Flags of `drill run` for what a scenario file does not say. */
  readonly flags: readonly string[];
  /** One of these checks fails. */
  readonly checks: readonly string[];
  readonly runs: number;
  readonly failures: number;
}

/** A scenario that performs a sequence, for `drill run` and for people. */
export function scenarioFile(found: Found): string {
  const { sequence, times, members, etcd, cluster, checks, runs, failures } = found;
  const share = runs === 0 ? 'may fail' : `fails in ${failures} of ${runs} runs`;
  const { imports, checked, summary, timeline } =
    sequence.length === 0 ? loadAlone : withActions(sequence, times);
  return `import { ${imports} } from 'etcd-drill';

/** With ${members} members of etcd ${etcd}, ${checks.join(' or ')} ${share}. */
export default scenario(
  {
    summary:
      ${quote(summary)},
    matrix: { members: [${members}] },
    cluster: ${literal(cluster)},
    load: { compaction: false },
    assertions: [${checked}, ...sound()],
  },
  ${timeline},
);
`;
}

const withActions = (sequence: Sequence, times: number) => ({
  imports: 'membersSurvive, performSequence, scenario, sound, triggered',
  checked: 'triggered(), membersSurvive()',
  summary: `${summaryOf(sequence)}.`,
  timeline: `(stage) =>
    performSequence(
      stage,
      [
${sequence.map((action) => `        ${literal(action)},`).join('\n')}
      ],
      { times: ${times} },
    )`,
});

const loadAlone = {
  imports: 'membersSurvive, scenario, sound',
  checked: 'membersSurvive()',
  summary: 'Run the load without any fault or operation.',
  timeline: "({ load }) => load.run('30s')",
};

const quote = (text: string): string => `'${text.replace(/[\\']/g, '\\$&')}'`;

function literal(value: unknown): string {
  if (typeof value === 'string') return quote(value);
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).map(
    ([name, each]) => `${/^\w+$/.test(name) ? name : quote(name)}: ${literal(each)}`,
  );
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}

/** `Pause the leader, then defragment the same member`. */
function summaryOf(sequence: Sequence): string {
  const text = sequence.map(describe).join(', then ');
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function describe({ do: name, on }: Action): string {
  const what = name.replaceAll('-', ' ');
  if (on === undefined) return what;
  if (on === 'same') return `${what} on the same member`;
  return `${what} on ${on === 'leader' ? 'the leader' : on}`;
}
