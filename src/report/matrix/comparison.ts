import { median, probit } from 'simple-statistics';
import { type FigureKind, figureKinds, figuresOf } from './figures.ts';
import { isConclusive, isFinished, type RunResult } from './results.ts';

/** One figure of a drill with two releases. */
export interface ComparedFigure {
  readonly kind: FigureKind;
  readonly baseline: readonly number[];
  readonly candidate: readonly number[];
  readonly difference: Difference;
  /**
   * `open`: not enough runs. `one-sided`: both sides ran, but only one has this figure, or has it more than twice as often.
   * `limited`: by drill's own sender.
   */
  readonly verdict: 'better' | 'worse' | 'same' | 'open' | 'one-sided' | 'limited';
  /** About how many more runs of each release would give a verdict; 0 if there is one, or if more do not help. */
  readonly moreRuns: number;
}

export interface ComparedDrill {
  /** `kill hold=5s members=3` */
  readonly name: string;
  readonly figures: readonly ComparedFigure[];
}

/** Two releases that ran the same drills on the same machine. */
export type Comparison = Readonly<ReturnType<typeof comparisonOf>>;

/** The name of a cell without its version, the fields of its cluster, and the settings that are `apart`. */
export const seriesOf = (cell: string, apart: readonly string[] = []): string =>
  partsOf(cell, apart).series;

/** What `seriesOf` leaves out: `3.7.3 snapshotCount=100000`. */
export const sideOf = (cell: string, apart: readonly string[]): string => partsOf(cell, apart).side;

function partsOf(cell: string, apart: readonly string[]): { series: string; side: string } {
  const [, front = cell, side = ''] = /^(.*?) etcd=(.*)$/.exec(cell) ?? [];
  const isApart = (word: string): boolean => apart.some((name) => word.startsWith(`${name}=`));
  const words = front.split(' ');
  return {
    series: words.filter((word) => !isApart(word)).join(' '),
    side: [side, ...words.filter(isApart)].join(' '),
  };
}

/** The names of the settings in `3.7.3 puts=100`. */
const namesIn = (sides: string): string[] =>
  [...sides.matchAll(/ ([\w-]+)=/g)].map(([, name = '']) => name);

/** One comparison in 100 may show a difference between equal releases, whatever the number of figures. */
const falseAlarms = 0.01;
/** Any difference of this size must be found. */
export const relevantFor = ({ negligible }: FigureKind): number => 5 * negligible;

/** `baseline` and `candidate` are what `sideOf` returns. Inconclusive runs are left out: their figures are unreliable. */
export function comparisonOf(runs: readonly RunResult[], baseline: string, candidate: string) {
  const apart = namesIn(`${baseline} ${candidate}`);
  // A run that could not start names no machine.
  const machine = runs.findLast(({ json }) => json.machine !== undefined)?.json.machine;
  const here = runs.filter((run) => run.json.machine === machine || !isFinished(run));
  const judged = here.filter(({ json }) => isConclusive(json));
  const withFigures = judged.map(({ cell, json }) => ({ cell, json, figures: figuresOf(json) }));
  const all = [...Map.groupBy(withFigures, ({ cell }) => seriesOf(cell, apart))].map(
    ([name, own]) => ({
      name,
      figures: figureKinds.flatMap((kind) => {
        const sampleOf = (side: string): Sample => {
          const its = own.filter(({ cell }) => sideOf(cell, apart) === side);
          const values = its.flatMap(({ figures }) => figures[kind.name] ?? []);
          const mostly = (is: FigureKind['isAtLeast']): boolean =>
            its.filter(({ json }) => is?.(json)).length > its.length / 2;
          const [isAtLeast, isMoot] = [mostly(kind.isAtLeast), mostly(kind.isMoot)];
          return { values, share: values.length / its.length, isAtLeast, isMoot };
        };
        const [before, after] = [sampleOf(baseline), sampleOf(candidate)];
        const isEmpty = before.values.length + after.values.length === 0;
        return isEmpty || before.isMoot || after.isMoot ? [] : [{ kind, before, after }];
      }),
    }),
  );
  const samples = all.filter(({ figures }) => figures.length > 0);
  const measured = new Set(samples.map(({ name }) => name));
  const comparisons = samples.flatMap(({ figures }) => figures).length;
  const confidence = 1 - falseAlarms / Math.max(1, comparisons);
  const drills = samples.map(({ name, figures }): ComparedDrill => ({
    name,
    figures: figures.map(({ kind, before, after }) => compared(kind, before, after, confidence)),
  }));
  return {
    baseline,
    candidate,
    drills,
    /** Names of drills without any figure. */
    unmeasured: [...new Set(runs.map(({ cell }) => seriesOf(cell, apart)))].filter(
      (name) => !measured.has(name),
    ),
    /** Names of cells of which most runs have no verdict: the others may be the lucky ones. A run without an end is repeated. */
    mostlyOpen: [...Map.groupBy(here.filter(isFinished), ({ cell }) => cell)].flatMap(
      ([cell, own]) => {
        const { length } = own.filter((run) => judged.includes(run));
        return length > 0 && length < own.length / 2 ? [cell] : [];
      },
    ),
    /** Runs on other machines, and runs without a verdict on this one: both were left out. */
    elsewhere: runs.length - here.length,
    unjudged: here.length - judged.length,
  };
}

