import type { Application } from '../application/application.ts';
import { isBuiltIn } from '../assertions/registry.ts';
import { timeoutsOf } from '../cluster/external/member-timeouts.ts';
import { sizeWarning } from '../cluster/spec.ts';
import type { Engine } from '../docker/engine.ts';
import { formatDuration } from '../lib/duration.ts';
import { nameList } from '../lib/listed.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { asJson, journalSchema } from '../record/journal/events.ts';
import { checksOf } from './judge.ts';
import type { DrillRun, OnExternalCluster, OnNewCluster } from './drill-run.ts';

/** The first event of the journal: what runs, with which settings and versions. */
export function startEvent(plan: DrillRun, t: number): JournalEvent {
  const { cell, spec } = plan;
  const engine = engineOf(plan);
  const images = [...plan.images, ...plan.laterImages];
  const warning = sizeWarning(spec.members);
  const unread = (plan.shared?.members ?? []).filter(
    ({ info, invocation, isEdited }) =>
      !info.isLearner && (invocation === undefined || invocation.isGuess || isEdited),
  );
  const shortest = plan.shared ? timeoutsOf(plan.shared.members, Math.min) : spec;
  const notices = [
    ...(cell.control
      ? [`This is the control run. It must fail, because ${cell.control.because}.`]
      : []),
    ...plan.notices,
    ...(unread.length > 0
      ? [
          `drill cannot read the timeouts of ${nameList(unread)}, and assumes a heartbeat of ${formatDuration(spec.heartbeatMs)} and an election timeout of ${formatDuration(spec.electionMs)}.`,
        ]
      : []),
    ...new Set(images.flatMap(({ notice }) => notice?.replaceAll(/:?\n\s*/g, '; ') ?? [])),
    ...(warning ? [warning] : []),
  ];
  const versions = new Set(images.map(({ version }) => version));
  const sources = images.map(({ source }) => source);
  const distinct = [...new Set(sources)];
  return {
    type: 'run.started',
    t,
    schema: journalSchema,
    run: plan.run,
    drill: cell.drill,
    summary: cell.scenario.definition.summary,
    startedAt: new Date().toISOString(),
    pid: process.pid,
    ...plan.invocation,
    parameters: { ...cell.parameters },
    spec: asJson({
      ...spec,
      ...(shortest.heartbeatMs < spec.heartbeatMs && { shortestHeartbeatMs: shortest.heartbeatMs }),
      ...(shortest.electionMs < spec.electionMs && { shortestElectionMs: shortest.electionMs }),
      ...(unread.length > 0 && { assumed: ['heartbeatMs', 'electionMs'] }),
    }),
    versions: {
      drill: plan.drillVersion,
      etcd: [...versions].join(', '),
      // One for each version, or for each member if two builds have the same version.
      etcdSource: (distinct.length > versions.size ? sources : distinct).join(', '),
      engine: engine ? `Docker ${engine.version}` : 'not used',
      kernel: engine?.kernel ?? 'not used',
    },
    assertions: checksOf(cell).map(({ assertion, general }) => ({
      name: assertion.name,
      options: asJson(assertion.options),
      ...(general && { general }),
      ...(!isBuiltIn(assertion) && { custom: true as const }),
    })),
    ...(cell.application && { application: headerOf(cell.application) }),
    ...(cell.control && {
      control: cell.control.because,
      mustFail: {
        violates: [...cell.control.violates],
        alongside: [...(cell.control.alongside ?? [])],
      },
    }),
    notices,
  };
}

const headerOf = ({ file, probes }: Application) => ({
  ...(file !== undefined && { file }),
  probes: probes.map(({ name, everyMs, atMostOne }) => ({ name, everyMs, atMostOne })),
});

/** Undefined for an external cluster without containers. */
export const engineOf = (cluster: OnNewCluster | OnExternalCluster): Engine | undefined =>
  cluster.shared ? cluster.shared.docker?.engine : cluster.engine;
