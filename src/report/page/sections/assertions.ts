import type { Verdict, Violation } from '../../../record/verdict.ts';
import { cutText, count, quantity } from '../../../lib/format.ts';
import { type Look, lookOfVerdict, verdictLook } from '../../looks.ts';
import type { ReportModel } from '../../model.ts';
import {
  evidenceOf,
  generalText,
  isRepeated,
  type ViolationGroup,
  violationGroups,
} from '../../model/checks.ts';
import type { Proof } from '../../model/proof.ts';
import {
  html,
  type Safe,
  definitions,
  list,
  row,
  scrolling,
  stackingTable,
  table,
} from '../html.ts';
import { sentence } from './hero.ts';

const mostViolations = 20;
const mostCharacters = 600;

/** Failed and inconclusive checks first, then those of the drill; the general ones are folded. */
export function assertionsSection({
  checks: { open, own, general },
  proofs,
}: Pick<ReportModel, 'checks' | 'proofs'>): Safe {
  const shown = [...open, ...own];
  if (shown.length + general.length + proofs.length === 0) {
    return html`<section>
      <h2>Checks</h2>
      <p class="empty">No check ran, because the run ended too early.</p>
    </section>`;
  }
  const rows = [
    ...stepRows(open, proofs),
    ...shown.map((verdict) => row(cellsOf(verdict, proofs))),
  ];
  return html`<section>
    <h2>Checks</h2>
    ${scrolling('Checks', table('assertions', ['Result', 'Check'], rows))} ${guarantees(general)}
  </section>`;
}

/** A step that timed out fails the run without a verdict. */
function stepRows(open: readonly Verdict[], proofs: readonly Proof[]): Safe[] {
  const titles = new Set(open.map(({ title }) => title));
  return proofs
    .filter(({ title }) => !titles.has(title))
    .map(({ title, violation }) =>
      row([
        pill(verdictLook.violated),
        html`<h3>${title}</h3>
          <p>${shortened(violation.message)}</p>`,
      ]),
    );
}

function guarantees(general: readonly Verdict[]): Safe | null {
  if (general.length === 0) return null;
  const rows = general.map(({ status, title, summary }) => [
    pill(verdictLook[status]),
    title,
    shortened(summary),
  ]);
  return html`<details class="guarantees">
    <summary>${generalText(general)}</summary>
    ${definitions('facts', evidenceOf(general))}
    ${stackingTable('General checks', 'general', ['Result', 'Check', 'Finding'], rows)}
  </details>`;
}

const shortened = (text: string): Safe => sentence(cutText(text, mostCharacters));

function pill({ word, mark, tone }: Look): Safe {
  return html`<span class="verdict ${tone}"><span aria-hidden="true">${mark}</span> ${word}</span>`;
}

const cellsOf = (verdict: Verdict, proofs: readonly Proof[]): Safe[] => [
  pill(lookOfVerdict(verdict)),
  html`<h3>${verdict.title}</h3>
    ${isRepeated(verdict) ? null : html`<p>${shortened(verdict.summary)}</p>`}
    ${measurements(verdict)}${
      verdict.status === 'violated' ? violationList(verdict.violations, proofs) : null
    }`,
];

function measurements({ measurements: all, status }: Verdict): Safe | null {
  const items = all.map(({ label, value, unit, bound }) => {
    const limit = bound === undefined ? null : html` <span>limit ${quantity(bound, unit)}</span>`;
    const shown = quantity(value, unit);
    return status === 'violated' && value > (bound ?? Infinity)
      ? html`${label} <b class="missed">✗ ${shown}</b>${limit}`
      : html`${label} <b>${shown}</b>${limit}`;
  });
  return list('measurements', items);
}

function violationList(all: readonly Violation[], proofs: readonly Proof[]): Safe {
  const groups = violationGroups(all);
  const cut = groups.length - mostViolations;
  return html`<ol class="violations">
      ${groups.slice(0, mostViolations).map((group) => violationItem(group, proofs))}
    </ol>
    ${
      cut > 0
        ? html`<p class="cut">
            ${count(cut)} more violations are listed in <code>run.json</code>.
          </p>`
        : null
    }`;
}

function violationItem({ first, others }: ViolationGroup, proofs: readonly Proof[]): Safe {
  const proof = proofs.find((one) => one.violation === first);
  const link = proof === undefined ? null : html` <a href="#${proof.id}">See the evidence ↓</a>`;
  const more = others === 0 ? null : ` (and ${count(others)} more like this)`;
  return html`<li>
    <p>${shortened(first.message)}${more}${link}</p>
  </li>`;
}