/** The values of one side, the share of its runs that have one, and whether most are lower bounds. */
interface Sample {
  readonly values: readonly number[];
  readonly share: number;
  readonly isAtLeast: boolean;
  readonly isMoot: boolean;
}

function compared(
  kind: FigureKind,
  before: Sample,
  after: Sample,
  confidence: number,
): ComparedFigure {
  const [baseline, candidate] = [before.values, after.values];
  const difference = compareSamples(baseline, candidate, confidence);
  const found = verdictOf(difference, kind);
  // The few runs of a side that have the figure may be the lucky ones.
  const isOneSided = Math.min(before.share, after.share) < Math.max(before.share, after.share) / 2;
  // A lower bound can only show that its side is the better one.
  const isLimited =
    (before.isAtLeast && found !== 'worse') || (after.isAtLeast && found !== 'better');
  const ofBothSides = isLimited ? 'limited' : found;
  const verdict = isOneSided ? 'one-sided' : ofBothSides;
  const moreRuns =
    verdict === 'open' ? missingRuns(baseline, candidate, relevantFor(kind), confidence) : 0;
  return { kind, baseline, candidate, difference, verdict, moreRuns };
}

function verdictOf({ ratio, from, to }: Difference, kind: FigureKind): ComparedFigure['verdict'] {
  const relevant = relevantFor(kind);
  const isCertain = from > 0 || to < 0;
  if (isCertain && Math.abs(ratio) >= kind.negligible)
    return ratio > 0 === (kind.better === 'higher') ? 'better' : 'worse';
  return from > -relevant && to < relevant ? 'same' : 'open';
}

/** The limit of `--runs`. */
export const mostRuns = 1000;

/**
 * With more runs like these, the interval leaves out a larger share of the pairs, outliers first. Half the relevant
 * difference on each side always gives a verdict.
 */
function missingRuns(
  baseline: readonly number[],
  candidate: readonly number[],
  relevant: number,
  confidence: number,
): number {
  const runs = Math.min(baseline.length, candidate.length);
  const fewest = fewestRuns(confidence);
  if (runs < fewest) return fewest - runs;
  const logs = sortedLogRatios(baseline, candidate);
  const widthWith = (each: number): number => {
    const share = (excludedPairs(each, each, confidence) - 1) / each ** 2;
    const outside = Math.floor(share * logs.length);
    return (logs.at(-1 - outside) ?? 0) - (logs[outside] ?? 0);
  };
  let enough = runs + 1;
  while (enough < mostRuns && widthWith(enough) > Math.log1p(relevant)) enough += 1;
  return enough - runs;
}

/** How many runs of each release a verdict takes, however large the difference is. */
function fewestRuns(confidence: number): number {
  let enough = 1;
  while (excludedPairs(enough, enough, confidence) < 1) enough += 1;
  return enough;
}

/** Whether a comparison of so many runs and drills can have a verdict at all: if not, the number that it takes. */
export function missingForVerdict(runs: number, drills: number): number | undefined {
  const enoughFor = (figures: number): number => fewestRuns(1 - falseAlarms / figures);
  // No run has all figures: some need a fault, and others a run without one.
  return runs < enoughFor(drills) ? enoughFor(drills * (figureKinds.length - 1)) : undefined;
}

/** How much larger the candidate's figures are, with the interval that contains the true difference. */
interface Difference {
  /** 0.25: the candidate's typical value is 25% larger. */
  readonly ratio: number;
  /** −1 to Infinity if there are too few values for any statement. */
  readonly from: number;
  readonly to: number;
}

/**
 * Compares two samples of positive values by the ratios of all pairs: the Hodges–Lehmann estimate with the interval of
 * the rank-sum test. It assumes no distribution, and a few outliers, such as a split vote, hardly change it.
 *
 * `confidence`: 0.99 for an interval that misses the true difference once in 100 comparisons.
 */
export function compareSamples(
  baseline: readonly number[],
  candidate: readonly number[],
  confidence: number,
): Difference {
  const pairs = baseline.length * candidate.length;
  if (pairs === 0) return { ratio: 0, from: -1, to: Infinity };
  const logs = sortedLogRatios(baseline, candidate);
  const outside = excludedPairs(baseline.length, candidate.length, confidence);
  return {
    ratio: Math.exp(median(logs)) - 1,
    from: Math.exp(logs[outside - 1] ?? -Infinity) - 1,
    to: Math.exp(logs[pairs - outside] ?? Infinity) - 1,
  };
}

const sortedLogRatios = (baseline: readonly number[], candidate: readonly number[]): number[] =>
  candidate
    .flatMap((after) => baseline.map((before) => logRatio(before, after)))
    .toSorted((a, b) => a - b);

/** A rate may be 0, which has no logarithm. */
const least = 1e-3;

const logRatio = (before: number, after: number): number =>
  Math.log(Math.max(least, after) / Math.max(least, before));

/** How many of the sorted pairs are outside of the interval at each end. Below 1, the interval has no end. */
function excludedPairs(before: number, after: number, confidence: number): number {
  const spread = Math.sqrt((before * after * (before + after + 1)) / 12);
  return Math.floor((before * after) / 2 - probit((1 + confidence) / 2) * spread);
}
