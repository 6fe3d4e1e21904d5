import { type Recovery, recoveryTimeMs } from '../../../facts/steps.ts';
import { duration, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Safe, scrolling, table } from '../html.ts';

/** How long each recovery took, by phase. */
export function recoveriesSection({ recoveries }: ReportModel): Safe | null {
  if (recoveries.length === 0) return null;
  return html`<section>
    <h2>Recovery</h2>
    ${recoveries.map(card)}
  </section>`;
}

const headings = ['Phase', 'Duration', 'Time since the loss'];

const states = {
  done: { tone: 'good', text: '✓ service restored' },
  failed: { tone: 'bad', text: '✗ failed' },
  running: { tone: 'open', text: '? unfinished when the recording ended' },
  unseen: { tone: 'open', text: '? ended without a write' },
  abandoned: { tone: 'open', text: '? drill did not finish it' },
} as const;

function card(recovery: Recovery): Safe {
  const { title, sinceMs, startMs, outcome, failure, phases } = recovery;
  // An interruption, or an error of the machine, says nothing about etcd.
  const stateOf = (ending: Recovery['outcome']) =>
    states[ending === 'failed' && failure?.violated === false ? 'abandoned' : ending];
  const state = recovery.isUnseen ? states.unseen : stateOf(outcome);
  const wholeMs = Math.max(recoveryTimeMs(recovery), 1);
  const before = { name: 'until it began', startMs: sinceMs, endMs: startMs } as const;
  const rows = [{ ...before, outcome: 'done' as const }, ...phases].map((phase) =>
    phaseRow(phase, stateOf(phase.outcome).text, sinceMs, wholeMs),
  );
  return html`<article class="card">
    <h3>${title}</h3>
    <p>
      <span class="verdict ${state.tone}">${state.text}</span> ${duration(recoveryTimeMs(recovery))}
      after the loss at ${moment(sinceMs)}
    </p>
    ${scrolling(`Phases: ${title}`, table('phases', headings, rows))}
  </article>`;
}

function phaseRow(
  { name, startMs, endMs, outcome }: Recovery['phases'][number],
  state: string,
  sinceMs: number,
  wholeMs: number,
): Safe {
  const percent = (ms: number): string => `${((100 * ms) / wholeMs).toFixed(2)}%`;
  const failed = outcome === 'done' ? '' : ` (${state})`;
  return html`<tr>
    <th scope="row">${name}${failed}</th>
    <td>${duration(endMs - startMs)}</td>
    <td class="share">
      <svg width="100%" height="14" aria-hidden="true">
        <rect
          class="phase-bar"
          x="${percent(startMs - sinceMs)}"
          width="${percent(endMs - startMs)}"
          height="100%"
          rx="2"
        />
      </svg>
    </td>
  </tr> `;
}
