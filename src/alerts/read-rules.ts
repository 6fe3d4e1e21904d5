import { parseDocument } from 'yaml';
import { z } from 'zod';
import { durationMs } from '../lib/duration.ts';
import { DrillError, explained, messageOf } from '../lib/errors.ts';
import { readText } from '../lib/read-text.ts';
import { expanded, syntaxError } from './promql.ts';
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
  /** Between two evaluations, if its group says so; else 0, because drill evaluates often. */
  readonly everyMs: number;
  /** How long it fires after its condition ended. */
  readonly keepsMs?: number;
  readonly severity?: string;
  /** As JSON. */
  readonly annotations: string;
  /** Why drill cannot test it with the other rules of its file. */
  readonly unfit?: string | undefined;
}

export interface RuleFile {
  readonly path: string;
  /** The groups, unchanged, as a rule file of Prometheus. */
  readonly groups: readonly object[];
  readonly alerts: readonly FileRule[];
}

const labels = z.record(z.string(), z.coerce.string());
const rule = z.looseObject({
  alert: z.string().optional(),
  record: z.string().optional(),
  expr: z.coerce.string(),
  for: z.coerce.string().default('0s'),
  keep_firing_for: z.coerce.string().optional(),
  labels: labels.default({}),
});
// Prometheus 2 refuses labels of a group, even empty ones.
const groups = z.array(
  z.looseObject({
    name: z.coerce.string(),
    interval: z.coerce.string().optional(),
    labels: labels.optional(),
    rules: z.array(rule).default([]),
  }),
);
/** A rule file, or a `PrometheusRule` of Kubernetes. */
const file = z.union([
  z.object({ groups }),
  z.object({ spec: z.object({ groups }) }).transform(({ spec }) => spec),
]);

/** Charts and playbooks have statements on lines of their own. Texts of alerts have `{{ $value }}`, too. */
const isTemplate = (source: string): boolean =>
  /^\s*(\{\{-?\s*(if|with|range|end|define)\b|\{%)/m.test(source);

/** Generated rule files use one anchor in hundreds of rules. */
const maxAliasCount = 10_000;

const emptyLastDocument = /\n---(?:\s|#.*\n)*$/;

/** Reads a file with alert rules; mistakes name the rule. */
export function readRules(path: string): RuleFile {
  const source = explained(
    () => readText(path),
    (reason) => `Cannot read ${path}: ${reason}.`,
  );
  const document = parseDocument(source.replace(emptyLastDocument, ''), { merge: true });
  const [syntax] = document.errors;
  if (syntax) {
    const [said = ''] = syntax.message.split(/:?\n/, 1);
    throw new DrillError(
      `${path}: ${said}. ${isTemplate(source) ? 'It is a template: render it first, for example with `helm template` or Ansible' : 'Correct the YAML'}.`,
    );
  }
  // For Prometheus, a key without a value is not there.
  const input: unknown = explained(
    () => document.toJS({ maxAliasCount, reviver: (_, value) => value ?? undefined }),
    (reason) => `${path} repeats its anchors too often, or lacks one: ${reason}.`,
  );
  const parsed = file.safeParse(input);
  if (!parsed.success)
    throw new DrillError(
      `${path} has no alert rules as Prometheus reads them: expected \`groups\`, each with a \`name\` and \`rules\`.`,
      undefined,
      parsed.error,
    );
  const keys = Object.keys(document.toJS({ maxAliasCount }) as object);
  // `mimirtool` reads the same format with a `namespace`.
  const unknown = keys.find((key) => key !== 'groups' && key !== 'namespace');
  if (keys.includes('groups') && unknown !== undefined)
    throw new DrillError(
      `${path}: Prometheus refuses the key \`${unknown}\` beside \`groups\`. Indent or remove it.`,
    );
  const recorded = parsed.data.groups.flatMap(({ labels: ofGroup, rules }) =>
    rules.flatMap(({ record, expr, labels: own }) =>
      record === undefined ? [] : { record, expr, labels: { ...ofGroup, ...own } },
    ),
  );
  const alerts = parsed.data.groups.flatMap(({ name: group, labels: ofGroup, interval, rules }) =>
    rules
      .filter(({ alert }) => alert !== undefined)
      .map((one, index): FileRule => {
        const { alert = '', expr, for: wait, keep_firing_for: keep } = one;
        const { severity = ofGroup?.['severity'] } = one.labels;
        const problem = syntaxError(expr);
        if (problem !== undefined) throw new DrillError(`${path}: ${alert}: ${problem}`);
        const forMs = waitOf(wait, `${path}: ${alert}: \`for\``);
        const keepsMs = keep && waitOf(keep, `${path}: ${alert}: \`keep_firing_for\``);
        return {
          name: alert,
          group,
          index,
          expr: expanded(expr, recorded),
          forMs,
          everyMs: interval === undefined ? 0 : waitOf(interval, `${path}: ${group}: \`interval\``),
          ...(keepsMs && { keepsMs }),
          ...(severity !== undefined && { severity }),
          annotations: JSON.stringify(one['annotations'] ?? {}),
        };
      }),
  );
  if (alerts.length === 0) throw new DrillError(`${path} has no alerts, only other rules.`);
  const inFile = unmatchedLabels(alerts.map(({ expr }) => expr));
  return {
    path,
    groups: parsed.data.groups,
    alerts: alerts.map((alert) => ({ ...alert, unfit: whyUnfit(alert.expr, inFile) })),
  };
}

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
  return longMs + (rest === '' && long !== '' ? 0 : rest === '0' ? 0 : durationMs(rest));
}
