import { createHash } from 'node:crypto';
import { Cron } from 'croner';
import { z } from 'zod';
import { durationMs, durationText } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import { comparison } from './comparison.ts';

const text = z.string().min(1);

const duration = z.union([z.string(), z.number()]).superRefine((value, context) => {
  try {
    durationMs(value);
  } catch (error) {
    context.addIssue({ code: 'custom', message: messageOf(error) });
  }
});

/** Requires exactly one of these fields, which tells what kind of entry it is. */
const oneOf =
  (...kinds: readonly string[]) =>
  (value: object, context: z.RefinementCtx): void => {
    const given = kinds.filter((kind) => kind in value);
    if (given.length !== 1)
      context.addIssue({
        code: 'custom',
        message: `expected one of ${kinds.map((kind) => `\`${kind}\``).join(', ')}, but got ${given.length === 0 ? 'none' : given.join(' and ')}`,
      });
  };

const noComparison = 'expected a comparison such as ">= 1"';

/** What must hold. */
export const condition = z
  .strictObject({
    check: z.literal('writes').optional().describe('The cluster acknowledges writes of drill'),
    probe: text.optional().describe('A probe of `application` meets its expectations'),
    maxGap: duration
      .optional()
      .describe(
        'check: the longest pause between two writes; default 2s. probe: its longest outage; default: as in its file, or 2s if that expects nothing',
      ),
    prometheus: z.url().optional().describe('The address of a Prometheus server'),
    query: text.optional().describe('A PromQL query; every value of its result must satisfy `is`'),
    is: z
      .string(noComparison)
      .regex(comparison, noComparison)
      .optional()
      .describe('query: a comparison such as `>= 1`'),
    alert: text.optional().describe('An alert that must not fire'),
  })
  .superRefine(oneOf('check', 'probe', 'query', 'alert'))
  .superRefine((value, context) => {
    if ((value.check ?? value.probe) === undefined && value.prometheus === undefined)
      context.addIssue({ code: 'custom', message: 'expected `prometheus`, the address to ask' });
    if (value.query !== undefined && value.is === undefined)
      context.addIssue({ code: 'custom', message: 'expected `is`, such as ">= 1"' });
  });
export type Condition = z.infer<typeof condition>;
export type PrometheusCondition = Condition & { readonly prometheus: string };

export const asksPrometheus = (each: Condition): each is PrometheusCondition =>
  (each.check ?? each.probe) === undefined && each.prometheus !== undefined;

export const defaultMaxGap = '2s';

export const stage = z
  .strictObject({
    drill: text.optional().describe('A drill that works on running clusters'),
    fault: text.optional().describe('A fault to inject by hand'),
    backup: text.optional().describe('Take a backup into this folder'),
    keep: text.optional().describe('backup: then remove backups older than this, such as 7d'),
    keepLast: z.int().min(1).optional().describe('backup: then remove all but this many backups'),
    rehearse: text
      .optional()
      .describe('Restore the newest backup of this folder in a private cluster'),
    etcd: text
      .optional()
      .describe('rehearse: the etcd to restore with, as for `--etcd`; default: that of the backup'),
    exercise: text
      .optional()
      .describe('The team repairs a broken practice cluster; see `drill train`'),
    pause: text.optional().describe('Wait until somebody continues, and say what to do meanwhile'),
    set: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
      .optional()
      .describe('Parameters of the drill or fault'),
    target: text
      .optional()
      .describe('fault: members by role or name; default leader. drill: its parameter `target`'),
    for: duration
      .optional()
      .describe(
        'fault, pause and exercise: how long; default 30s, 10m and 30m. drill: its parameter `hold`',
      ),
    settle: duration
      .optional()
      .describe(
        'How long to wait for its effects afterwards; default: as long as the conditions need',
      ),
    expect: text.optional().describe('What people expect to see'),
    expectAlert: z
      .strictObject({
        prometheus: z.url().describe('The address of a Prometheus server'),
        name: text.describe('The name of the alert'),
        within: duration
          .default('5m')
          .describe(
            'How long after the injection, or else the first step of a drill or the start of the stage',
          ),
      })
      .optional()
      .describe('An alert that must fire during the stage'),
  })
  .superRefine(oneOf('drill', 'fault', 'backup', 'rehearse', 'exercise', 'pause'));
export type Stage = z.infer<typeof stage>;
export type ExpectedAlert = NonNullable<Stage['expectAlert']>;

/** The condition that is broken as soon as the alert fires. */
export const silence = ({ prometheus, name }: ExpectedAlert): PrometheusCondition => ({
  prometheus,
  alert: name,
});

/** A game day: what will be broken, what must hold, and when to stop. */
export const planSchema = z.strictObject({
  name: text.describe('The title of the day'),
  cluster: z
    .union([
      text,
      z.strictObject({
        members: z.int().min(1).max(9).default(3),
        etcd: text.optional().describe('Its version'),
      }),
    ])
    .describe('A file of `drill attach --save`, or a cluster to start for the day'),
  backup: z
    .union([text, z.literal(false)])
    .default('backups')
    .describe('Folder with a backup of the last 24 hours; false: none is needed'),
  allowStop: z
    .boolean()
    .optional()
    .describe('Stages may stop members in pods, which stay stopped if drill dies'),
  roles: z
    .strictObject({ owner: text, coordinator: text, reporter: text })
    .partial()
    .default({})
    .describe('Who decides, who leads the day, and who takes notes'),
  schedule: z
    .strictObject({
      cron: text.superRefine((pattern, context) => {
        try {
          new Cron(pattern, { paused: true }).stop();
        } catch (error) {
          context.addIssue({ code: 'custom', message: messageOf(error) });
        }
      }),
      timeZone: text.default('UTC'),
    })
    .optional()
    .describe('When `gameday serve` and the timer of `gameday schedule` run it'),
  application: text.optional().describe('An application file, whose probes conditions can name'),
  hypothesis: z.array(condition).min(1).describe('What must hold before, during and after'),
  stopConditions: z
    .array(condition)
    .default([])
    .describe('The day stops, and every fault is reverted, when one of these does not hold'),
  stages: z
    .array(stage)
    .min(1)
    .describe(
      'In order; each has one of `drill`, `fault`, `backup`, `rehearse`, `exercise` and `pause`',
    ),
  notify: z
    .array(
      z.strictObject({
        webhook: text.describe(
          'An address for `{"text": …}`; `${NAME}` is an environment variable',
        ),
        on: z
          .array(z.enum(['start', 'stop', 'end', 'failure']))
          .default(['start', 'stop', 'end'])
          .describe('`failure` is the end of a day that did not pass'),
      }),
    )
    .default([])
    .describe('Who is told when the day starts, is stopped or ends'),
});
export type Plan = z.infer<typeof planSchema>;

/** One line for people: `Drill partition`, `Pause: Compare the dashboards`. */
export function stageTitle({
  drill,
  fault,
  target,
  backup,
  rehearse,
  exercise,
  pause,
}: Stage): string {
  if (drill !== undefined) return `Drill ${drill}`;
  if (fault !== undefined) return `Fault ${fault} on ${target ?? 'leader'}`;
  if (backup !== undefined) return 'Take a backup';
  if (rehearse !== undefined) return 'Rehearse the newest backup';
  if (exercise !== undefined) return `Exercise ${exercise} (join with drill train join)`;
  return `Pause: ${pause}`;
}

export function conditionTitle({ check, probe, maxGap, query, is, alert }: Condition): string {
  const most = `for at most ${durationText(durationMs(maxGap ?? defaultMaxGap))}`;
  if (check !== undefined) return `writes pause ${most}`;
  if (probe !== undefined)
    return maxGap === undefined ? `${probe} meets its expectations` : `${probe} is down ${most}`;
  return alert === undefined ? `${query} ${is}` : `no alert ${alert}`;
}

const longestSlug = 60;

/** The name of a plan for files and units, in ASCII; different for names that differ only in what it cannot contain. */
export function slugOf(name: string): string {
  const slug = name.toLowerCase().replaceAll(/[^a-z\d]+/g, '-');
  if (slug.length <= longestSlug && /^[ -~]*$/.test(name)) return slug;
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return `${slug.slice(0, longestSlug)}-${hash}`.replaceAll(/-+/g, '-');
}

/** Whether a stage starts a separate cluster, and so needs a Docker Engine. */
export const startsCluster = ({ rehearse, exercise }: Stage): boolean =>
  (rehearse ?? exercise) !== undefined;
