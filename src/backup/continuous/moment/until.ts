import { z } from 'zod';
import { DrillError } from '../../../lib/errors.ts';

export type Until = { readonly revision: number } | { readonly timeMs: number };

/** Reads `--until`. Times and revisions may be written as drill prints them. */
export function readUntil(text: string): Until {
  if (/^[1-9](?:\d{0,14}|\d{0,2}(?:,\d{3}){1,4})$/.test(text))
    return { revision: Number(text.replaceAll(',', '')) };
  const [, date, time, seconds = ':00', zone = ''] = timePattern.exec(text) ?? [];
  const iso = `${date}T${time}${seconds}${zone.replace('UTC', 'Z').replace(/(\d\d)(\d\d)$/, '$1:$2')}`;
  if (z.iso.datetime({ offset: true }).safeParse(iso).success) return { timeMs: Date.parse(iso) };
  throw new DrillError(
    `\`--until ${text}\` is neither a revision nor a time with a date and a zone. Write 412903, 2027-01-09T14:05:00Z or '2027-01-09 15:05 +01:00'.`,
  );
}

const timePattern = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d(?:\.\d+)?)? ?(Z|UTC|[+-]\d\d:?\d\d)$/;
