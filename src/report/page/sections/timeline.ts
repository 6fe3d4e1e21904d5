import { moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { alertsChart } from '../charts/alerts.ts';
import { errorsChart } from '../charts/errors.ts';
import { axisRow, timeAxis, canvas } from '../charts/frame.ts';
import { latencyChart } from '../charts/latency.ts';
import { leadersChart } from '../charts/leaders.ts';
import { metricChart } from '../charts/metrics.ts';
import { probesChart } from '../charts/probes.ts';
import { stepsChart } from '../charts/steps.ts';
import { memberOperationsChart, throughputChart } from '../charts/throughput.ts';
import { html, type Safe } from '../html.ts';

/** All charts over one time axis, with the faults behind them. */
export function timelineSection(model: ReportModel): Safe {
  const { activity, leadership, metrics, durationMs } = model;
  const axis = timeAxis(durationMs);
  const shared = canvas(axis, model);
  const hasLoad = activity.members.length > 0;
  return html`<section class="timeline">
    <h2>Timeline</h2>
    <p class="hint">
      Time counts from the start of the run.
      ${model.faults.length === 0 ? null : 'Shaded: a fault was active.'} ${violationLinks(model)}
      <span hidden
        >Hover over a chart, or focus it and use the arrow keys, to read all charts at that
        time.</span
      >
    </p>
    <p class="visually-hidden" role="status" id="moment"></p>
    <svg class="patterns" width="0" height="0" aria-hidden="true">
      <defs>
        <pattern
          id="hatch"
          width="6"
          height="6"
          patternUnits="userSpaceOnUse"
          patternTransform="rotate(45)"
        >
          <rect width="3" height="6" />
        </pattern>
      </defs>
    </svg>
    ${axisRow(axis)} ${stepsChart(shared, model)}
    ${probesChart(shared, model.probes)}${leadersChart(shared, leadership)}
    ${alertsChart(shared, model.alerts)}
    ${hasLoad || model.backup !== null ? null : html`<p class="empty">There are no operations to show.</p>`}
    ${memberOperationsChart(shared, activity)} ${hasLoad ? throughputChart(shared, activity) : null}
    ${latencyChart(shared, activity)} ${errorsChart(shared, activity)}
    ${metrics.map((series) => metricChart(shared, series))} ${axisRow(axis)}
  </section>`;
}

/** Links from the first few violations on the timeline to their evidence. */
function violationLinks({ proofs }: ReportModel): Safe | null {
  const noticed = proofs
    .flatMap(({ id, violation }) =>
      (violation.moments ?? []).slice(0, 1).map(({ t }) => ({ id, t })),
    )
    .toSorted((a, b) => a.t - b.t);
  if (noticed.length === 0) return null;
  const links = noticed
    .slice(0, mostLinks)
    .map(({ id, t }, index) => html`${index > 0 ? ', ' : null}<a href="#${id}">${moment(t)}</a>`);
  return html`Dashed red line: a violation was detected
  (${links}${noticed.length > mostLinks ? ' …' : null}).`;
}

const mostLinks = 5;
