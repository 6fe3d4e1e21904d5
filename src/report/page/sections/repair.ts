import { duration } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import type { RepairSummary } from '../../model/repair.ts';
import { definitions, html, list, type Safe } from '../html.ts';
import { commandBox, sentence, verdictHeader } from './hero.ts';
import { phaseTable } from './recoveries.ts';

/** The first screen of a repair: what it did, what that cost, and what to do next. */
export function repairHero(model: ReportModel, repair: RepairSummary): Safe {
  const { header, warnings } = model;
  const { answers, undo, ifUnfinished } = repair;
  const remarks = [...header.notices, ...warnings.map(({ message }) => message)];
  const undoing = `To undo the restore, start with this command. It changes nothing, and shows what an undo would drop:\n  ${undo}`;
  return verdictHeader(
    model,
    [],
    html`${ifUnfinished === undefined ? null : instructions(ifUnfinished)}
    ${definitions('answers', Object.fromEntries(answers))} ${list('notices', remarks.map(sentence))}
    ${undo === undefined ? null : instructions(undoing)}`,
  );
}

/** Lines as on the terminal, where a command is indented. */
const instructions = (text: string): Safe[] =>
  text
    .split('\n')
    .map((line, index) =>
      line.startsWith(' ')
        ? commandBox(line.trim(), `command-${index}`)
        : html`<p class="instruction">${line}</p>`,
    );

/** Each step with its duration, on one time axis. */
export function repairSteps({ steps, durationMs }: ReportModel, { outage }: RepairSummary): Safe {
  const phases = steps
    .filter(({ role }) => role?.kind !== 'recovery')
    .map((step) => ({
      ...step,
      remark: { done: step.skipped, failed: '✗ did not finish', running: '? did not finish' }[
        step.outcome
      ],
      isOutage: step.role?.kind === 'phase',
    }));
  const whole = { startMs: 0, endMs: durationMs };
  return html`<section>
    <h2>Steps</h2>
    <p class="hint">
      They took ${duration(durationMs)} in all.${outage ? ' Orange: the cluster was down.' : null}
    </p>
    ${phaseTable('Steps', ['Step', 'Duration', 'When'], phases, whole)}
  </section>`;
}

/** What was run. A repair has no seed, and drill did not set up its cluster. */
export const repairSetup = ({ header }: ReportModel): Safe =>
  html`<section>
    <h2>Command</h2>
    <p>${header.summary}</p>
    <p class="command"><code>${header.command}</code></p>
  </section>`;
