import { lengthOf, type Span } from '../../../facts/span.ts';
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

const headings = ['Phase', 'Duration', 'When'];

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
  const before = { name: 'before the recovery began', startMs: sinceMs, endMs: startMs };
  const rows = phases.map((phase) => ({
    ...phase,
    remark: phase.outcome === 'done' ? undefined : stateOf(phase.outcome).text,
  }));
  const whole = { startMs: sinceMs, endMs: recovery.endMs };
  return html`<article class="card">
    <h3>${title}</h3>
    <p>
      <span class="verdict ${state.tone}">${state.text}</span> ${duration(recoveryTimeMs(recovery))}
      after the outage began at ${moment(sinceMs)}
    </p>
    ${phaseTable(`Phases: ${title}`, headings, [before, ...rows], whole)}
  </article>`;
}

interface Phase extends Span {
  readonly name: string;
  readonly remark?: string | undefined;
  readonly isOutage?: boolean;
}

/** Each phase with its duration, and a bar that shows its place in `whole`. */
export function phaseTable(
  label: string,
  columns: readonly string[],
  phases: readonly Phase[],
  whole: Span,
): Safe {
  const percent = (ms: number): string =>
    `${((100 * ms) / Math.max(lengthOf(whole), 1)).toFixed(2)}%`;
  const rows = phases.map(
    (phase) =>
      html`<tr>
        <th scope="row">${titleOf(phase)}</th>
        <td>${duration(lengthOf(phase))}</td>
        <td class="share">
          <svg width="100%" height="14" aria-hidden="true">
            <rect
              class="${phase.isOutage ? 'failed' : 'phase-bar'}"
              x="${percent(phase.startMs - whole.startMs)}"
              width="${percent(lengthOf(phase))}"
              height="100%"
              rx="2"
            />
          </svg>
        </td>
      </tr> `,
  );
  return scrolling(label, table('phases', columns, rows));
}

const titleOf = ({ name, remark }: Phase): string =>
  remark === undefined ? name : `${name} (${remark})`;
