import { mayHaveLostMore, type PowerCut } from '../../../facts/power-cuts.ts';
import { amount, count, cutText, moment } from '../../../lib/format.ts';
import type { Look } from '../../looks.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Safe, row, scrolling, stackingTable, table } from '../html.ts';

const mostCharacters = 600;

/** Every power cut, with what the copy of the cluster that started from its disks had. */
export function powerCutsSection({ powerCuts }: ReportModel): Safe | null {
  if (powerCuts.length === 0) return null;
  const rows = powerCuts.map((found) => {
    const { cut, atMs, revision, reached } = found;
    const after = reached === undefined ? '' : count(reached);
    return row([cut, pill(resultOf(found)), moment(atMs), count(revision), after]);
  });
  const headings = ['Cut', 'Result', 'At', 'Revision seen', 'Revision found'];
  const isIntact = powerCuts.every((cut) => resultOf(cut).tone === 'good');
  return html`<section>
    <h2>Power cuts</h2>
    <p class="hint">A copy of the cluster was started from the disks of each cut.</p>
    <details ${isIntact ? null : html`open`}>
      <summary>${amount(powerCuts.length, 'power cut')}</summary>
      ${scrolling('Power cuts', table('spans', headings, rows))}
    </details>
  </section>`;
}

/** The evidence of a cut is in its copy: the cluster of the drill went on unharmed. */
export function copyEvidence(found: PowerCut): Safe {
  const { cut, atMs, failure, copy } = found;
  const about = `The copy that was started from the disks of power cut ${cut}, at ${moment(atMs)}`;
  if (failure === undefined) return html`<p>${about}: ${pill(resultOf(found))}</p>`;
  // Older journals name only the first member that failed.
  const members = copy ?? [{ name: '', problem: failure }];
  const rows = members.map(({ name, problem }) => [
    name,
    problem === undefined ? 'answered' : html`<code>${cutText(problem, mostCharacters)}</code>`,
  ]);
  return html`<p>${about}:</p>
    ${stackingTable(`Members after power cut ${cut}`, 'proof', ['Member', 'What happened'], rows)}`;
}

type Result = Pick<Look, 'word' | 'tone'>;

function resultOf(found: PowerCut): Result {
  const { failure, unknown, lost, returned, hashes, revision, reached = revision } = found;
  if (unknown !== undefined) return { word: 'not checked', tone: 'open' };
  if (failure !== undefined) return { word: 'did not start', tone: 'bad' };
  const atLeast = mayHaveLostMore(found) ? 'at least ' : '';
  if (lost.length > 0)
    return { word: `${atLeast}${amount(lost.length, 'write')} lost`, tone: 'bad' };
  const differs = returned.length > 0 || reached < revision || hashes !== undefined;
  return differs ? { word: 'different data', tone: 'bad' } : { word: 'same data', tone: 'good' };
}

const pill = ({ word, tone }: Result): Safe => html`<span class="verdict ${tone}">${word}</span>`;
