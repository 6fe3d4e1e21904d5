import type { z } from 'zod';
import { propertyNames } from '../checker/result.ts';
import { DrillError } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import { access } from './access.ts';
import { apiServersCurrent } from './api-servers-current.ts';
import type { Assertion } from './assertion.ts';
import { converges } from './converges.ts';
import { durable } from './durable.ts';
import { historyAssertion } from './history-checks.ts';
import { inPlace } from './in-place.ts';
import { informersCurrent } from './informers-current.ts';
import { objectsKept } from './objects-kept.ts';
import { probeAvailable } from './probe-available.ts';
import { probeCurrent } from './probe-current.ts';
import { probeDurable } from './probe-durable.ts';
import { probeExclusive } from './probe-exclusive.ts';
import { probesBack } from './probes-back.ts';
import { rehearsalAssertions } from './rehearsal-checks.ts';
import * as scenarioChecks from './scenario-checks.ts';
import { servicesRunning } from './services-running.ts';
import { gapWithin } from './write-gap-within.ts';

/** What every run is judged by, whatever its drill asserts: etcd's promises to any client. */
export const generalAssertions: readonly (() => Assertion)[] = [
  inPlace,
  durable,
  converges,
  access,
  ...propertyNames.map((name) => () => historyAssertion(name)),
];

/** What a run with an API server for each member (`--kubernetes`) is judged by, too. */
export const kubernetesAssertions: readonly (() => Assertion)[] = [
  objectsKept,
  apiServersCurrent,
  informersCurrent,
];

/** What the expectations of an application are judged by. */
export const probeChecks: readonly Check[] = [
  probeAvailable,
  probesBack,
  probeExclusive,
  probeDurable,
  probeCurrent,
  servicesRunning,
];

/** The checks that drills choose from. */
export const chosen: readonly Check[] = [...Object.values(scenarioChecks), gapWithin];

/** The assertions a saved run was judged by, made again; an unknown one or a wrong option is an error. */
export const assertionsFrom = (
  stored: readonly Pick<Assertion, 'name' | 'options'>[],
): Assertion[] =>
  stored.map(({ name, options }) => {
    const make = makers.get(name);
    if (make !== undefined) return make(options as never);
    throw new DrillError(
      `There is no assertion \`${name}\`${didYouMean(suggest(name, assertionNames))} The manual lists them in docs/reference/checks.md.`,
    );
  });

/** A check of a scenario may have the name of a built-in one by chance, or be a copy of one with another `judge`. */
export function isBuiltIn({ name, title, options, judge }: Assertion): boolean {
  try {
    const made = makers.get(name)?.(options as never);
    return made !== undefined && made.title === title && made.judge.name === judge.name;
  } catch {
    return false;
  }
}

/** Each validates the options that it gets. */
type Maker = (options: never) => Assertion;

type Check = Maker & { readonly check: string; readonly title: string; readonly schema: z.ZodType };

const makers = new Map<string, Maker>([
  ...[...generalAssertions, ...rehearsalAssertions, ...kubernetesAssertions].map(
    (make) => [make().name, make] as const,
  ),
  ...[...chosen, ...probeChecks].map((make) => [make.check, make] as const),
]);

/** Every assertion's name, as on the command line. */
export const assertionNames: readonly string[] = [...makers.keys()];
