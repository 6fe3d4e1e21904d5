import { Cron } from 'croner';
import { numberOf } from '../alerts/prometheus.ts';
import { comparisonOf } from '../alerts/promql.ts';
import { readAge } from '../backup/take/read-retention.ts';
import { requirePossible } from '../cluster/external/guard-faults.ts';
import { parseEtcdRequest } from '../docker/images/etcd-request.ts';
import { requireBinaries } from '../docker/images/from-directory.ts';
import { faultNamed } from '../faults/registry.ts';
import { advice } from '../lib/advice.ts';
import { type Duration, durationMs, formatDuration } from '../lib/duration.ts';
import { readParameters } from '../lib/parameters.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import { exerciseOf } from '../training/exercises.ts';
import { comparison, satisfies } from './comparison.ts';
import { asksPrometheus, type Condition, type Plan, type Stage } from './plan.ts';
import { wasBlind } from './prometheus/was-blind.ts';
import type { Fields } from '../lib/read-yaml.ts';
import type { PlanFile } from './read-plan.ts';
import {
  type Mistake,
  problemWith,
  resolveDrill,
  uselessFields,
  uselessInCondition,
} from './resolve-drill.ts';
import { isOwnDrill } from './try-strike.ts';

/** What is wrong with a plan, as far as it can be known without its cluster. */
export async function findMistakes(plan: Plan): Promise<Mistake[]> {
  const { cluster, schedule, hypothesis, stopConditions, stages } = plan;
  const inStages = await Promise.all(
    stages.map(async (stage, index) =>
      within(['stages', index], [...(await mistakesIn(stage)), ...forbiddenAlert(stage, plan)]),
    ),
  );
  const inConditions = Object.entries({ hypothesis, stopConditions }).flatMap(([name, all]) =>
    all.flatMap((condition, index) =>
      within(
        [name, index],
        [
          ...uselessInCondition(condition),
          ...alwaysMet(condition),
          ...tooShort('maxGap', condition.maxGap, leastGapMs),
        ],
      ),
    ),
  );
  const zone = schedule && zoneProblem(schedule.timeZone);
  const etcd = typeof cluster === 'string' ? undefined : cluster.etcd;
  const version =
    etcd &&
    problemWith(() => {
      const request = parseEtcdRequest(etcd);
      if (request.kind === 'dir') requireBinaries(request.path);
    });
  return [
    ...(version === undefined ? [] : [{ at: ['cluster', 'etcd'], problem: version }]),
    ...(zone === undefined ? [] : [{ at: ['schedule', 'timeZone'], problem: zone }]),
    ...(schedule && new Cron(schedule.cron, { paused: true }).nextRun() === null
      ? [{ at: ['schedule', 'cron'], problem: `No date matches \`${schedule.cron}\`. Correct it.` }]
      : []),
    ...literalFolder('backup', plan.backup),
    ...inConditions,
    ...inStages.flat(),
  ];
}

/** A day cannot pass if the same alert must fire, and must not. */
const forbiddenAlert = ({ expectAlert }: Stage, { hypothesis, stopConditions }: Plan): Mistake[] =>
  expectAlert &&
  [...hypothesis, ...stopConditions].some(
    ({ prometheus = '', alert }) =>
      withoutSlash(prometheus) === withoutSlash(expectAlert.prometheus) &&
      alert === expectAlert.name,
  )
    ? [
        {
          at: ['expectAlert', 'name'],
          problem: `The stage expects ${expectAlert.name}, but a condition forbids this alert. Remove one of them.`,
        },
      ]
    : [];

/** Metrics that are 0 or 1. */
const isSwitch =
  /^(?:(?:min|max)(?: by ?\([^)]*\))?\s*\(\s*)?(?:up|etcd_server_(?:has|is)_leader)(?:\{[^}]*\})?[\s)]*$/;

/** In PromQL, a comparison without `bool` drops the values that fail it. */
function alwaysMet({ query, is = '' }: Condition): Mistake[] {
  const own = query === undefined ? undefined : comparisonOf(query);
  if (own === undefined) return [];
  const filter = `${own.operator} ${own.limit}`;
  const [limit, bound] = [own.limit, numberOf(comparison.exec(is)?.[2] ?? '')];
  // These stand for all numbers.
  const values = isSwitch.test(own.value)
    ? [0, 1]
    : [-Infinity, limit, (limit + bound) / 2, bound, Infinity];
  if (values.some((value) => satisfies(value, filter) && !satisfies(value, is))) return [];
  const problem = `The query contains \`${filter}\`, so Prometheus drops every value that would break it. Leave that to \`is\`.`;
  return [{ at: ['query'], problem }];
}

