import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { quantity, visible } from '../../lib/format.ts';
import { lookOfVerdict } from '../looks.ts';
import { reportModel, type ReportModel } from '../model.ts';
import { violationLines } from '../model/checks.ts';
import { furtherReasons, isExplained } from '../model/outcome.ts';
import { plain } from '../../lib/markdown.ts';
import type { Reporter, ReporterContext } from './reporter.ts';

/** Annotations and a job summary in GitHub Actions; does nothing elsewhere. */
export function githubReporter({ screen, environment }: ReporterContext): Reporter {
  if (environment['GITHUB_ACTIONS'] !== 'true') return {};
  const summaryPath = environment['GITHUB_STEP_SUMMARY'];
  let summary = '';
  return {
    async onEnd(run) {
      const model = reportModel(run);
      screen.write(annotations(model));
      summary = stepSummary(model);
      if (summaryPath) await appendFile(summaryPath, summary);
    },
    async onCorrected(run) {
      const model = reportModel(run);
      screen.write(outcomeAnnotation(model));
      if (!summaryPath) return;
      const before = await readFile(summaryPath, 'utf8');
      const others = before.endsWith(summary)
        ? before.slice(0, before.length - summary.length)
        : before;
      await writeFile(summaryPath, `${others}${stepSummary(model)}`);
    },
  };
}

/** One workflow command per line: an error for a failed check, a warning for an inconclusive one. */
export function annotations(model: ReportModel): string {
  const { header, verdicts } = model;
  const lines = verdicts.flatMap((verdict) => {
    const title = `${header.drill}: ${verdict.title}`;
    if (verdict.status === 'violated') {
      const proof = violationLines(verdict.violations).map(visible);
      return [command('error', title, [visible(verdict.summary), ...proof].join('\n'))];
    }
    if (verdict.status !== 'inconclusive') return [];
    return [command('warning', title, visible(verdict.summary))];
  });
  return [...(isExplained(model) ? [] : [outcomeAnnotation(model)]), ...lines].join('');
}

function outcomeAnnotation(model: ReportModel): string {
  const { header, look, headline } = model;
  const lines = [headline, ...furtherReasons(model)].map(visible);
  return command('error', `${header.drill}: ${look.word.toLowerCase()}`, lines.join('\n'));
}

/** A workflow command; GitHub shows it beside the job. */
export const command = (level: 'error' | 'warning', title: string, message: string): string =>
  `::${level} title=${escapedProperty(visible(title))}::${escapedData(message)}\n`;

/** Escapes line breaks and `::`, which could end or forge a command. */
const escapedData = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');

const escapedProperty = (text: string): string =>
  escapedData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** Markdown: the headline, a row per verdict, the key figures, the command. */
export function stepSummary(model: ReportModel) {
  const { header, headline, look, shownVerdicts, keyFigures } = model;
  const rows = shownVerdicts.map(
    (verdict) =>
      `| ${lookOfVerdict(verdict).word} | ${plain(verdict.title)} | ${plain(verdict.summary)} |`,
  );
  const figures = keyFigures.map(({ label, value, unit, bound }) => {
    const limit = bound === undefined ? '' : ` (limit ${quantity(bound, unit)})`;
    return `- ${plain(label)}: **${quantity(value, unit)}**${limit}`;
  });
  return [
    `## drill ${plain(header.drill)}: ${look.word.toLowerCase()}`,
    '',
    ...[headline, ...furtherReasons(model), ...header.notices].flatMap((text) => [plain(text), '']),
    ...(rows.length === 0 ? [] : ['| result | check | finding |', '|---|---|---|', ...rows, '']),
    ...figures,
    '',
    `Run again: <code>${plain(header.command)}</code>`,
    '',
  ].join('\n');
}
