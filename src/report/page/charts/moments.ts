import type { ViolationMoment } from '../../../record/verdict.ts';
import { cutText, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import type { Proof } from '../../model/proof.ts';
import { html, type Safe } from '../html.ts';
import { timeAxis, canvas, type Canvas, legend } from './frame.ts';
import { roleBar, roleEntries } from './leaders.ts';
import { probeBars, probeEntries, probeLanePx } from './probes.ts';

const lanePx = 24;
const momentPx = 34;
const gapPx = 10;
const axisPx = 24;
const mostMoments = 8;
const mostCharacters = 70;

/**
 * A violation without operations as evidence, on the time axis of the run: when it was detected, the role that
 * each member reported, and the faults. For a failure of the application, its probes come first.
 */
export function momentsDiagram(model: ReportModel, { violation, isOfApplication }: Proof): Safe {
  const { moments = [] } = violation;
  const { lanes } = model.leadership;
  const probes = isOfApplication ? model.probes : [];
  const shared = canvas(timeAxis(model.durationMs), model);
  const shown = moments.slice(0, mostMoments);
  const topPx = probes.length === 0 ? 0 : probes.length * probeLanePx + gapPx;
  const middleOf = (lane: number): number => topPx + (lane + 0.5) * lanePx;
  const bottomPx = topPx + lanes.length * lanePx;
  const heightPx = Math.max(bottomPx + shown.length * momentPx, lanePx);
  const laneOf = (member: string | undefined): number | null => {
    const lane = lanes.findIndex((one) => one.member === member);
    return lane === -1 ? null : middleOf(lane);
  };
  return html`<figure class="intervals moments">
    <div class="scroll" tabindex="0" role="region" aria-label="Timeline of the violation">
      <div class="frame">
        <svg class="gutter" height="${heightPx + axisPx}" aria-hidden="true">
          ${lanes.map(({ member }, lane) => html`<text class="who" y="${middleOf(lane)}" dy=".32em">${member}</text>`)}
          ${shown.map(({ member }, row) => html`<text class="who" y="${bottomPx + row * momentPx + 24}">${member ?? (isOfApplication ? 'application' : 'cluster')}</text>`)}
        </svg>
        <svg
          class="plot"
          height="${heightPx + axisPx}"
          role="img"
          aria-label="When it was detected, with members and faults"
        >
          <svg width="100%" height="${heightPx}">${shared.backdrop}</svg>
          ${probeBars(shared, probes)}
          ${lanes.map(({ spans }, lane) => spans.map((span) => roleBar(shared, span, middleOf(lane))))}
          ${shown.map((one, row) => mark(shared, one, bottomPx + row * momentPx, laneOf(one.member)))}
          ${shared.axis.ticks.map(({ t, label }, index) => html`<text class="tick-label${index % 2 === 0 ? null : ' minor'}${t === 0 ? ' first' : null}${t > model.durationMs * 0.97 ? ' last' : null}" x="${shared.axis.at(t)}" y="${heightPx + 16}">${label}</text>`)}
        </svg>
      </div>
    </div>
    <figcaption>
      ${caption(model, moments, probes.length > 0)}
      ${legend([...probeEntries(probes), ...roleEntries(lanes)])}
    </figcaption>
  </figure>`;
}

/** A line from the moment's row up to the member's lane, or through all lanes. */
function mark(
  { axis }: Canvas,
  { t, text }: ViolationMoment,
  topPx: number,
  lanePxOfMember: number | null,
): Safe {
  const x = axis.at(t);
  const isRight = t > axis.durationMs / 2;
  return html`<g class="moment">
    <line x1="${x}" x2="${x}" y1="${lanePxOfMember ?? 0}" y2="${topPx + 20}" />
    ${lanePxOfMember === null ? null : html`<circle cx="${x}" cy="${lanePxOfMember}" r="6" />`}
    <circle cx="${x}" cy="${topPx + 20}" r="4" />
    <text class="${isRight ? 'end' : 'start'}" x="${x}" y="${topPx + 24}" dx="${isRight ? -10 : 10}"
      >${cutText(text, mostCharacters)}, ${moment(t)}</text
    >
  </g>`;
}

function caption(
  { faults }: ReportModel,
  moments: readonly ViolationMoment[],
  hasProbes: boolean,
): string {
  const cut = moments.length - mostMoments;
  const sentences = [
    hasProbes
      ? 'The chart shows what the probes saw, and below that the role of each member.'
      : 'The chart shows the role that each member reported.',
    moments.length > 0 && 'Red marks show when the failure was detected.',
    faults.length > 0 && 'Shaded: a fault was active.',
    cut > 0 && `${cut} more marks are not shown.`,
  ];
  return sentences.filter(Boolean).join(' ');
}
