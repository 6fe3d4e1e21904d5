import { clipped, lengthOf, type Span } from '../facts/span.ts';
import { sentenceCase } from '../lib/format.ts';
import { drillVersion } from '../lib/version.ts';
import { outcomeLook } from '../report/looks.ts';
import { axisRow, canvas, chart, timeAxis } from '../report/page/charts/frame.ts';
import { document, endRows, html, list, prose, type Safe, table } from '../report/page/html.ts';
import { type Explanation, repeated } from './explain.ts';
import type { Incident } from './incidents.ts';
import { utc } from './read/times.ts';
import { bursts } from './span-index.ts';
import type { Happening } from './timeline.ts';
import { placesText, wordsOf } from './words.ts';

/** Incidents with a chart of their own. */
const mostCharts = 20;
const mostRows = 400;

export function renderExplanation(explanation: Explanation): string {
  const { incidents, gaps } = explanation;
  const words = wordsOf(explanation);
  const calm = gaps.length > 0 ? outcomeLook.inconclusive : outcomeLook.held;
  const look = incidents.length > 0 ? outcomeLook.violated : calm;
  const title = sentenceCase(words.result);
  return document({
    title,
    drillVersion,
    styles: ['charts', 'marks', 'explanation'],
    scripts: [],
    main: html`<header class="hero ${look.tone}">
        <p class="eyebrow">
          <strong>explain</strong>${words.scope.map((fact) => html`<span>${fact}</span>`)}
        </p>
        <h1><span class="mark" aria-hidden="true">${look.mark}</span>${title}</h1>
        ${list(
          'notices',
          words.remarks.map((remark) => prose(`${remark}.`)),
        )}
      </header>
      <section class="timeline">
        <h2>Timeline</h2>
        ${lanes(explanation, explanation, 'timeline', 'All members')}
      </section>
      ${repeated(incidents).map(({ worst, all }, index) => incidentSection(explanation, worst, all, index))}`,
    footer: html`Created by drill ${drillVersion}. It contains no keys or values from the logs.`,
  });
}

function incidentSection(
  explanation: Explanation,
  worst: Incident,
  all: readonly Incident[],
  index: number,
): Safe {
  const words = wordsOf(explanation);
  const repeats = words.repeats(all, mostRows);
  const marginMs = Math.max(3000, lengthOf(worst) / 4);
  const around = { startMs: worst.startMs - marginMs, endMs: worst.endMs + marginMs };
  return html`<section class="timeline incident">
    <p class="eyebrow">${words.whole(worst.startMs)}</p>
    <h2>${worst.headline}</h2>
    <p>${prose(`${worst.why}.`)}</p>
    <p class="hint">Evidence (log and line): <code>${placesText(worst.evidence)}</code></p>
    <p><strong>${prose(`${worst.remedy}.`)}</strong></p>
    ${repeats === undefined ? null : html`<p class="hint">${repeats}.</p>`}
    ${index < mostCharts ? lanes(explanation, around, `incident-${index + 1}`, `Incident ${index + 1}`) : null}
  </section>`;
}

const lanePx = 26;

/** Later marks lie on top of earlier ones. */
const marks = [
  { kind: 'leader', mark: 'leader', label: 'leader', heightPx: 18 },
  { kind: 'no-leader', mark: 'no-leader', label: 'no leader', heightPx: 14 },
  { kind: 'lost-link', mark: 'unreachable', label: 'unreachable', heightPx: 6 },
  { kind: 'down', mark: 'down', label: 'not running', heightPx: 10 },
] as const;

/** A lane for each member during `shown`, with the incidents behind them. */
function lanes(explanation: Explanation, shown: Span, id: string, title: string): Safe {
  const { members, timeline, incidents } = explanation;
  const { time } = wordsOf(explanation);
  const axis = clockAxis(explanation, shown);
  const within = <T extends Span>(spans: readonly T[]): T[] =>
    spans.filter(({ startMs, endMs }) => endMs >= shown.startMs && startMs <= shown.endMs);
  const happenings = within(timeline);
  const names = [
    ...new Set([
      ...members.map(({ name }) => name),
      ...happenings.flatMap(({ member }) => member ?? []),
    ]),
  ];
  // Seconds within a night must stay visible, and thousands of them must not fill the page.
  const leastMs = axis.durationMs / 250;
  const bars = (spans: readonly Span[], mark: string, yPx: number, heightPx: number): Safe[] =>
    bursts(spans, leastMs).map((burst) => {
      const part = clipped(burst, shown);
      return html`<rect
        class="${mark}"
        x="${axis.at(part.startMs - shown.startMs)}"
        y="${yPx - heightPx / 2}"
        width="${axis.length(Math.max(leastMs, lengthOf(part)))}"
        height="${heightPx}"
      />`;
    });
  const laneOf = (name: string, lane: number): Safe[] => {
    const yPx = (lane + 0.5) * lanePx;
    const isOwn = ({ member }: Happening): boolean => member === name || member === null;
    return [
      ...bars(within(members.filter((member) => member.name === name)), 'follower', yPx, 4),
      ...marks.flatMap(({ kind, mark, heightPx }) =>
        bars(
          happenings.filter((each) => each.kind === kind && isOwn(each)),
          mark,
          yPx,
          heightPx,
        ),
      ),
    ];
  };
  const heightPx = names.length * lanePx;
  const rows = endRows(
    happenings,
    mostRows,
    ({ startMs, text }) => [time(startMs), text],
    'more are in the output of --json',
  );
  return html`${axisRow(axis)}
  ${chart(canvas(axis, { faults: [], steps: [], proofs: [] }), {
    id,
    title,
    unit: 'according to the logs',
    legend: [
      { mark: 'follower', label: 'has a log' },
      ...marks.filter(({ kind }) => happenings.some((each) => each.kind === kind)),
      ...(incidents.length > 0 ? [{ mark: 'fault-band', label: 'incident' }] : []),
    ],
    heightPx,
    gutter: names.map((text, lane) => ({ yPx: (lane + 0.5) * lanePx, text })),
    plot: [bars(within(incidents), 'fault-band', heightPx / 2, heightPx), names.map(laneOf)],
    table: table('spans', ['Time', 'What happened'], rows),
  })}`;
}

/** The axis of a report, with round times of day as its ticks. */
function clockAxis(explanation: Explanation, shown: Span) {
  const axis = timeAxis(Math.max(1000, lengthOf(shown)));
  const stepMs = Math.max(1000, axis.ticks[1]?.t ?? 0);
  const wallStartMs = shown.startMs + (explanation.zone ?? utc).offsetMs(shown.startMs);
  const firstMs = Math.ceil(wallStartMs / stepMs) * stepMs - wallStartMs;
  const { whole } = wordsOf(explanation);
  function labelOf(t: number): string {
    const text = whole(shown.startMs + t);
    if (stepMs >= 86_400_000) return text.slice(5, 10);
    return text.slice(11, stepMs < 60_000 ? 19 : 16);
  }
  const times = axis.ticks
    .map((_, index) => firstMs + index * stepMs)
    .filter((t) => t <= 0.95 * axis.durationMs);
  return { ...axis, ticks: times.map((t) => ({ t, label: labelOf(t) })) };
}
