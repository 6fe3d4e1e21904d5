import { isDeepStrictEqual } from 'node:util';
import { parseClusterSpec } from '../cluster/spec.ts';
import { stepsWithId } from '../facts/steps.ts';
import { DrillError } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { observed, eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Sequence } from '../record/sequence.ts';
import type { Found } from './scenario-file.ts';

export interface FailedRun extends Found {
  /** What had begun when clients noticed the failure, or when the run ended. */
  readonly begun: Sequence;
}

/** What to shrink, and on which cluster. Throws if the run has no sequence, or did not fail (`check`, or else any). */
export function failedRun(run: RecordedRun, check?: string): FailedRun {
  const [start] = eventsOf(run, 'run.started');
  const [recorded] = observed(run, 'sequence');
  if (start === undefined || recorded === undefined)
    throw new DrillError('The run has no sequence. Name the folder of a run of `drill run chaos`.');
  const failed = eventsOf(run, 'verdict').flatMap(({ verdict }) =>
    verdict.status === 'violated' ? [verdict.assertion] : [],
  );
  if (failed.length === 0)
    throw new DrillError('No check failed in this run, so there is nothing to shrink.');
  if (check !== undefined && !failed.includes(check))
    throw new DrillError(`\`${check}\` did not fail in this run. What failed: ${listed(failed)}.`);
  const checks = check === undefined ? failed : [check];
  const versions = eventsOf(run, 'cluster.started').flatMap(({ members }) =>
    members.map(({ version }) => version),
  );
  const etcd = sourcesOf(start, versions);
  return {
    sequence: recorded.actions,
    begun: recorded.actions.slice(0, begunBeforeFailure(run, checks)),
    members: versions.length,
    etcd,
    cluster: changedFields(start.spec),
    flags: [
      // First, because a configuration may have another size.
      '--members',
      String(versions.length),
      '--etcd',
      etcd,
      ...(start.spec['kubernetes'] === true ? ['--kubernetes'] : []),
      ...(start.application?.file === undefined ? [] : ['--app', start.application.file]),
      ...[...start.command.matchAll(/ (--(?:power-cuts|operations|timeout)) (\S+)/g)].flatMap(
        ([, flag = '', value = '']) => [flag, value],
      ),
    ],
    checks,
    times: 1,
    runs: 0,
    failures: 0,
  };
}

/** Where the etcd of each member came from; once if all have the same. A cluster that drill did not start has no source. */
function sourcesOf(
  { versions: { etcd, etcdSource } }: JournalEventOf<'run.started'>,
  members: readonly string[],
): string {
  const [known = [], sources = []] = [etcd, etcdSource].map((text) => text.split(', '));
  if (sources.length > known.length && sources.length === members.length) return sources.join(',');
  const isKnown = known.length === sources.length && sources.every((each) => each.includes(':'));
  const all = members.map((version) => (isKnown && sources[known.indexOf(version)]) || version);
  return new Set(all).size === 1 ? (all[0] ?? '') : all.join(',');
}

const setByFlags = ['members', 'etcd', 'kubernetes'];
/** A run records these about a cluster that drill did not start. No scenario can set them. */
const onlyRecorded = ['assumed', 'shortestHeartbeatMs', 'shortestElectionMs'];

/** What a scenario file must set for the same cluster. */
function changedFields(spec: Readonly<Record<string, unknown>>): Found['cluster'] {
  const usual: Readonly<Record<string, unknown>> = parseClusterSpec({});
  return Object.fromEntries(
    Object.entries(spec)
      .filter(([name]) => ![...setByFlags, ...onlyRecorded].includes(name))
      .filter(([name, value]) => !isDeepStrictEqual(value, usual[name])),
  );
}

/** Their moments say when a write was acknowledged. Any later action may have lost it. */
const aboutLostWrites = new Set(['durable', 'objects-kept', 'survives-power-cuts']);

function begunBeforeFailure(run: RecordedRun, checks: readonly string[]): number {
  const noticed = eventsOf(run, 'verdict')
    .filter(({ verdict }) => !aboutLostWrites.has(verdict.assertion))
    .flatMap(({ verdict }) =>
      verdict.status === 'violated' && checks.includes(verdict.assertion) ? verdict.violations : [],
    )
    .flatMap(({ moments = [] }) => moments.map(({ t }) => t));
  const begun = stepsWithId(run, 'action').filter(({ startMs }) => startMs < Math.min(...noticed));
  return begun.length === 0 ? Infinity : begun.length;
}
