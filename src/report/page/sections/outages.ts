import { amount, count, cutText, duration } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, prose, type Safe, list } from '../html.ts';

const mostCharacters = 300;

/** The same outage as different clients saw it, side by side. */
export function outagesSection({ outages, application }: ReportModel): Safe | null {
  if (outages.length === 0 && application === null) return null;
  return html`<section>
    <h2>What clients noticed</h2>
    <p class="hint">
      The length of an outage depends on the client. Read the figure for the kind that your
      application uses.
    </p>
    <dl class="figures outages">
      ${outages.map(
        ({ who, lengthMs, why }) =>
          html`<div>
            <dt>${prose(who)}</dt>
            <dd class="value">${duration(lengthMs)}</dd>
            <dd>${why}</dd>
          </div>`,
      )}
    </dl>
    ${application === null ? null : stockClient(application)}
  </section>`;
}

function stockClient({ answered, failed, errors }: NonNullable<ReportModel['application']>): Safe {
  return html`<p>
      The application with the npm package <code>etcd3</code> got ${count(answered)} answers;
      ${failed === 0 ? 'no read' : amount(failed, 'read')} failed.
    </p>
    ${list(
      'evidence',
      errors.map((error) => html`<code>${cutText(error, mostCharacters)}</code>`),
    )}`;
}
