import { basename } from 'node:path';
import { amount, instant, quantity } from '../../../lib/format.ts';
import { backupText, type Rehearsal } from '../../../record/rehearsal.ts';
import type { ReportModel } from '../../model.ts';
import type { KeyFigure } from '../../model/key-figures.ts';
import { furtherReasons } from '../../model/outcome.ts';
import { html, type Safe, list, prose } from '../html.ts';

/** The result, the reason and the figures that matter. */
export function hero(model: ReportModel): Safe {
  const { header, keyFigures, members, backup } = model;
  const facts = [
    ...(members.length === 0 ? [] : [amount(members.length, 'member')]),
    backup === null ? `seed ${header.seed}` : backupName(backup),
  ];
  const figures = html`<dl class="figures">${keyFigures.map(figure)}</dl>`;
  return verdictHeader(
    model,
    facts,
    html`${list('notices', header.notices.map(sentence))}
    ${keyFigures.length === 0 ? null : figures} ${commandBox(header.command, 'command')}`,
  );
}

const backupName = ({ manifest, snapshot }: Rehearsal): string =>
  manifest === null ? basename(snapshot.path) : backupText(manifest);

/** The result and its reasons. `facts` join the line above them, and `rest` follows. */
export function verdictHeader(model: ReportModel, facts: readonly string[], rest: Safe): Safe {
  const { header, look, headline } = model;
  const all = [instant(header.startedAt), `etcd ${header.versions.etcd}`, ...facts];
  return html`<header class="hero ${look.tone}">
    <p class="eyebrow">
      <strong>${header.drill}</strong>${all.map((fact) => html`<span>${fact}</span>`)}
    </p>
    <h1><span class="mark" aria-hidden="true">${look.mark}</span>${look.word}</h1>
    <p class="headline">${sentence(unbroken(headline))}${proofLink(model)}</p>
    ${list('reasons', furtherReasons(model).map(sentence))} ${rest}
  </header>`;
}

/** A message that was written for the terminal. */
export const sentence = (text: string): Safe => prose(text.replaceAll(/\n */g, ' '));

export const commandBox = (command: string, id: string): Safe =>
  html`<p class="command">
    <code id="${id}">${command}</code><button type="button" data-copy="${id}" hidden>Copy</button>
  </p>`;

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
