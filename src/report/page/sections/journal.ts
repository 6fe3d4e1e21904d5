import { type JournalEvent, journalEvent } from '../../../record/journal/events.ts';
import { cutText, count, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Part, type Safe, endRows, scrolling, table } from '../html.ts';

const mostLines = 400;
const mostCharacters = 500;

/** The journal without the events that are too many: metrics, and calls of probes and of users whose permissions are tested. */
export function journalSection({ journal }: ReportModel): Safe {
  const lines = journal.filter((event) => event.type !== 'metrics' && !isCall(event));
  const samples = journal.length - lines.length;
  const rows = endRows(lines, mostLines, cellsOf, 'events are not shown.');
  const left =
    samples === 0 ? null : html` ${count(samples)} metrics samples and calls are not shown.`;
  return html`<section>
    <h2>Journal</h2>
    <details>
      <summary>${count(lines.length)} events</summary>
      <p class="cut">
        Times count from the start of the run.${left} <code>journal.jsonl</code> has all events.
      </p>
      ${scrolling('Journal', table('lines', ['Time', 'Event', 'Details'], rows))}
    </details>
  </section>`;
}

const isCall = (event: JournalEvent): boolean =>
  event.type === 'observation' && ['call', 'probe-answer', 'probe-key'].includes(event.name);

function cellsOf(event: JournalEvent): Part[] {
  // Parsing sorts the fields as in the schema, so that live and saved runs look the same.
  const { t, type, ...rest } = journalEvent.parse(event);
  return [moment(t), type, html`<code>${cutText(said(rest), mostCharacters)}</code>`];
}

function said(rest: Record<string, unknown>): string {
  return Object.entries(rest)
    .map(([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(', ');
}
