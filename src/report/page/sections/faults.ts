import type { Fault } from '../../../facts/faults.ts';
import { cutText, duration, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Safe, list } from '../html.ts';

/** Every fault, with evidence for its effect and its revert. */
export function faultsSection({ faults }: ReportModel, isLive = false): Safe {
  if (faults.length === 0) {
    return html`<section>
      <h2>Faults</h2>
      <p class="empty">No fault was injected.</p>
    </section>`;
  }
  return html`<section>
    <h2>Faults</h2>
    ${faults.map((fault) => card(fault, isLive))}
  </section>`;
}

const proofs = {
  proved: { tone: 'good', text: '✓ verified' },
  unproved: { tone: 'open', text: '? not verified' },
  none: { tone: 'open', text: '? no verification recorded' },
} as const;

const states: Record<Fault['state'], { tone: string; text: string }> = {
  healed: { tone: 'good', text: '✓ reverted' },
  injecting: { tone: 'open', text: '? not fully injected' },
  injected: { tone: 'bad', text: '✗ still active when the recording ended' },
  left: { tone: 'open', text: 'irreversible' },
  'heal-failed': { tone: 'bad', text: '✗ could not be reverted' },
  'lease-expired': { tone: 'open', text: '? reverted automatically: its lease ran out' },
};

const active = { tone: 'open', text: '▸ active' };

function card(fault: ReportModel['faults'][number], isLive: boolean): Safe {
  const proof = proofs[fault.proof];
  const state = isLive && fault.state === 'injected' ? active : states[fault.state];
  const when = fault.isMomentary
    ? `at ${moment(fault.startMs)}`
    : `${duration(fault.endMs - fault.startMs)}, from ${moment(fault.startMs)} to ${moment(fault.endMs)}`;
  const idle =
    fault.absentMs > 0
      ? ` (${duration(fault.absentMs)} of it with its members down or removed)`
      : '';
  const evidence = fault.evidence.map(
    ({ t, about, text }) => html`<span>${moment(t)} ${about}</span> ${cutText(text, 400)}`,
  );
  return html`<article class="card">
    <h3>${fault.title}</h3>
    <p>
      <span class="verdict ${proof.tone}">${proof.text}</span>
      <span class="verdict ${state.tone}">${state.text}</span> ${when}${idle}${before(fault)}
    </p>
    ${list('evidence', evidence)}
  </article>`;
}

function before({ cut }: Fault): string {
  if (cut === undefined) return '';
  const leader = cut.leader === null ? 'no leader' : `${cut.leader} was leader`;
  const links = cut.links.length === 1 ? '1 link' : `${cut.links.length} links`;
  const what = cut.down ? `${cut.down.join(', ')} down` : `${links} cut (${cut.scope} traffic)`;
  return `; ${what}; ${leader} at term ${cut.term}`;
}
