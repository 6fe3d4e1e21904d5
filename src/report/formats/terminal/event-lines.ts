import type { JournalEvent, JournalEventOf } from '../../../record/journal/events.ts';
import { duration, sentenceCase, visible } from '../../../lib/format.ts';
import { type Layout, hanging, wrapped } from './layout.ts';

/** The lines for an event while the drill runs; most events have one only when `verbose`. */
export function eventLines(event: JournalEvent, layout: Layout): string[] {
  const { paint, columns, verbose } = layout;
  switch (event.type) {
    case 'run.started':
      return headerLines(event, layout);
    case 'warning':
      return hanging(`  ${paint('yellow', 'Warning:')} `, visible(event.message), columns);
    case 'fault.heal-failed':
      return [
        ...hanging(`  ${paint('red', 'Not reverted:')} `, visible(event.reason), columns),
        ...event.commands.map((command) => `    ${visible(command)}`),
      ];
    default: {
      const text = verbose ? detailOf(event) : undefined;
      if (text === undefined) return [];
      return hanging(`    ${paint('dim', duration(event.t).padStart(8))}  `, text, columns);
    }
  }
}

/** Total width of a step and its time. */
const stepColumns = 72;

export function stepLines(
  { step, outcome }: JournalEventOf<'step.ended'>,
  tookMs: number,
  skipped: string | undefined,
  { paint, columns }: Layout,
): string[] {
  const mark = outcome === 'done' ? paint('green', '✓') : paint('red', '✗');
  const took = duration(tookMs).padStart(8);
  const width = Math.min(columns ?? stepColumns, stepColumns) - 4 - took.length;
  const rest = `${sentenceCase(visible(step)).padEnd(width)}${paint('dim', took)}`;
  return skipped === undefined
    ? [`  ${mark} ${rest}`]
    : [`  – ${rest}`, ...wrapped(`skipped: ${visible(skipped)}`, '    ', columns)];
}

function headerLines(
  { drill, summary, spec, versions, seed, notices }: JournalEventOf<'run.started'>,
  { paint, columns, verbose }: Layout,
): string[] {
  const size = Number(spec['members'] ?? 1);
  const members = size === 1 ? '1 member' : `${size} members`;
  // Drills without load have the seed 0.
  const repeatable = seed === 0 ? [] : [`seed ${seed}`];
  const facts = [members, `etcd ${versions.etcd}`, ...repeatable].map((fact) => ` · ${fact}`);
  return [
    `${paint('bold', visible(drill))}${paint('dim', visible(facts.join('')))}`,
    ...(verbose ? wrapped(visible(summary), '', columns) : []),
    ...notices.flatMap((notice) =>
      hanging(`${paint('yellow', 'Note:')} `, visible(notice), columns),
    ),
    '',
  ];
}

/** What `--verbose` prints for an event. */
function detailOf(event: JournalEvent): string | undefined {
  switch (event.type) {
    case 'elected':
      return `${visible(event.member)} was elected, term ${event.term}`;
    case 'leader':
      // Without the term, because members report a new leader before its term.
      return event.leader === null
        ? 'No majority reports a leader'
        : `A majority reports ${visible(event.leader)} as leader`;
    case 'fault.injecting':
      return `Injecting fault: ${visible(event.title)}`;
    case 'fault.proved':
      return `Fault verified: ${evidenceText(event.evidence)}`;
    case 'fault.unproved':
      return `Fault could not be verified: ${visible(event.reason)}`;
    case 'fault.healed':
      return `Fault reverted: ${evidenceText(event.evidence)}`;
    case 'fault.lease-expired':
      return 'Fault reverted automatically: its lease expired';
    case 'member.state':
      return ['starting', 'running'].includes(event.state)
        ? undefined
        : visible(`${event.member} ${event.state} ${event.detail ?? ''}`).trimEnd();
    case 'membership':
      return `${visible(event.member)} ${standings[event.standing]}`;
    default:
      return undefined;
  }
}

const standings = {
  voter: 'is a voting member',
  learner: 'is a learner',
  out: 'was removed from the cluster',
} as const;

const evidenceText = ([first = 'no evidence recorded', ...more]: readonly string[]): string =>
  `${visible(first)}${more.length === 0 ? '' : ` (and ${more.length} more)`}`;
