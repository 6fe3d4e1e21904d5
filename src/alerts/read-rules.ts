import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { durationMs } from '../lib/duration.ts';
import { DrillError, explained, messageOf } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import { readText } from '../lib/read-text.ts';
import { syntaxError } from './promql.ts';
import { expanded } from './recording-rule.ts';
import { unmatchedLabels } from './setups.ts';
import { whyUnfit } from './unfit.ts';

/** An alert rule as its file has it. */
export interface FileRule {
  readonly name: string;
  /** Its group, and its place among the alerts there. */
  readonly group: string;
  readonly index: number;
  /** With the definitions of recording rules in place of their names. */
  readonly expr: string;
  readonly forMs: number;
  /** The `interval` of its group, plus that of each group whose recording rules it reads. Without one, drill evaluates often. */
  readonly everyMs: number;
  readonly readsRecorded?: true;
  /** How long it fires after its condition ended. */
  readonly keepsMs?: number;
  /** Whether its group, or that of a recording rule behind it, has a `query_offset`. */
  readonly isDelayed?: boolean;
  /** The `limit` of its group: with more alerts, Prometheus drops all of them. 0 for none. */
  readonly limit?: number;
  readonly severity?: string;
  /** As JSON. */
  readonly annotations: string;
  /** As JSON. They tell alerts apart, so one with `$value` starts `for` anew all the time. */
  readonly labels?: string;
  /** Why drill cannot test it with the other rules of its file. */
  readonly unfit?: string | undefined;
}

/** What it takes to judge a rule. */
export type Rule = Pick<FileRule, 'name' | 'expr' | 'forMs'> & Partial<FileRule>;

export interface RuleFile {
  readonly path: string;
  /** The groups, unchanged, as a rule file of Prometheus. */
  readonly groups: readonly object[];
  /** The alerts to test. */
  readonly alerts: readonly FileRule[];
  /** The file, if Prometheus gets it as it is, and not from another tool. */
  readonly original?: Buffer;
}

/** Prometheus takes numbers as text, but refuses lists and maps, such as `{{ $value }}` without quotes. */
const scalar = z
  .union([z.string(), z.number(), z.boolean()], {
    error: ({ input }) =>
      input === undefined ? 'it is missing' : 'expected text: put it in quotes',
  })
  .transform(String);
const labels = z.record(z.string(), scalar);
const rule = z.looseObject({
  alert: z.string().optional(),
  record: z.string().optional(),
  expr: scalar,
  for: scalar.default('0s'),
  keep_firing_for: scalar.optional(),
  labels: labels.default({}),
});
// Prometheus 2 refuses labels of a group, even empty ones.
const groups = z.array(
  z.looseObject({
    name: scalar,
    interval: scalar.optional(),
    query_offset: scalar.optional(),
    limit: z.unknown().optional(),
    labels: labels.optional(),
    rules: z.array(rule).default([]),
  }),
);
/** What a document of YAML may have. */
interface Content {
  readonly kind?: unknown;
  readonly items?: unknown;
  readonly spec?: object | undefined;
  readonly groups?: unknown;
}

