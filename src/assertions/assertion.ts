import { mean } from 'simple-statistics';
import { z } from 'zod';
import type { PropertyResult } from '../checker/result.ts';
import { durationMs, formatDuration } from '../lib/duration.ts';
import { DrillError } from '../lib/errors.ts';
import {
  type Operation,
  type Request,
  singleRequests,
  isWrite,
} from '../record/history/operation.ts';
import { asJson } from '../record/journal/events.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement, Verdict, Violation } from '../record/verdict.ts';
import { amount } from '../lib/format.ts';

/** A check on a recorded run. `judge` reads only the record, so judging a saved run again gives the same verdict. */
export interface Assertion {
  /** The file name in `src/assertions`, as on the command line. */
  readonly name: string;
  /** What must hold, in one line. Default: the name. */
  readonly title?: string;
  /** What it was made with, durations in milliseconds; stored with a run so that it can be made again. */
  readonly options: JsonObject;
  readonly judge: (run: RecordedRun, properties?: readonly PropertyResult[]) => Verdict;
}

export interface JsonObject {
  readonly [name: string]: JsonValue;
}
type JsonValue = string | number | boolean | null | readonly JsonValue[] | JsonObject;

/** Left out of the list that has it. */
type Absent = false | undefined;

/** What a check found. It fails if there is a violation, and is inconclusive if evidence is missing. */
export interface Findings {
  /** The summary if nothing is wrong or missing. */
  readonly held?: string;
  /** Why nothing in the run could have failed the check, so that it is skipped. */
  readonly skipped?: string | Absent;
  readonly violations?: readonly (Violation | string | Absent)[];
  /** What the violations mean, if the first one does not say it: `14 acknowledged writes were lost`. */
  readonly consequence?: string;
  /** Missing evidence: each says why the run cannot tell. */
  readonly gaps?: readonly (string | Absent)[];
  readonly counts?: Readonly<Record<string, number>>;
  readonly measurements?: readonly (Measurement | Absent)[];
}

/** Makes a check. `schema` has its options, because Node.js strips types without checking them. */
export function defineCheck<Options = object, Input = object>(
  name: string,
  title: string,
  judge: (run: RecordedRun, options: Options) => Findings,
  schema?: z.ZodType<Options, Input>,
) {
  const make = (
    ...[input]: object extends Input ? [options?: Input] : [options: Input]
  ): Assertion => {
    const parsed = (schema ?? noOptions).safeParse(input ?? {});
    if (!parsed.success)
      throw new DrillError(
        `The options of assertion "${name}" are wrong (${JSON.stringify(input)}): ${z.prettifyError(parsed.error)}`,
      );
    const options = parsed.data as Options & object;
    return signed({
      name,
      title,
      options: asJson(options),
      judge: (run) => conclude({ name, title }, judge(run, options)),
    });
  };
  // As scenario files call it, for messages.
  const called = name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
  Object.defineProperty(make, 'name', { value: called });
  return Object.assign(make, { check: name, title, schema: schema ?? noOptions });
}

/** Names `judge` after its check and options, so that a copy with another `judge` can be told apart. */
export function signed(assertion: Assertion): Assertion {
  const { name, options, judge } = assertion;
  Object.defineProperty(judge, 'name', { value: `${name} ${JSON.stringify(options)}` });
  return assertion;
}

const noOptions = z.strictObject({});
export const durationOption = z.union([z.number(), z.string()]).transform(durationMs);
/** A limit, alone or by name. */
export const withinOption = z.union([
  durationOption.transform((within) => ({ within })),
  z.strictObject({ within: durationOption }),
]);

export const measurement = (
  name: string,
  label: string,
  value: number,
  unit: Measurement['unit'] = 'ms',
  bound?: number,
): Measurement => ({ name, label, value, unit, ...(bound !== undefined && { bound }) });

/** Marks a figure whose true value may be higher, for people and for programs. */
export const atLeastIf = (isLowerBound: boolean, figure: Measurement): Measurement =>
  isLowerBound ? { ...figure, label: `${figure.label}, at least`, isLowerBound } : figure;

