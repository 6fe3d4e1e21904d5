import minorOf from 'semver/functions/minor.js';
import { bestRelease, flawsOf } from '../../../etcd/releases/releases.ts';
import type { Rule } from '../rule.ts';

/** Refuses releases that can lose data, unless every release of the same minor version can. */
export const knownDataLoss: Rule = (facts, to) => {
  const best = bestRelease(minorOf(to), facts);
  if (best === undefined) return [];
  const { release, losses } = best;
  const avoidable = flawsOf(to, facts).filter(
    ({ id, kind }) => kind === 'data' && losses.every((loss) => loss.id !== id),
  );
  if (avoidable.length === 0) return [];
  const rest = losses.map(({ what }) => what).join('; it ');
  const more = `. No release of 3.${minorOf(to)} is without such flaws: this one still ${rest}`;
  return [
    {
      rule: 'known-data-loss',
      why: `${to} ${avoidable.map(({ what, source }) => `${what} (${source})`).join(', and ')}`,
      first: `Choose ${release} instead${losses.length === 0 ? '' : more}.`,
    },
  ];
};
