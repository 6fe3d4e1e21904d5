import { recoveryParts, recoveryTimeMs } from '../../../facts/steps.ts';
import {
  amount,
  count,
  duration,
  quantity,
  bytes,
  prefixName,
  visible,
} from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import type { KeyFigure } from '../../model/key-figures.ts';
import { feltText } from '../../model/outages.ts';
import { type Layout, hanging } from './layout.ts';

/** The figures of a run in full, for `--verbose`. */
export function closing(model: ReportModel, { paint, columns }: Layout): string[] {
  const width = Math.max(30, ...model.keyFigures.map(({ label }) => label.length));
  const row = (label: string, text: string): string[] =>
    hanging(`  ${paint('dim', label.padEnd(width))} `, text, columns);
  return [
    '',
    ...model.keyFigures.flatMap((figure) => row(visible(figure.label), figureText(figure, paint))),
    ...model.recoveries
      .filter(({ outcome }) => outcome === 'done')
      .flatMap((recovery) => row('RTO by phase', visible(phasesText(recovery)))),
    ...(model.backup === null ? activityRows(model) : backupRows(model)).flatMap(([label, text]) =>
      row(label, visible(text)),
    ),
    ...(model.application
      ? row('Application (stock etcd3)', visible(feltText(model.application)))
      : []),
    `  ${paint('dim', 'Run again'.padEnd(width))} ${visible(model.header.command)}`,
  ];
}

function figureText(
  { value, unit, bound, missedBound }: KeyFigure,
  paint: Layout['paint'],
): string {
  const shown = missedBound ? paint('red', quantity(value, unit)) : quantity(value, unit);
  return bound === undefined ? shown : `${shown} (limit ${quantity(bound, unit)})`;
}

/** The phases between the start of an outage and full service. */
function phasesText(recovery: ReportModel['recoveries'][number]): string {
  const parts = recoveryParts(recovery).map(({ name, tookMs }) => `${name} ${duration(tookMs)}`);
  return `${duration(recoveryTimeMs(recovery))} to ${recovery.title}: ${parts.join(', ')}`;
}

function activityRows({ activity }: ReportModel): [string, string][] {
  const { ok, unknown, failed } = activity.total;
  const [worst] = activity.errors;
  const part = activity.isIncomplete ? ' in the incomplete history' : '';
  const errors =
    worst === undefined
      ? 'none'
      : `${count(unknown + failed)}, most often ${count(worst.count)} × “${visible(worst.message)}”`;
  return [
    ['Operations', `${count(ok)} ok, ${count(unknown)} unknown, ${count(failed)} failed${part}`],
    ['Errors', errors + part],
  ];
}

const mostPrefixes = 8;

/** Label and text of each line about a rehearsed backup. */
function backupRows({ backup }: ReportModel): [string, string][] {
  if (backup === null) return [];
  const { snapshot, prefixes, peakMemoryBytes } = backup;
  const { keys, keyBytes, valueBytes, revision, sizeBytes, sha256 } = snapshot;
  const shown = prefixes.slice(0, mostPrefixes).map((row) => {
    const { served } = row;
    const isSame = served?.keys === row.keys && served.bytes === row.bytes;
    const restored = served === null ? 'unknown' : `${count(served.keys)}, ${bytes(served.bytes)}`;
    const text = `${prefixName(row.prefix)} ${amount(row.keys, 'key')}, ${bytes(row.bytes)}`;
    return isSame ? text : `${text} (restored: ${restored})`;
  });
  const more = prefixes.length - shown.length;
  const lines = more > 0 ? [...shown, `… and ${more} more in the report`] : shown;
  return [
    ['File', `${bytes(sizeBytes)}, SHA-256 of the database ${sha256}`],
    ['Keys', `${count(keys)}, ${bytes(keyBytes + valueBytes)}, at revision ${revision}`],
    ...lines.map((line, index): [string, string] => [index === 0 ? 'Keys by prefix' : '', line]),
    ...(peakMemoryBytes === undefined
      ? []
      : [['Peak memory of drill', bytes(peakMemoryBytes)] satisfies [string, string]]),
  ];
}
