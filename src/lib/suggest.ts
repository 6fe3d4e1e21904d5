import { closest, distance } from 'fastest-levenshtein';

/** The candidate that somebody probably meant: `word` is its beginning, or a misspelling of it. */
export function suggest(word: string, candidates: readonly string[]): string | undefined {
  const begun = candidates.filter((each) => word.length > 1 && each.startsWith(word));
  const misspelt = candidates.filter((each) => isTypo(word, each));
  const near = begun.length > 0 ? begun : misspelt;
  return near.length > 0 ? closest(word, near) : undefined;
}

/** One wrong letter in three, or the right letters in the wrong order. */
const isTypo = (word: string, candidate: string): boolean =>
  distance(word, candidate) <= Math.max(word.length, candidate.length) / 3 ||
  (distance(word, candidate) === 2 && lettersOf(word) === lettersOf(candidate));

const lettersOf = (word: string): string => word.split('').toSorted().join('');

/** Ends a sentence such as "There is no flag `x`". */
export const didYouMean = (meant: string | undefined): string =>
  meant === undefined ? '.' : `: did you mean \`${meant}\`?`;