/** Of several figures with the same name the highest counts. */
export function worst(measurements: readonly Measurement[]): Measurement[] {
  const named = Map.groupBy(measurements, ({ name }) => name);
  return [...named.values()].map((same) => {
    const highest = same.reduce((one, next) => (next.value > one.value ? next : one));
    return same.length === 1 ? highest : { ...highest, mean: mean(same.map(({ value }) => value)) };
  });
}

export function conclude(
  { name, title = name }: Pick<Assertion, 'name' | 'title'>,
  { held, skipped, consequence, counts = {}, ...findings }: Findings,
): Verdict {
  const gaps = [...new Set(present(findings.gaps))];
  const violations = present(findings.violations).map((each) =>
    typeof each === 'string' ? { message: each } : each,
  );
  const measurements = present(findings.measurements).map((each) => ({
    ...each,
    // The precision of the clock.
    value: Math.round(each.value * 1000) / 1000,
  }));
  const shared = { assertion: name, title, counts: { ...counts }, measurements };
  const [first] = violations;
  if (first !== undefined) {
    const more = violations.length === 1 ? '' : ` (and ${violations.length - 1} more)`;
    const summary = consequence ?? `${first.message}${more}`;
    return { ...shared, status: 'violated', summary, violations, ...(gaps.length > 0 && { gaps }) };
  }
  if (gaps.length > 0) return { ...shared, status: 'inconclusive', summary: gaps.join('. ') };
  if (skipped) return { ...shared, status: 'not-exercised', summary: skipped };
  if (held !== undefined) return { ...shared, status: 'held', summary: held };
  return { ...shared, status: 'inconclusive', summary: 'Nothing was checked' };
}

const present = <T>(items: readonly (T | Absent)[] = []): T[] =>
  items.filter((item) => item !== false && item !== undefined) as T[];

const mostListed = 100;

/** Lists only the first violations. The others still name the flaw of etcd that explains them. */
export function shorten(verdict: Verdict): Verdict {
  if (verdict.status !== 'violated') return verdict;
  const unlisted = Map.groupBy(verdict.violations.slice(mostListed), ({ knownFlaw }) => knownFlaw);
  const violations = [
    ...verdict.violations.slice(0, mostListed),
    ...[...unlisted].map(([knownFlaw, { length }]) => {
      const message = `${amount(length, 'more violation')} not listed`;
      if (knownFlaw === undefined) return { message };
      return { message: `${message} (known etcd flaw: ${knownFlaw})`, knownFlaw };
    }),
  ];
  return { ...verdict, violations };
}

/** `put #1234 of client 7 (key "k/17", acknowledged at revision 5120 by m1)`. */
export function describeOperation(operation: Operation, position: number): string {
  const { request, client } = operation;
  return `${nameOf(request)} #${position} of client ${client} (${[...subjectOf(request), endOf(operation)].join(', ')})`;
}

/** A moment of the run, for the end of a sentence: `at 12.3 s`. */
export const atTime = (ms: number): string => `at ${formatDuration(ms)}`;

function endOf({ request, member, outcome }: Operation): string {
  switch (outcome.status) {
    case 'ok':
      return `${isWrite(request) ? 'acknowledged' : 'answered'} at revision ${outcome.result.revision} by ${member}`;
    case 'unknown':
      return `unknown outcome on ${member}`;
    case 'failed':
      return `refused by ${member}`;
    case 'never-sent':
      return `never sent to ${member}`;
  }
}

function nameOf(request: Request): string {
  if (request.kind === 'range') return request.serializable === true ? 'serializable read' : 'read';
  return request.kind;
}

function subjectOf(request: Request): string[] {
  switch (request.kind) {
    case 'put':
    case 'range':
    case 'delete':
      return [`key ${JSON.stringify(request.key)}`];
    case 'txn':
      return [...new Set(singleRequests(request).map(({ key }) => key))]
        .slice(0, 3)
        .map((key) => `key ${JSON.stringify(key)}`);
    case 'lease-grant':
    case 'lease-revoke':
    case 'lease-keepalive':
    case 'lease-timetolive':
      return request.lease === undefined ? [] : [`lease ${request.lease}`];
    case 'compact':
      return [`to revision ${request.revision}`];
  }
}
