import { dirname, matchesGlob, resolve } from 'node:path';
import { readApplication } from '../application/read-application.ts';
import { fromHome } from '../docker/home-folder.ts';
import { DrillError } from '../lib/errors.ts';
import { fromHere } from '../lib/from-here.ts';
import { listed } from '../lib/listed.ts';
import { type Fields, readYaml } from '../lib/read-yaml.ts';
import { builtInNames } from '../run/load-scenarios.ts';
import { condition, type Plan, planSchema, stage } from './plan.ts';

export interface PlanFile {
  readonly plan: Plan;
  /** `path:line:column` of a field, or of the nearest one around it. */
  placeOf(fields: Fields): string;
}

/** Reads a plan; paths in it are relative to its file. Mistakes are reported with line and column. */
export function readPlan(path: string): PlanFile {
  const hint = 'There are examples in `gamedays/`.';
  const { content, placeOf } = readYaml(path, { schema: planSchema, root: 'plan', fieldsAt, hint });
  const file = { plan: withPaths(content, dirname(path)), placeOf };
  requireProbes(file);
  return file;
}

function requireProbes({ plan: { application, hypothesis, stopConditions }, placeOf }: PlanFile) {
  const { compose, probes = [] } = application === undefined ? {} : readApplication(application);
  if (compose !== undefined)
    throw new DrillError(
      `${placeOf(['application'])}: a game day probes an application that runs already. Name a file without \`compose\`.`,
    );
  const names = probes.map(({ name }) => name);
  const remedy = application ? `Name one of ${listed(names)}` : 'Name its file in `application`';
  for (const [list, conditions] of Object.entries({ hypothesis, stopConditions }))
    for (const [index, { probe }] of conditions.entries())
      if (probe !== undefined && !names.includes(probe))
        throw new DrillError(
          `${placeOf([list, index, 'probe'])}: there is no probe \`${probe}\`. ${remedy}.`,
        );
}

function withPaths(plan: Plan, folder: string): Plan {
  const here = (name: string): string => resolve(folder, name);
  const withEtcd = <T extends { etcd?: string | undefined }>(entry: T): T =>
    entry.etcd?.startsWith('dir:')
      ? { ...entry, etcd: `dir:${here(fromHome(entry.etcd.slice('dir:'.length)))}` }
      : entry;
  const { cluster, backup, application, stages } = plan;
  return {
    ...plan,
    cluster: typeof cluster === 'string' ? here(cluster) : withEtcd(cluster),
    backup: backup && here(backup),
    ...(application !== undefined && { application: here(application) }),
    stages: stages.map((each) => ({
      ...withEtcd(each),
      ...(each.drill !== undefined && isPath(each.drill) && { drill: fromHere(here(each.drill)) }),
      ...(each.backup !== undefined && { backup: here(each.backup) }),
      ...(each.rehearse !== undefined && { rehearse: here(each.rehearse) }),
    })),
  };
}

/** The names of built-in drills may have a folder, too. */
const isPath = (drill: string): boolean =>
  /\/|\.m?[jt]s$/.test(drill) && !builtInNames().some((name) => matchesGlob(name, drill));

function fieldsAt([first]: Fields): string[] {
  const shapes: Record<string, object> = {
    stages: stage.shape,
    hypothesis: condition.shape,
    stopConditions: condition.shape,
  };
  return Object.keys(shapes[String(first)] ?? planSchema.shape);
}
