import { join } from 'node:path';
import type { Logger } from 'pino';
import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { attachCluster } from '../cluster/external/attach-cluster.ts';
import { prepareCluster, startCluster } from '../cluster/started/start-cluster.ts';
import { allSettled } from '../lib/all-settled.ts';
import { formatDuration } from '../lib/duration.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { makeFolder, privateFolder } from '../lib/private-folder.ts';
import { loadStockClient } from '../load/application.ts';
import { bareStage } from './bare-stage.ts';
import { keepData } from './keep-data.ts';
import { openDiagnostics } from './diagnostics.ts';
import { conclude, correct } from './conclude.ts';
import { type HistoryChecker, historyChecker } from './history-checker.ts';
import type { Kubernetes, KubernetesContext } from './kubernetes.ts';
import type { Outcome, TimelineEnd } from './outcome.ts';
import { type Recorder, openRecorder } from './recorder.ts';
import { withAlerts } from './with-alerts.ts';
import { watchRejections } from './watch-rejections.ts';
import { startApplication } from './start-application.ts';
import { startEvent } from './start-event.ts';
import { performStep, withRole } from './step.ts';
import { performTimeline } from './timeline.ts';
import { UndoStack } from '../lib/undo-stack.ts';
import pTimeout from 'p-timeout';
import type { DrillRun } from './drill-run.ts';

export type { DrillRun };

const startStep = 'Start the cluster';
const undoWithinMs = 60_000;
/** How long an aborted timeline may take to leave its scopes. */
const workEndsWithinMs = 5000;

/**
 * Runs one drill, from starting the cluster to the reports. Faults are reverted before the run is
 * judged, because one that stays changes the verdict. Containers are removed meanwhile.
 */
export async function runDrill(plan: DrillRun): Promise<Outcome> {
  makeFolders(plan);
  const stop = new AbortController();
  const recorder = openRecorder(
    plan.folder,
    (event) => plan.reporter.onEvent?.(event),
    (error) => stop.abort(error),
  );
  recorder.write(startEvent(plan, recorder.nowMs()));
  const log = openDiagnostics(join(plan.folder, 'logs'));
  await using checker = historyChecker();
  const undo = new UndoStack();
  const removal = new UndoStack();
  using rejections = watchRejections(plan.cell.source, log, (error) => stop.abort(error));
  const conducted = await conduct(plan, { recorder, undo, removal, log, checker }, stop);
  const notUndone = await unwound(undo, log);
  // What was not awaited is rejected when the run ends.
  const timeline = conducted.kind === 'done' ? (rejections.first() ?? conducted) : conducted;
  if (timeline.kind === 'failed') log.error({ err: timeline.error }, 'the timeline failed');
  // Containers with data to keep stay until the run is judged.
  const removing = !plan.shared && plan.keepData ? undefined : unwound(removal, log);
  const concluded = await conclude(plan, recorder, checker, timeline, notUndone);
  return correct(plan, concluded, await (removing ?? unwound(removal, log)));
}

/** Runs every undo of the stack, and returns what failed. */
async function unwound(stack: UndoStack, log: Logger): Promise<string[]> {
  const failures = await stack.unwind(undoWithinMs, log);
  return failures.map(({ title, reason }) => `Could not ${title}: ${reason}`);
}

interface Tools {
  readonly recorder: Recorder;
  /** Reverts faults, and closes what uses the cluster. */
  readonly undo: UndoStack;
  /** Removes the containers. */
  readonly removal: UndoStack;
  readonly log: Logger;
  readonly checker: HistoryChecker;
}

/** Runs the drill until it ends, times out, is interrupted, or cannot be recorded. */
async function conduct(plan: DrillRun, tools: Tools, stop: AbortController): Promise<TimelineEnd> {
  const signal = AbortSignal.any([stop.signal, plan.interrupt]);
  let step = startStep;
  const deadline = setTimeout(() => {
    const message = `Not finished within ${formatDuration(plan.timeoutMs)} (\`--timeout\`). The run was stopped during "${step}".`;
    stop.abort(new DrillError(message, exitCode.inconclusive));
  }, plan.timeoutMs);
  const work = perform(plan, tools, {
    signal,
    fail: (error) => stop.abort(error),
    onStep: (title) => {
      step = title;
    },
  });
  try {
    return await pTimeout(work, { milliseconds: Number.POSITIVE_INFINITY, signal });
  } catch (error) {
    return plan.interrupt.aborted ? { kind: 'interrupted' } : { kind: 'failed', error };
  } finally {
    clearTimeout(deadline);
    // Stops what is still running. The undo stacks refuse anything that it starts later.
    stop.abort(new DrillError('The run is ending.', exitCode.interrupted));
    await pTimeout(Promise.allSettled([work]), { milliseconds: workEndsWithinMs, message: false });
  }
}

