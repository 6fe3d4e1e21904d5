import type { Logger } from 'pino';
import { startCompose } from '../application/start-compose.ts';
import type { Client } from '../cluster/client.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { warnLost } from '../cluster/leases/lease.ts';
import type { RunIdentity } from '../cluster/started/naming.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import type { DrillRun } from './drill-run.ts';
import type { Recorder } from './recorder.ts';
import { performStep, withRole } from './step.ts';
import { type WatchedApplication, watchApplication } from './watch-application.ts';

interface Context {
  readonly identity: RunIdentity;
  readonly logFolder: string;
  readonly recorder: Recorder;
  readonly undo: UndoStack;
  readonly signal: AbortSignal;
  readonly log: Logger;
}

/** Starts the services of the application, if it has a Compose file, and its probes. Undefined without an application. */
export async function startApplication(
  plan: DrillRun,
  cluster: Cluster,
  context: Context,
): Promise<WatchedApplication | undefined> {
  const { application } = plan.cell;
  if (application === undefined) return undefined;
  return watchApplication(
    application,
    await startServices(plan, cluster, context),
    cluster,
    context,
  );
}

async function startServices(
  plan: DrillRun,
  { members }: Cluster,
  context: Context,
): Promise<Client[]> {
  const { application } = plan.cell;
  const [member] = members;
  if (plan.shared || !plan.compose || !application?.compose || !member) return [];
  const { engine, toolbox, compose: program } = plan;
  const { compose: file } = application;
  const { nowMs, write } = context.recorder;
  return performStep(withRole('added', 'Start the application'), context.recorder, () =>
    startCompose(file, application, members, {
      ...context,
      engine,
      toolbox,
      program,
      tools: member.tools,
      onLost: warnLost(context.recorder),
      warn: (message) => write({ type: 'warning', t: nowMs(), message }),
    }),
  );
}