const literalFolder = (field: string, path: string | false | undefined): Mistake[] =>
  path && /\/(?:[^/]{2,}:|~)(?:\/|$)|\$[{A-Z]/.test(path)
    ? [
        {
          at: [field],
          problem: `\`${field}\` names a local folder: a plan expands no URL, host, \`~\` or variable here. Write a plain path.`,
        },
      ]
    : [];

const durationAsText = ({ pause = '', for: length }: Stage): Mistake[] =>
  length === undefined &&
  /^(?!10 ?m[a-z]*$)(?:[\d.]+ ?(?:[smh]|(?:sec|second|min|minute|hour)s?) ?)+$/.test(pause)
    ? [
        {
          at: ['pause'],
          problem:
            '`pause` is a text for people, so this stage waits 10 min. Set its length with `for`.',
        },
      ]
    : [];

const withoutSlash = (url: string): string => url.replace(/\/$/, '');

/** The writes that measure a gap are 200 ms apart. */
const leastGapMs = 500;
const leastStageMs = 1000;

/** Whoever writes `30` means seconds, but gets milliseconds. */
const tooShort = (field: string, value: Duration | undefined, leastMs: number): Mistake[] =>
  value === undefined || durationMs(value) >= leastMs
    ? []
    : [
        {
          at: [field],
          problem: `\`${field}\` is ${formatDuration(durationMs(value))}, and at least ${formatDuration(leastMs)} make sense. Write \`30s\` for 30 seconds.`,
        },
      ];

/** The mistakes with their places, for a plan that runs all the same. */
export async function noticesOf({ plan, placeOf }: PlanFile): Promise<string[]> {
  const { cluster, hypothesis, stopConditions } = plan;
  // A cluster that the day starts has no series yet.
  const lists = typeof cluster === 'string' ? Object.entries({ hypothesis, stopConditions }) : [];
  const blind = lists.flatMap(([name, all]) =>
    all.map(async (condition, index): Promise<Mistake[]> => {
      if (!asksPrometheus(condition)) return [];
      const blindness = await wasBlind(condition, { fromMs: 0, toMs: 0 });
      // The day itself reports everything else, and does not start.
      if (blindness?.code !== 'no-series') return [];
      return [{ at: [name, index], problem: `${blindness.text}.` }];
    }),
  );
  const mistakes = await Promise.all([findMistakes(plan), ...blind]);
  return mistakes.flat().map(({ at, problem }) => `${placeOf(at)}: ${problem}`);
}

const within = (around: Fields, mistakes: readonly Mistake[]): Mistake[] =>
  mistakes.map(({ at, problem }) => ({ at: [...around, ...at], problem }));

async function mistakesIn(stage: Stage): Promise<Mistake[]> {
  const { drill, fault, exercise, rehearse, etcd, keep, set = {} } = stage;
  const found = [
    ...uselessFields(stage),
    ...literalFolder('backup', stage.backup),
    ...durationAsText(stage),
    ...tooShort('for', stage.for, leastStageMs),
    ...(durationMs(stage.settle ?? 0) === 0 ? [] : tooShort('settle', stage.settle, leastStageMs)),
    ...within(['expectAlert'], tooShort('within', stage.expectAlert?.within, leastStageMs)),
  ];
  const check = (at: Fields, act: () => unknown): void => {
    const problem = problemWith(act);
    if (problem !== undefined) found.push({ at, problem });
  };
  if (etcd !== undefined && rehearse === undefined)
    found.push({ at: ['etcd'], problem: '`etcd` has no effect without `rehearse`. Remove it.' });
  else if (etcd !== undefined) check(['etcd'], () => parseEtcdRequest(etcd));
  if (keep !== undefined) check(['keep'], () => readAge('keep:', keep));
  if (exercise !== undefined) check(['exercise'], () => exerciseOf(exercise));
  if (fault !== undefined) {
    check(['fault'], () => requirePossible(faultNamed(fault), []));
    if (found.every(({ at }) => at[0] !== 'fault'))
      for (const [name, value] of Object.entries(set))
        check(['set', name], () =>
          readParameters(fault, faultNamed(fault).parameters, [`${name}=${value}`]),
        );
  }
  return drill === undefined ? found : [...found, ...(await mistakesInDrill(drill, stage))];
}

async function mistakesInDrill(drill: string, stage: Stage): Promise<Mistake[]> {
  const { set = {} } = stage;
  const found: Mistake[] = [];
  const { values, external, mistakes, forEtcd = [] } = await resolveDrill(stage);
  if (values !== undefined && external === undefined)
    found.push({
      at: ['drill'],
      problem: `${drill} needs a cluster of its own. \`drill attach\` lists the drills for running clusters.`,
    });
  // The steps of a user's drill may use the parameter too, so the day only tells people.
  for (const setting of isOwnDrill(stage) ? [] : forEtcd)
    found.push({
      at: ['set', setting.replace(/=.*$/s, '')],
      problem: `\`${setting}\` has no effect: a stage does not change the settings of etcd. Remove it, or use ${advice`run ${drill}`}.`,
    });
  for (const [name, value] of Object.entries(external && !isOwnDrill(stage) ? set : {}))
    if (value === 'never' || value === 'one-member-down')
      found.push({
        at: ['set', name],
        problem: `With \`${name}: ${value}\`, ${drill} keeps its fault and must fail. Remove it.`,
      });
  return [...found, ...mistakes];
}

/** Why a time zone cannot be used. */
export function zoneProblem(timeZone: string): string | undefined {
  try {
    new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions();
    return undefined;
  } catch {
    const zones = ['UTC', ...Intl.supportedValuesOf('timeZone')];
    const sameCity = zones.find((zone) => zone.endsWith(`/${timeZone.split('/').at(-1)}`));
    return `There is no time zone \`${timeZone}\`${didYouMean(sameCity ?? suggest(timeZone, zones))} Use a name from \`timedatectl list-timezones\`.`;
  }
}
