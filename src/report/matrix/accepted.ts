import semver from 'semver';
import { parse } from 'yaml';
import { z } from 'zod';
import { explained } from '../../lib/errors.ts';
import { readText } from '../../lib/read-text.ts';
import { describeIssue } from '../../lib/schema-issue.ts';
import type { RunJson } from '../formats/run-json.ts';
import { failuresOf } from '../model/checks.ts';
import { inconclusiveIn, isConclusive, type RunResult } from './results.ts';
import type { Violation } from '../../record/verdict.ts';

export const acceptedFields = z.strictObject({
  /** Name of the check that finds it, as in `run.json`; default: every check. */
  check: z.string().exactOptional(),
  /** Only failures that name this issue or advisory of etcd, and all of the drill `regression/ISSUE`. */
  issue: z
    .union([z.string(), z.int()])
    .transform((issue) =>
      `${issue}`.replace(/(?<=^https:.*)\/?(?:[#?].*)?$/, '').replace(/^.*[#/]/, ''),
    )
    .exactOptional(),
  /** The etcd versions that have it: `>=3.5.16 <3.7.4`. */
  versions: z
    .string()
    .refine(
      (range) => semver.validRange(range) !== null,
      'is not a range of versions, such as ">=3.5.16 <3.7.4"',
    ),
  /** Why it is accepted. */
  reason: z.string().min(1),
  /** The last day on which it is accepted. */
  expires: z.iso.date(),
  /** Only in these drills; default: all. */
  drills: z.array(z.string()).exactOptional(),
  /** It does not show in every run, so the entry may be unused. */
  intermittent: z.boolean().default(false),
});
/** A known bug of etcd that does not fail a result. */
const acceptedBug = acceptedFields.refine(
  ({ check, issue, drills = [] }) => check ?? issue ?? drills[0],
  'name what it covers with `check`, `issue` or `drills`',
);
export type AcceptedBug = Readonly<z.infer<typeof acceptedBug>>;

/** Reads a list of known bugs. Throws a `DrillError` if the file is missing or an entry is wrong. */
export const readAccepted = (path: string): readonly AcceptedBug[] =>
  explained(
    () => {
      const content: unknown = parse(readText(path), { merge: true }) ?? [];
      const parsed = z.array(acceptedBug).safeParse(content);
      if (parsed.success) return parsed.data;
      const fields = Object.keys(acceptedFields.shape);
      // A misspelt field is also a missing one; its name says more.
      const issue =
        parsed.error.issues.find(({ code }) => code === 'unrecognized_keys') ??
        parsed.error.issues[0];
      throw issue
        ? new Error(describeIssue(issue, 'accepted', () => fields, content))
        : parsed.error;
    },
    (reason) => `Could not read the accepted bugs in ${path}: ${reason}`,
  );

/** What accepted bugs explain of a failed run, and what is left. */
export interface Explanation {
  readonly bugs: readonly AcceptedBug[];
  /** Also those that explain only a part of a failed check. */
  readonly seen: readonly AcceptedBug[];
  /** Names of checks, and reasons that no check gives. */
  readonly open: readonly string[];
  /** Names of checks that are inconclusive for another reason. */
  readonly unknown: readonly string[];
  /** What the first failure that is left found. */
  readonly finding: string | undefined;
}

export function explain(run: RunJson, bugs: readonly AcceptedBug[]): Explanation {
  const own = bugs.filter((bug) => concerns(bug, run));
  const found = failuresOf(run.verdicts).map((failure) => ({
    failure,
    // Several bugs may fail the same check.
    causes: failure.violations.map((violation) => {
      const causes = own.filter((bug) => covers(bug, failure.assertion, violation, run));
      return leavesNoVersion(causes, violation, run) ? causes : [];
    }),
  }));
  const excused = found.filter(({ causes }) => causes.every(({ length }) => length > 0));
  const used = new Set(excused.flatMap(({ causes }) => causes.flat()));
  const isWhole = [...used].some((bug) => coversDrill(bug, run));
  const left = found.filter((each) => !excused.includes(each));
  const reasons = (run.apartFromChecks ?? run.outcome) === 'violated' ? run.reasons : [];
  // The summary of a check is often its first violation, which may be an accepted one.
  const findings = left.map(({ failure, causes }) =>
    causes.some(({ length }) => length > 0)
      ? failure.violations[causes.findIndex(({ length }) => length === 0)]?.message
      : failure.summary,
  );
  return {
    bugs: [...used],
    seen: found.flatMap(({ causes }) => causes.flat()),
    unknown: isWhole ? [] : inconclusiveIn(run),
    open: [...left.map(({ failure }) => failure.assertion), ...reasons],
    finding: findings[0] ?? reasons[0],
  };
}

/** Once the bug has struck, some checks cannot tell any more. */
const coversDrill = ({ check, issue }: AcceptedBug, { drill }: RunJson): boolean =>
  check === undefined && (issue === undefined || drill === regressionOf(issue));

const covers = (
  { check = '', issue, versions }: AcceptedBug,
  assertion: string,
  { etcdVersion, knownFlaw }: Violation,
  { drill }: RunJson,
): boolean =>
  (check || assertion) === assertion &&
  (etcdVersion === undefined || isAmong(etcdVersion, versions)) &&
  (issue === undefined || drill === regressionOf(issue) || knownFlaw === issue);

/** Any version of a run may have caused a failure, unless it names one, or an entry names its issue or its drill. */
const leavesNoVersion = (
  bugs: readonly AcceptedBug[],
  { etcdVersion }: Violation,
  run: RunJson,
): boolean =>
  etcdVersion !== undefined ||
  bugs.some(({ issue, drills }) => issue ?? drills) ||
  versionsOf(run).every((version) => bugs.some(({ versions }) => isAmong(version, versions)));

const versionsOf = ({ versions }: RunJson): string[] => versions.etcd.split(', ');

const isAmong = (version: string, range: string): boolean =>
  semver.satisfies(version, range, { includePrerelease: true });

const regressionOf = (issue: string): string => `regression/${issue}`;

/** Whether the run has a version and a drill of the entry. */
const concerns = ({ versions, drills }: AcceptedBug, run: RunJson): boolean =>
  (drills ?? [run.drill]).includes(run.drill) &&
  versionsOf(run).some((version) => isAmong(version, versions));

/** The entries that are still valid, and what is wrong with the others. */
export function judgeAccepted({
  accepted = [],
  today = new Date().toISOString().slice(0, 10),
}: {
  readonly accepted?: readonly AcceptedBug[] | undefined;
  readonly today?: string;
}): { bugs: readonly AcceptedBug[]; problems: readonly string[] } {
  const expired = accepted.filter(({ expires }) => expires < today);
  return {
    bugs: accepted.filter((bug) => !expired.includes(bug)),
    problems: expired.map(
      (bug) =>
        `The accepted bug ${nameOf(bug)} expired on ${bug.expires}. Check whether it is fixed, then renew or remove it.`,
    ),
  };
}

/** Entries that no run needed, although what they cover passed with their versions. */
export function unusedBugs(bugs: readonly AcceptedBug[], runs: readonly RunResult[]): string[] {
  const used = new Set(runs.flatMap(({ json }) => explain(json, bugs).seen));
  return bugs
    .filter(
      (bug) => !used.has(bug) && !bug.intermittent && runs.some(({ json }) => passed(bug, json)),
    )
    .map(
      (bug) =>
        `The accepted bug ${nameOf(bug)} was not found. Remove it, or mark it as \`intermittent\`.`,
    );
}

function passed(bug: AcceptedBug, run: RunJson): boolean {
  const { check, issue, drills } = bug;
  if (!concerns(bug, run)) return false;
  if (check !== undefined)
    return (
      isConclusive(run) &&
      run.verdicts.some(({ assertion, status }) => assertion === check && status === 'held')
    );
  const isSought = drills !== undefined || run.drill === regressionOf(`${issue}`);
  return isSought && run.outcome === 'held';
}

const nameOf = ({ check, issue, drills = [], versions }: AcceptedBug): string =>
  `\`${check ?? issue ?? drills.join(', ')}\` (${versions})`;
