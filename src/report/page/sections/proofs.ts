import type { Verdict } from '../../../record/verdict.ts';
import { amount, cutText, count, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { isRepeated } from '../../model/checks.ts';
import type { PlacedOperation, Proof } from '../../model/proof.ts';
import { outcomeText, requestText } from '../../operation-text.ts';
import { intervalDiagram } from '../charts/intervals.ts';
import { momentsDiagram } from '../charts/moments.ts';
import { intervalDefinitions } from '../charts/precedence-arrows.ts';
import { html, type Safe, list, row, scrolling, table } from '../html.ts';
import { copyEvidence } from './power-cuts.ts';

const mostCharacters = 600;

/**
 * Each failed check with what it means, then a diagram and a table of the operations for each cause. Only the first
 * diagram is open: one lost write can break six checks, whose diagrams would push the timeline ten screens down.
 */
export function proofsSection(model: ReportModel): Safe | null {
  if (model.proofs.length === 0) return null;
  // A scenario may use one check several times.
  const verdictOf = ({ violation }: Proof) =>
    model.verdicts.find(
      (each) => each.status === 'violated' && each.violations.includes(violation),
    );
  return html`<section>
    <h2>What went wrong</h2>
    ${intervalDefinitions()}
    ${[...Map.groupBy(model.proofs, verdictOf)].map(
      ([verdict, proofs], index) => html`
        ${heading(proofs[0]?.title ?? '', verdict)} ${cards(model, proofs, index === 0 ? 1 : 0)}
      `,
    )}
  </section>`;
}

/** What the failure means for clients comes first, and then the name of the check. */
function heading(title: string, verdict: Verdict | undefined): Safe {
  if (verdict === undefined || isRepeated(verdict))
    return html`<h3 class="broken">Failed: ${title}</h3>`;
  return html`<h3 class="broken">${cutText(verdict.summary, mostCharacters)}</h3>
    <p>Failed check: ${title}</p>`;
}

function cards(model: ReportModel, proofs: readonly Proof[], open: number): Safe {
  const all = proofs.map((proof) => card(model, proof));
  const folded = all.slice(open);
  if (folded.length === 0) return html`${all}`;
  return html`${all.slice(0, open)}
    <details class="proofs">
      <summary>${amount(folded.length, open === 0 ? 'proof' : 'more proof')}</summary>
      ${folded}
    </details>`;
}

function card(model: ReportModel, proof: Proof): Safe {
  const { id, violation, others } = proof;
  return html`<article class="card" id="${id}">
    <h4>${cutText(violation.message, mostCharacters)}</h4>
    ${others === 0 ? null : html`<p>${count(others)} more like this.</p>`} ${evidence(model, proof)}
  </article>`;
}

function evidence(model: ReportModel, proof: Proof): Safe {
  const { violation, operations } = proof;
  const { moments = [], powerCut } = violation;
  if (operations.length > 0)
    return html`${intervalDiagram(proof, model.faults)}${operationTable(operations)}
    ${momentList(moments)}`;
  const found = model.powerCuts.find(({ cut }) => cut === powerCut);
  return found === undefined
    ? html`${momentsDiagram(model, proof)}${momentList(moments)}`
    : copyEvidence(found);
}

function momentList(moments: NonNullable<Proof['violation']['moments']>): Safe | null {
  const items = moments.map(
    ({ t, member, text }) =>
      html`<span>${moment(t)} ${member ?? null}</span> ${cutText(text, mostCharacters)}`,
  );
  return list('evidence', items);
}

function operationTable(operations: readonly PlacedOperation[]): Safe {
  const headings = ['#', 'From', 'To', 'Client', 'Member', 'Request', 'Response'];
  const rows = operations.map(({ position, operation }) => {
    const { invokedMs, returnedMs, client, member, request } = operation;
    const texts = [requestText(request), outcomeText(operation)].map(
      (text) => html`<code>${cutText(text, mostCharacters)}</code>`,
    );
    return row([position, moment(invokedMs), moment(returnedMs), client, member, ...texts]);
  });
  return scrolling('Operations', table('proof', headings, rows));
}
