import { dirname, matchesGlob, resolve } from 'node:path';
import { type Document, isMap, isScalar, LineCounter, parseDocument } from 'yaml';
import { fromHome } from '../docker/home-folder.ts';
import { DrillError, explained } from '../lib/errors.ts';
import { fromHere } from '../lib/from-here.ts';
import { readText } from '../lib/read-text.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import { builtInNames } from '../run/load-scenarios.ts';
import { condition, type Plan, planSchema, stage } from './plan.ts';

/** The place of a value in a plan: `['stages', 0, 'target']`. */
export type Fields = readonly PropertyKey[];

export interface PlanFile {
  readonly plan: Plan;
  /** `path:line:column` of a field, or of the nearest one around it. */
  placeOf(fields: Fields): string;
}

/** Reads a plan; paths in it are relative to its file. Mistakes are reported with line and column. */
export function readPlan(path: string): PlanFile {
  const source = explained(
    () => readText(path),
    (reason) => `Cannot read ${path}: ${reason}. There are examples in \`gamedays/\`.`,
  );
  const lineCounter = new LineCounter();
  const parsedYaml = parseDocument(source, { lineCounter, prettyErrors: false, merge: true });
  const at = (offset: number): string => {
    const { line, col } = lineCounter.linePos(offset);
    return `${path}:${line}:${col}`;
  };
  const [syntax] = parsedYaml.errors;
  if (syntax) throw new DrillError(`${at(syntax.pos[0])}: ${syntax.message}.`);
  const input: unknown = explained(
    () => parsedYaml.toJS(),
    (reason) => `${path} is not a plan: ${reason}.`,
  );
  const parsed = planSchema.safeParse(input);
  const placeOf = (fields: Fields): string => at(offsetOf(parsedYaml, fields));
  if (parsed.success) return { plan: withPaths(parsed.data, dirname(path)), placeOf };
  const { issues } = parsed.error;
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  if (!issue) throw parsed.error;
  const place =
    issue.code === 'unrecognized_keys'
      ? at(offsetOf(parsedYaml, [...issue.path, issue.keys[0] ?? ''], true))
      : placeOf(issue.path);
  throw new DrillError(`${place}: ${describeIssue(issue, 'plan', fieldsAt, input)}.`);
}

function withPaths(plan: Plan, folder: string): Plan {
  const here = (name: string): string => resolve(folder, name);
  const withEtcd = <T extends { etcd?: string | undefined }>(entry: T): T =>
    entry.etcd?.startsWith('dir:')
      ? { ...entry, etcd: `dir:${here(fromHome(entry.etcd.slice('dir:'.length)))}` }
      : entry;
  const { cluster, backup, stages } = plan;
  return {
    ...plan,
    cluster: typeof cluster === 'string' ? here(cluster) : withEtcd(cluster),
    backup: backup && here(backup),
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

/** Where a field begins, or else what contains it; `isKey` finds its name instead of its value. */
function offsetOf(document: Document, fields: Fields, isKey = false): number {
  if (fields.length === 0) return 0;
  const around = fields.slice(0, -1);
  const map = isKey ? document.getIn(around, true) : undefined;
  const node = isMap(map)
    ? map.items.find(({ key }) => isScalar(key) && key.value === fields.at(-1))?.key
    : document.getIn(fields, true);
  const range = (node as { range?: [number, number, number] } | undefined)?.range;
  return range?.[0] ?? offsetOf(document, around);
}

function fieldsAt([first]: Fields): string[] {
  const shapes: Record<string, object> = {
    stages: stage.shape,
    hypothesis: condition.shape,
    stopConditions: condition.shape,
  };
  return Object.keys(shapes[String(first)] ?? planSchema.shape);
}
