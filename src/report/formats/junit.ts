import { create } from 'xmlbuilder2';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { visible } from '../../lib/format.ts';
import { type ReportModel, reportModel } from '../model.ts';
import { violationGroups } from '../model/checks.ts';
import { furtherReasons, isExplained } from '../model/outcome.ts';

/**
 * One test case per check: failed is a failure, inconclusive an error, skipped a skip. An outcome that no check
 * explains (drill was killed, a fault had no effect) gets its own case, because build servers show a suite
 * without failures as green.
 */
export function junitXml(model: ReportModel): string {
  const { header, verdicts, durationMs } = model;
  const { versions } = header;
  const cases = [
    ...verdicts.map((verdict, index) => {
      const { assertion, title } = verdict;
      // Some build servers merge cases of one name, and may hide the one that failed.
      const nth = verdicts
        .slice(0, index + 1)
        .filter((each) => each.assertion === assertion && each.title === title).length;
      return testCase(
        header.drill,
        assertion,
        nth > 1 ? `${title} (${nth})` : title,
        resultOf(verdict),
      );
    }),
    ...runItself(model),
  ];
  const properties = {
    run: header.run,
    command: header.command,
    seed: String(header.seed),
    drill: versions.drill,
    etcd: `${versions.etcd} (${versions.etcdSource})`,
  };
  const more = {
    '@timestamp': header.startedAt.slice(0, 19),
    properties: {
      property: Object.entries(properties).map(([name, value]) => ({
        '@name': name,
        '@value': visible(value),
      })),
    },
  };
  return junitText([{ name: visible(header.drill), durationMs, cases, more }]);
}

export const runJunit = (run: RecordedRun): string => junitXml(reportModel(run));

function testCase(drill: string, check: string, title: string, result: object): object {
  const classname = visible(`${drill}.${check}`);
  return { '@name': visible(title), '@classname': classname, ...result };
}

function resultOf(verdict: Verdict): object {
  const message = visible(verdict.summary);
  switch (verdict.status) {
    case 'held':
      return { 'system-out': message };
    case 'violated':
      return { failure: reason(message, verdict.assertion, proofs(verdict.violations)) };
    case 'inconclusive':
      return { error: reason(message, 'inconclusive') };
    case 'not-exercised':
      return { skipped: { '@message': message } };
  }
}

/** Some build servers show only the text, others only the message. */
const reason = (message: string, type: string, lines: readonly string[] = []): object => ({
  '@message': message,
  '@type': visible(type),
  '#': [message, ...lines].join('\n'),
});

const proofs = (violations: readonly Violation[]): string[] =>
  violationGroups(violations).map(({ first: { message, operations = [] }, others }) => {
    const positions = operations.length === 0 ? '' : ` (operations ${operations.join(', ')})`;
    const more = others === 0 ? '' : ` (and ${others} more like this)`;
    return `${visible(message)}${positions}${more}`;
  });

function runItself(model: ReportModel): object[] {
  const { header, outcome, headline } = model;
  if (isExplained(model)) return [];
  const why = reason(visible(headline), outcome.kind, furtherReasons(model).map(visible));
  const result =
    outcome.kind === 'violated' && outcome.apartFromChecks === undefined
      ? { failure: why }
      : { error: why };
  return [testCase(header.drill, 'run', 'the run itself', result)];
}

/** A test case, with `failure`, `error` or `skipped` if it did not pass. */
export type TestCase = object;

export interface Suite {
  readonly name: string;
  readonly durationMs: number;
  readonly cases: readonly TestCase[];
  /** Further attributes and elements that come before the cases. */
  readonly more?: object;
}

/** A JUnit file, with totals that build servers need. */
export function junitText(suites: readonly Suite[]): string {
  const testsuite = suites.map(({ name, more, ...suite }) => ({
    '@name': name,
    ...totalsOf([suite]),
    ...more,
    testcase: suite.cases,
  }));
  const root = { testsuites: { '@name': 'drill', ...totalsOf(suites), testsuite } };
  return `${create({ version: '1.0', encoding: 'UTF-8' }, root).end({ prettyPrint: true })}\n`;
}

function totalsOf(suites: readonly Pick<Suite, 'cases' | 'durationMs'>[]): object {
  const cases = suites.flatMap((suite) => suite.cases);
  const numberOf = (result: string) => cases.filter((one) => result in one).length;
  const durationMs = suites.reduce((sum, suite) => sum + suite.durationMs, 0);
  return {
    '@tests': cases.length,
    '@failures': numberOf('failure'),
    '@errors': numberOf('error'),
    '@skipped': numberOf('skipped'),
    '@time': (durationMs / 1000).toFixed(3),
  };
}
