import { z } from 'zod';
import { apartFromChecks, invocation } from '../../record/journal/events.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { type ReportModel, reportModel } from '../model.ts';
import { rehearsal } from '../../record/rehearsal.ts';
import { verdict } from '../../record/verdict.ts';

/** Raise it if a reader of the old schema would misread the new one. */
const runJsonSchemaVersion = 1;

const json = z.record(z.string(), z.json());
const ms = z.number().describe('Milliseconds since the start of the run');
const lengthMs = z.number().describe('A length in milliseconds');
const tally = z
  .object({ ok: z.int(), unknown: z.int(), failed: z.int() })
  .describe('Number of operations by outcome; `failed` includes operations that were never sent');
const latency = z
  .object({ count: z.int(), p50Ms: z.number(), p99Ms: z.number(), maxMs: z.number() })
  .nullable()
  .describe('Of successful operations, accurate to 1%; null if there were none');

/** `run.json`: the result of a run, for programs. The journal and the history have all details. */
export const runJson = z
  .object({
    schema: z.literal(runJsonSchemaVersion),
    run: z.string().describe('Name of the run and of its folder'),
    drill: z.string(),
    summary: z.string(),
    startedAt: z.iso.datetime(),
    durationMs: lengthMs,
    outcome: z
      .enum(['held', 'violated', 'inconclusive', 'error', 'interrupted', 'unhealed', 'died'])
      .describe('`died`: drill was killed, so the journal has no end'),
    exitCode: z.int().nullable().describe('null if drill was killed'),
    reasons: z
      .array(z.string())
      .describe('Reasons for the outcome that the verdicts do not contain'),
    apartFromChecks,
    headline: z.string(),
    ...invocation.shape,
    parameters: json,
    spec: json.describe(
      'The settings of the cluster. Of an external one, drill reads only the size, the timeouts and pre-vote. If those of members differ, these are the longest, and `shortestHeartbeatMs` and `shortestElectionMs` are added; `assumed` lists the timeouts if it could not read them',
    ),
    versions: z.object({
      drill: z.string(),
      etcd: z.string(),
      etcdSource: z.string(),
      engine: z.string(),
      kernel: z.string(),
    }),
    notices: z.array(z.string()),
    warnings: z.array(z.string()),
    members: z.array(
      z.object({ name: z.string(), id: z.string(), version: z.string(), image: z.string() }),
    ),
    steps: z.array(
      z.object({
        name: z.string(),
        startMs: ms,
        endMs: ms,
        outcome: z.enum(['done', 'failed', 'running']),
        error: z.string().optional(),
      }),
    ),
    faults: z.array(
      z.object({
        name: z.string(),
        title: z.string(),
        targets: z.array(z.string()),
        startMs: ms,
        endMs: ms,
        state: z.enum(['injecting', 'injected', 'healed', 'left', 'heal-failed', 'lease-expired']),
        proof: z.enum(['none', 'proved', 'unproved']),
        evidence: z.array(z.string()),
      }),
    ),
    recoveries: z
      .array(
        z.object({
          title: z.string(),
          sinceMs: ms.describe('Start of the outage; the recovery time (RTO) counts from here'),
          startMs: ms,
          endMs: ms,
          outcome: z.enum(['done', 'failed', 'running']),
          phases: z.array(
            z.object({
              name: z.string(),
              startMs: ms,
              endMs: ms,
              outcome: z.enum(['done', 'failed', 'running']),
            }),
          ),
        }),
      )
      .describe(
        'The measured recoveries, from the start of the outage to full service, with their phases',
      ),
    backup: rehearsal.nullable().describe('The backup of `drill rehearse`; null for drills'),
    leaders: z
      .array(z.object({ leader: z.string().nullable(), term: z.number(), startMs: ms, endMs: ms }))
      .describe('The leader that a majority reported; null if there was none'),
    verdicts: z.array(verdict),
    operations: z.object({
      total: tally,
      acknowledgedWrites: z.int(),
      isIncomplete: z
        .boolean()
        .optional()
        .describe('The history lacks its end, so the counts are too low'),
      members: z.array(z.object({ member: z.string(), total: tally })),
      latency,
      longestWriteGap: z
        .object({
          startMs: ms,
          endMs: ms,
          isCutShort: z.literal(true).optional().describe('Writes never resumed'),
        })
        .nullable()
        .describe('The longest pause in acknowledged writes under load'),
      errors: z.array(
        z.object({
          status: z.enum(['failed', 'never-sent', 'unknown']),
          code: z.int().describe('gRPC status code; -1 if no status arrived'),
          message: z.string(),
          count: z.int(),
          members: z.array(z.string()),
          firstMs: ms,
          lastMs: ms,
        }),
      ),
    }),
    application: z
      .object({
        answered: z.int(),
        failed: z.int(),
        longestGap: z.object({ startMs: ms, endMs: ms }),
        isCutShort: z.literal(true).optional().describe('That gap lasted until the load ended'),
        errors: z.array(z.string()),
      })
      .nullable()
      .describe(
        'Reads of an application with a stock etcd3 client, and its longest time without an answer; null if it did not run to the end',
      ),
  })
  .describe('The result of a run of drill (`run.json`)');
export type RunJson = z.infer<typeof runJson>;

/** The schema drops unknown properties, so whole parts of the model can be passed. */
export function runJsonOf(model: ReportModel): RunJson {
  const { header, outcome, activity } = model;
  return runJson.parse({
    ...header,
    ...model,
    schema: runJsonSchemaVersion,
    outcome: outcome.kind,
    exitCode: outcome.exitCode ?? null,
    reasons: outcome.reasons,
    apartFromChecks: outcome.apartFromChecks,
    warnings: model.warnings.map((warning) => warning.message),
    faults: model.faults.map((fault) => ({
      ...fault,
      evidence: fault.evidence.map((line) => line.text),
    })),
    leaders: model.leadership.leaders,
    operations: activity,
  });
}

export const runJsonText = (run: RecordedRun): string =>
  `${JSON.stringify(runJsonOf(reportModel(run)), null, 2)}\n`;
