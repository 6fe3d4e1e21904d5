import type { Verdict } from '../../../record/verdict.ts';
import { visible } from '../../../lib/format.ts';
import { verdictLook } from '../../looks.ts';
import type { ReportModel } from '../../model.ts';
import { generalText, isRepeated, violationLines } from '../../model/checks.ts';
import { isOnlyMeasured } from '../../model/probes.ts';
import { type Layout, toneStyle, hanging, wrapped } from './layout.ts';

/**
 * A run that passed: its checks, then the result. Any other run: the result, what failed and why, how
 * to run it again, then the checks that passed.
 */
export function resultLines(
  model: ReportModel,
  /** Path of `report.html`, if it was written. */
  report: string | undefined,
  layout: Layout,
): string[] {
  const { paint } = layout;
  const { outcome, checks, header, headline } = model;
  const reportLine = report === undefined ? [] : [`${paint('dim', 'Report')}     ${report}`];
  const blank = (lines: readonly string[]): string[] => (lines.length === 0 ? [] : ['', ...lines]);
  const passed = blank(passedLines(model, layout));
  if (outcome.kind === 'held')
    return [...passed, '', ...labelled(model, visible(headline), layout), ...blank(reportLine)];
  return [
    ...failureLines(model, layout),
    ...blank(checks.open.flatMap((verdict) => verdictLines(verdict, layout))),
    '',
    // Not wrapped, so that it can be copied.
    `${paint('dim', 'Run again')}  ${visible(header.command)}`,
    ...reportLine,
    ...passed,
  ];
}

/** Why a run did not pass. Printed again if the containers could not be removed, which changes the outcome. */
export function failureLines(model: ReportModel, layout: Layout): string[] {
  const [what, reasons] = whatFailed(model);
  return [
    '',
    ...labelled(model, what, layout),
    ...reasons.flatMap((reason) => wrapped(reason, '  ', layout.columns)),
  ];
}

/** `PASSED  …`, with the lines under it indented. */
function labelled({ look }: ReportModel, text: string, { paint, columns }: Layout): string[] {
  const { word, tone } = look;
  return hanging(`${paint(['bold', toneStyle[tone]], word.toUpperCase())}  `, text, columns);
}

/** The result of a run that did not pass in one sentence, and further reasons. */
function whatFailed({ outcome, verdicts, headline }: ReportModel): [string, string[]] {
  const reasons = outcome.reasons.map(visible);
  const judged = verdicts.filter(({ status }) => status !== 'not-exercised').length;
  const open = verdicts.filter(({ status }) => status === outcome.kind).length;
  // What ended a run early is also why checks lack evidence.
  if (open > 0 && (outcome.kind !== 'inconclusive' || reasons.length === 0)) {
    const are =
      outcome.kind === 'violated' ? 'failed' : `${open === 1 ? 'is' : 'are'} inconclusive`;
    return [`${open} of ${judged} checks ${are}`, reasons];
  }
  const [first = visible(headline), ...more] = reasons;
  return [first, more];
}

/** The drill's own checks, and one line for the general ones. With `verbose` each check has its own line. */
function passedLines({ checks: { own, general } }: ReportModel, layout: Layout): string[] {
  const lines = own.flatMap((verdict) => verdictLines(verdict, layout));
  if (general.length === 0) return lines;
  if (layout.verbose)
    return [...lines, ...general.flatMap((each) => verdictLines(each, layout, true))];
  const mark = general.some(({ status }) => status === 'held') ? layout.paint('green', '✓') : '–';
  return [...lines, `  ${mark} ${generalText(general)}`];
}

const mostViolations = 3;
const indent = '    ';

/**
 * A passed check is one line with its summary, after its title if `titled`. A failed or inconclusive check has
 * its title and, below, the reason.
 */
export function verdictLines(
  verdict: Verdict,
  { paint, columns }: Layout,
  titled = false,
): string[] {
  const { mark, tone } = verdictLook[verdict.status];
  const head = `  ${paint(toneStyle[tone], mark)} `;
  const [title, summary] = [visible(verdict.title), visible(verdict.summary)];
  if ((verdict.status === 'held' && !titled) || isOnlyMeasured(verdict))
    return hanging(head, summary, columns);
  if (verdict.status === 'held' || verdict.status === 'not-exercised')
    return hanging(head, `${title}: ${summary}`, columns);
  const violations = verdict.status === 'violated' ? verdict.violations : [];
  const messages = violationLines(violations).map(visible);
  const cut = messages.length - mostViolations;
  return [
    ...hanging(head, title, columns),
    ...[...(isRepeated(verdict) ? [] : [summary]), ...messages.slice(0, mostViolations)].flatMap(
      (text) => wrapped(text, indent, columns),
    ),
    ...(cut > 0 ? [`${indent}… and ${cut} more in the report`] : []),
  ];
}
