import { z } from 'zod';
import { listed } from '../lib/listed.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { bytes } from '../lib/format.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { defragmentations } from './evidence/defragmentations.ts';

const options = z.union([
  z.number().transform((percent) => ({ percent })),
  z.strictObject({ percent: z.number() }),
]);

/** Every database file is at least `percent` smaller after its defragmentation, which frees only compacted data. */
export const spaceReclaimed = defineCheck(
  'space-reclaimed',
  'Defragmentation frees disk space',
  judge,
  options,
);

function judge(run: RecordedRun, { percent }: z.output<typeof options>): Findings {
  const all = defragmentations(run);
  const sized = all.flatMap(({ member, beforeBytes, afterBytes }) =>
    beforeBytes === undefined || afterBytes === undefined || beforeBytes === 0
      ? []
      : [{ member, beforeBytes, afterBytes, freed: 100 * (1 - afterBytes / beforeBytes) }],
  );
  const unsized = all.filter(({ beforeBytes, afterBytes }) => !beforeBytes || !afterBytes);
  const failed = observed(run, 'defragmented').flatMap(({ member, error }) =>
    error === undefined || all.some((done) => done.member === member)
      ? []
      : [`${member} could not be defragmented: ${error}`],
  );
  if (all.length + failed.length === 0) return { skipped: 'No defragmentation was recorded' };
  // The load may have freed the space first.
  const short = sized.filter(
    ({ member, freed }) => freed < percent && unsized.every((each) => each.member !== member),
  );
  const repeated = short.filter((each) =>
    sized
      .slice(0, sized.indexOf(each))
      .some(({ member, freed }) => member === each.member && freed >= percent),
  );
  const least = Math.min(...sized.map(({ freed }) => freed));
  return {
    violations: short
      .filter((each) => !repeated.includes(each))
      .map(({ member, beforeBytes, afterBytes }) => ({
        message: `Database of ${member} went from ${bytes(beforeBytes)} to ${bytes(afterBytes)}, less than ${percent}% freed: was it compacted first?`,
      })),
    gaps: [
      ...new Set(failed),
      ...new Set(
        repeated.map(
          ({ member }) => `${member} was defragmented again, and may have had nothing left to free`,
        ),
      ),
      ...unsized.map(
        ({ member }) =>
          `The size of the database of ${member} is unknown. If the load defragmented it, set \`load: { defrag: false }\``,
      ),
    ],
    counts: { defragmented: sized.length },
    measurements: sized.map(({ member, freed }) =>
      measurement(`freed.${member}`, `Space freed on ${member}`, freed, 'percent'),
    ),
    held: `At least ${Math.floor(least)}% freed (${percent}% required) on ${listed([...new Set(sized.map(({ member }) => member))])}`,
  };
}