/** Charts and playbooks have statements on lines of their own. Texts of alerts have `{{ $value }}`, too. */
const isTemplate = (source: string): boolean =>
  /^\s*(\{\{-?\s*(if|with|range|end|define)\b|\{%)/m.test(source);

/** Generated rule files use one anchor in hundreds of rules. */
const maxAliasCount = 10_000;

/** Reads a file with alert rules; mistakes name the rule. `only` chooses alerts by name. */
export function readRules(path: string, only: readonly string[] = []): RuleFile {
  const source = explained(
    () => readText(path),
    (reason) => `Cannot read ${path}: ${reason}.`,
  );
  const documents = readDocuments(source, path);
  const all = withOwnNames(documents.map((each) => groupsIn(each, path)));
  const prompt = all.filter(({ query_offset: offset = '' }) => !/[1-9]/.test(offset));
  const [recorded, recordedPromptly] = [recordedIn(all), recordedIn(prompt)];
  const slow = all.flatMap(({ name, interval }) =>
    interval === undefined
      ? []
      : {
          name,
          everyMs: waitOf(interval, `${path}: ${name}: \`interval\``),
          recordedElsewhere: recordedIn(all.filter((other) => other.name !== name)),
        },
  );
  const everyAlert = all.flatMap(({ name: group, labels: ofGroup, limit, rules }) =>
    rules
      .filter(({ alert }) => alert !== undefined)
      .map((one, index): FileRule => {
        const { alert = '', expr, for: wait, keep_firing_for: keep } = one;
        const { severity = ofGroup?.['severity'] } = one.labels;
        const problem = syntaxError(expr);
        if (problem !== undefined) throw new DrillError(`${path}: ${alert}: ${problem}`);
        const forMs = waitOf(wait, `${path}: ${alert}: \`for\``);
        const keepsMs = keep && waitOf(keep, `${path}: ${alert}: \`keep_firing_for\``);
        const whole = expanded(expr, recorded);
        return {
          name: alert,
          group,
          index,
          expr: whole,
          isDelayed:
            prompt.length < all.length &&
            (prompt.every(({ name }) => name !== group) ||
              expanded(expr, recordedPromptly) !== whole),
          forMs,
          everyMs: slow
            .filter(
              ({ name, recordedElsewhere }) =>
                name === group || (whole !== expr && expanded(expr, recordedElsewhere) !== whole),
            )
            .reduce((sum, { everyMs }) => sum + everyMs, 0),
          ...(whole !== expr && { readsRecorded: true }),
          ...(keepsMs && { keepsMs }),
          // Prometheus reads `1_000` as a number, and refuses the file if it is none.
          limit: Math.max(0, Number(String(limit).replaceAll('_', '')) || 0),
          ...(severity !== undefined && { severity }),
          annotations: JSON.stringify(one['annotations'] ?? {}),
          labels: JSON.stringify({ ...ofGroup, ...one.labels }),
        };
      }),
  );
  if (everyAlert.length === 0) throw new DrillError(`${path} has no alerts, only other rules.`);
  const alerts = chosen(everyAlert, only);
  const inFile = unmatchedLabels(alerts.map(({ expr }) => expr));
  return {
    path,
    groups: all,
    ...(documents.flatMap(Object.keys).join() === 'groups' && { original: Buffer.from(source) }),
    alerts: alerts.map((alert) => ({
      ...alert,
      unfit: alert.isDelayed ? delayed : whyUnfit(alert.expr, inFile),
    })),
  };
}

function chosen(all: readonly FileRule[], names: readonly string[]): readonly FileRule[] {
  const known = all.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new DrillError(
      `There is no alert \`${unknown}\`${didYouMean(suggest(unknown, known))} Use a name that follows \`alert:\` in the rules.`,
    );
  return names.length === 0 ? all : all.filter(({ name }) => names.includes(name));
}

const delayed =
  'with `query_offset` it looks back to before the start of the cluster; test a copy of the file without it';

const recordedIn = (some: Groups) =>
  some.flatMap(({ labels: ofGroup, rules }) =>
    rules.flatMap(({ record, expr, labels: own }) =>
      record === undefined ? [] : { record, expr, labels: { ...ofGroup, ...own } },
    ),
  );

/** The documents with rules: a rule file, or each `PrometheusRule` among the objects of Kubernetes. */
function readDocuments(source: string, path: string): Content[] {
  const documents = parseAllDocuments(source, { merge: true, logLevel: 'error' });
  const contents = documents.flatMap((document): Content[] => {
    const kind = document.get('kind');
    if (documents.length > 1 && isOtherKind(kind) && !isList(kind)) return [];
    const [syntax] = document.errors;
    if (syntax) {
      const [said = ''] = syntax.message.split(/:?\n/, 1);
      throw new DrillError(
        `${path}: ${said}. ${isTemplate(source) ? 'It is a template: render it first, for example with `helm template` or Ansible' : 'Correct the YAML'}.`,
      );
    }
    const content = explained(
      () => document.toJS({ maxAliasCount }) as Content | null,
      (reason) => `${path} repeats its anchors too often, or lacks one: ${reason}.`,
    );
    if (content === null) return [];
    return isList(kind) && Array.isArray(content.items)
      ? (content.items as (Content | null)[]).flatMap((item) =>
          item && !isOtherKind(item.kind) ? item : [],
        )
      : [content];
  });
  if (contents.length === 0) throw noRules(path);
  // `mimirtool` reads every document with a `namespace`.
  if (contents.slice(1).some((each) => each.groups !== undefined && !('namespace' in each)))
    throw new DrillError(
      `${path} has several YAML documents, and Prometheus reads only the first. Put all groups into one.`,
    );
  return contents;
}

/** VictoriaMetrics and Google have kinds of their own, with the same `spec`. */
const isOtherKind = (kind: unknown): boolean =>
  typeof kind === 'string' && !/^(?:(?:Prometheus|VM)Rule|(?:Cluster|Global)?Rules)$/.test(kind);

const isList = (kind: unknown): boolean => typeof kind === 'string' && kind.endsWith('List');

const noRules = (path: string): DrillError =>
  new DrillError(
    `${path} has no alert rules as Prometheus reads them: expected \`groups\`, each with a \`name\` and \`rules\`.`,
  );

type Groups = z.infer<typeof groups>;

function groupsIn(content: Content, path: string): Groups {
  const holder: Content = content.groups === undefined ? (content.spec ?? content) : content;
  if (holder.groups === undefined) throw noRules(path);
  const unknown = Object.keys(content).find((key) => key !== 'groups' && key !== 'namespace');
  if (holder === content && unknown !== undefined)
    throw new DrillError(
      `${path}: Prometheus refuses the key \`${unknown}\` beside \`groups\`. Indent or remove it.`,
    );
  const parsed = groups.safeParse(withoutEmpty(holder.groups ?? []));
  if (parsed.success) return parsed.data.map(withoutThanos);
  const [issue] = parsed.error.issues;
  throw new DrillError(
    `${path}: Prometheus refuses ${['groups', ...(issue?.path ?? [])].join('.')}: ${issue?.message}.`,
    undefined,
    parsed.error,
  );
}

/** The operator passes this field only to Thanos: Prometheus refuses it. */
function withoutThanos(group: Groups[number]): Groups[number] {
  const { partial_response_strategy: _, ...others } = group;
  return others;
}

/** For Prometheus, a key without a value is not there. */
const withoutEmpty = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (_, each: unknown) => each ?? undefined);

/** Documents become separate files, whose groups may share a name. drill loads them as one. */
const withOwnNames = (documents: readonly Groups[]): Groups =>
  documents.flatMap((own, index) =>
    own.map((group) => {
      const { length } = documents
        .slice(0, index)
        .filter((earlier) => earlier.some(({ name }) => name === group.name));
      return length === 0 ? group : { ...group, name: `${group.name} (${length + 1})` };
    }),
  );

function waitOf(text: string, place: string): number {
  try {
    return promDurationMs(text);
  } catch (error) {
    throw new DrillError(`${place}: ${messageOf(error)}`, undefined, error);
  }
}

const dayMs = 86_400_000;
const longUnits: Readonly<Record<string, number>> = { d: dayMs, w: 7 * dayMs, y: 365 * dayMs };

/** Durations of Prometheus also have days, weeks and years: `1d12h`. */
export function promDurationMs(text: string): number {
  const [, long = '', rest = ''] = /^((?:\d+[ywd])*)(.*)$/.exec(text) ?? [];
  const parts = [...long.matchAll(/(\d+)([ywd])/g)];
  const longMs = parts.reduce(
    (sum, [, n, unit = '']) => sum + Number(n) * (longUnits[unit] ?? 0),
    0,
  );
  const hasRest = rest !== '0' && (rest !== '' || long === '');
  return longMs + (hasRest ? durationMs(rest) : 0);
}

/** A duration in an expression, which may also be a number of seconds. NaN if it is neither. */
export const promSeconds = (text: string): number =>
  /^(?:\d+(?:ms|[smhdwy]))+$/.test(text) ? promDurationMs(text) / 1000 : Number(text);