/** How a running drill is stopped, and where it reports its current step. */
interface Course {
  readonly signal: AbortSignal;
  readonly fail: (error: DrillError) => void;
  readonly onStep: (title: string) => void;
}

async function perform(
  plan: DrillRun,
  { recorder, undo, removal, log, checker }: Tools,
  { signal, fail, onStep }: Course,
): Promise<TimelineEnd> {
  const { nowMs, write } = recorder;
  const { cell, spec, images } = plan;
  const logFolder = join(plan.folder, 'logs');
  const identity = { run: plan.run, drill: cell.drill };
  const place = { identity, spec, images, logFolder };
  const start = { ...place, log, nowMs, write, undo, removal, signal, fail };
  const keepIfAsked = async (members: readonly Member[], keep: () => Promise<void>) => {
    if (!plan.keep) return;
    await keep();
    const endpoints = members.map((member) => member.clientAddress);
    write({ type: 'observation', t: nowMs(), name: 'kept', data: { endpoints } });
  };
  const { scenario } = cell;
  if (scenario.kind === 'bare-scenario') {
    if (plan.shared) throw new DrillError(`${cell.drill} needs a cluster that drill starts.`);
    const { credentials } = scenario;
    const { engine, toolbox } = plan;
    const prepared = await performStep({ title: 'create the members' }, recorder, () =>
      prepareCluster({ ...start, engine, toolbox, credentials }),
    );
    await keepIfAsked(prepared.members, prepared.keep);
    await scenario.timeline(bareStage(prepared, recorder, signal, onStep));
    return { kind: 'done' };
  }
  const title = plan.shared ? 'Attach to the cluster' : startStep;
  const { cluster, keep } = await performStep(withRole('added', title), recorder, async () => {
    const opening = plan.shared
      ? attachCluster({ ...start, ...plan.shared }).then((attached) => ({
          cluster: attached,
          keep: nothing,
        }))
      : startCluster({ ...start, engine: plan.engine, toolbox: plan.toolbox });
    const [opened] = await allSettled([opening, loadStockClient()]);
    return opened;
  });
  await keepIfAsked(cluster.members, keep);
  const started = plan.shared ? undefined : plan;
  if (started?.keepData)
    removal.defer('save the data of the members', async () => {
      const end = recorder.events.findLast((event) => event.type === 'run.ended');
      if (end?.exitCode !== exitCode.violated && end?.exitCode !== exitCode.notRemoved) return;
      for (const message of await keepData(started.engine, cluster.members, plan.folder))
        write({ type: 'warning', t: nowMs(), message });
    });
  const served = { identity, logFolder, recorder, undo, signal };
  const kubernetes =
    started?.apiServer &&
    (await startApiServers(started.apiServer, cluster, { ...served, engine: started.engine }));
  const application = await startApplication(plan, cluster, { ...served, log });
  checker.start();
  const { operations, laterImages, folder, alerts } = plan;
  const course = { folder, recorder, undo, signal, operations, onStep };
  const own = { ...cell, scenario };
  return performTimeline({
    cell: alerts ? { ...own, scenario: withAlerts(own, alerts, course) } : own,
    seed: plan.invocation.seed,
    cluster,
    electionMs: spec.electionMs,
    ...(kubernetes && { kubernetes }),
    ...(application && { application }),
    images: [...images, ...laterImages],
    ...course,
  });
}

/** Imported lazily, because most runs do not need it. */
async function startApiServers(
  image: string,
  cluster: Cluster,
  context: Omit<KubernetesContext, 'image'>,
): Promise<Kubernetes> {
  const { startKubernetes } = await import('./kubernetes.ts');
  return performStep({ title: 'Start an API server for each member' }, context.recorder, () =>
    startKubernetes(cluster, { ...context, image }),
  );
}

const nothing = async (): Promise<void> => undefined;

/** The logs of an external cluster contain the keys of its users. */
function makeFolders({ folder, shared }: DrillRun): void {
  const create = shared ? privateFolder : makeFolder;
  try {
    create(folder);
    create(join(folder, 'logs'));
  } catch (error) {
    throw new DrillError(
      `Cannot create the folder ${folder}: ${messageOf(error)}. Choose another one with \`--output\`.`,
      undefined,
      error,
    );
  }
}
