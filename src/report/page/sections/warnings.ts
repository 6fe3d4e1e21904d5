import { cutText, count, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Safe, endRows, list, scrolling, table } from '../html.ts';

const mostLogLines = 200;

/** Warnings of drill, and what members logged at warning level and above. */
export function warningsSection({ warnings, logs }: ReportModel): Safe | null {
  if (warnings.length === 0 && logs.length === 0) return null;
  const rows = endRows(
    logs,
    mostLogLines,
    ({ t, member, level, message }) => [moment(t), member, level, long(message)],
    html`lines are not shown; see the folder <code>logs</code> of the run.`,
  );
  const lines = html`<details>
    <summary>
      ${count(logs.length)} ${logs.length === 1 ? 'warning or error' : 'warnings and errors'} in the
      logs of members
    </summary>
    ${scrolling('Log warnings', table('lines', ['Time', 'Member', 'Level', 'Message'], rows))}
  </details>`;
  const own = warnings.map(
    ({ t, message }) => html`<span>${moment(t)}</span> ${cutText(message, 800)}`,
  );
  return html`<section>
    <h2>Warnings</h2>
    ${list('warnings', own)} ${logs.length === 0 ? null : lines}
  </section>`;
}

const long = (text: string): Safe => html`<span class="long">${cutText(text, 500)}</span>`;
