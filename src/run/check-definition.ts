import { z } from 'zod';
import type { Assertion } from '../assertions/assertion.ts';
import { DrillError } from '../lib/errors.ts';
import type { ParameterTable } from '../lib/parameters.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import type { Definition, Scenario } from './scenario.ts';

const settings = z.record(z.string(), z.string());
/** Checked once the parameters are known. */
const later = z.unknown().optional();
const isFault = (value: unknown): boolean => typeof value === 'function' && 'kind' in value;

const fields = {
  summary: z.string(),
  teaches: z.string().optional(),
  parameters: z
    .record(
      z.string(),
      z.looseObject(
        { kind: z.string(), help: z.string() },
        { error: "make it with a function such as `duration('10s', 'what it is')`" },
      ),
    )
    .optional(),
  short: settings.optional(),
  compared: settings.optional(),
  control: z
    .strictObject({
      set: settings,
      violates: z.array(z.string()),
      alongside: z.array(z.string()).optional(),
      because: z.string(),
    })
    .optional(),
  matrix: z.strictObject({ members: z.array(z.int().min(1).max(9)).min(1).optional() }).optional(),
  external: z.preprocess(
    (value) => (typeof value === 'function' && !isFault(value) ? [] : value),
    z.array(z.custom(isFault, 'expected a fault')).optional(),
  ),
  harmless: z.literal(true).optional(),
  elects: z.literal(true).optional(),
  keepsData: z.literal(true).optional(),
  withoutPowerCuts: z.string().optional(),
  withoutKubernetes: z.string().optional(),
  application: later,
  breaksClients: z.literal(true).optional(),
  cluster: later,
  images: later,
  load: later,
  assertions: later,
} satisfies Record<keyof Definition<ParameterTable>, z.ZodType>;

/** Throws if a scenario has a misspelt field or a wrong value: Node.js strips types without checking them. */
export function checkDefinition({ definition, timeline }: Scenario): void {
  const parsed = z.strictObject(fields).safeParse(definition);
  const fieldsAt = (path: readonly PropertyKey[]): string[] =>
    path.length === 0 ? Object.keys(fields) : [];
  if (!parsed.success) {
    // A misspelt field is also a missing one; its name says more.
    const issues = parsed.error.issues.toSorted(
      (a, b) => Number(b.code === 'unrecognized_keys') - Number(a.code === 'unrecognized_keys'),
    );
    const problems = issues.map((issue) => describeIssue(issue, 'scenario', fieldsAt, definition));
    throw new DrillError(`${problems.join('; ')}.`, undefined, parsed.error);
  }
  if (typeof timeline !== 'function')
    throw new DrillError('scenario needs a function as its second argument: what happens in it.');
}

/** Throws if `assertions` contains anything but checks, such as a function that was not called. */
export function checkAssertions(assertions: readonly Assertion[]): readonly Assertion[] {
  if (!Array.isArray(assertions))
    throw new DrillError('assertions must be an array, such as `[durable()]`.');
  for (const each of assertions as unknown[]) {
    if (typeof each === 'function') {
      const { name } = each;
      const problem = `assertions contains the function \`${name}\`: call it, \`${name}()\`.`;
      throw new DrillError(problem, undefined, each);
    }
    if (Array.isArray(each))
      throw new DrillError('assertions contains another array: put `...` in front of it.');
    if (typeof (each as Partial<Assertion> | null)?.judge !== 'function')
      throw new DrillError(`assertions contains ${JSON.stringify(each)}, which is not a check.`);
  }
  return assertions;
}
