import { instant, quantity } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import type { KeyFigure } from '../../model/key-figures.ts';
import { furtherReasons } from '../../model/outcome.ts';
import { html, type Safe, list } from '../html.ts';

/** The result, the reason and the figures that matter. */
export function hero(model: ReportModel): Safe {
  const { header, look, headline, keyFigures, members } = model;
  const facts = [
    instant(header.startedAt),
    `etcd ${header.versions.etcd}`,
    ...(members.length === 0
      ? []
      : [members.length === 1 ? '1 member' : `${members.length} members`]),
    ...(model.backup === null && !header.isRepair ? [`seed ${header.seed}`] : []),
  ];
  return html`<header class="hero ${look.tone}">
    <p class="eyebrow">
      <strong>${header.drill}</strong>${facts.map((fact) => html`<span>${fact}</span>`)}
    </p>
    <h1><span class="mark" aria-hidden="true">${look.mark}</span>${look.word}</h1>
    <p class="headline">${unbroken(headline)}${proofLink(model)}</p>
    ${list('reasons', furtherReasons(model))} ${list('notices', header.notices)}
    <dl class="figures">${keyFigures.map(figure)}</dl>
    <p class="command">
      <code id="command">${header.command}</code
      ><button type="button" data-copy="command" hidden>Copy</button>
    </p>
  </header>`;
}

const proofLink = ({ proofs: [first] }: ReportModel): Safe | null =>
  first === undefined ? null : html` <a href="#${first.id}">See the evidence ↓</a>`;

function figure({ label, value, unit, bound, missedBound }: KeyFigure): Safe {
  const [number = '', ...rest] = quantity(value, unit).split(/ (?=[^\d]*$)/);
  const limit =
    bound === undefined
      ? null
      : html`<dd class="bound">${limitText(bound, unit, missedBound)}</dd>`;
  return html`<div class="${missedBound ? 'missed' : 'met'}">
    <dt>${label}</dt>
    <dd class="value">${number}<small> ${rest.join(' ')}</small></dd>
    ${limit}
  </div>`;
}

const limitText = (bound: number, unit: KeyFigure['unit'], missed: boolean): string =>
  `${missed ? '✗ over the limit of' : '✓ limit'} ${quantity(bound, unit)}`;

/** A number and its unit stay on one line. */
const unbroken = (text: string): string => text.replaceAll(/(\d) (ms|s|min|h)\b/g, '$1\u00A0$2');
