import type { AlertsPlan } from '../alerts/record-alerts.ts';
import { recordAlerts } from '../alerts/record-alerts.ts';
import type { Targets } from '../alerts/serve-metrics.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { beginDisposable } from '../lib/begin.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import { type LoadSpec, loadSpec } from '../load/spec.ts';
import { guestLoad } from './begin-shared.ts';
import { type Cell, settled } from './cells.ts';
import type { Recorder } from './recorder.ts';
import type { Scenario } from './scenario.ts';
import { withRole } from './step.ts';

interface Place {
  readonly folder: string;
  readonly recorder: Recorder;
  readonly undo: UndoStack;
  readonly signal: AbortSignal;
}

/** Enough for an alert that always fires to show it before anything breaks. */
const before = '45s';

/** Alerts take minutes to fire, and do not depend on how much work a cluster has. */
const mostPerSecond = 10;

/** The same drill with a small load, while Prometheus evaluates alert rules. It ends once they have cleared. */
export function withAlerts(
  cell: Cell & { readonly scenario: Scenario },
  alerts: AlertsPlan,
  { folder, recorder, undo, signal }: Place,
): Scenario {
  const { definition, timeline } = cell.scenario;
  const asked = loadSpec(settled(definition.load ?? {}, cell));
  const modest = guestLoad(asked);
  // A drill that asks for more load than usual is about that.
  const load =
    asked.ratePerSecond > loadSpec({}).ratePerSecond
      ? asked
      : {
          ...modest,
          ratePerSecond: Math.min(modest.ratePerSecond, mostPerSecond),
          mix: mostlyWrites(modest.mix),
        };
  return {
    kind: 'drill-scenario',
    definition: { ...definition, load },
    async timeline(stage) {
      const targets = targetsOf(stage.cluster);
      const recording = await stage.step(withRole('added', 'Start Prometheus'), () =>
        beginDisposable(undo, 'stop Prometheus', () =>
          recordAlerts(alerts, targets, folder, recorder, signal),
        ),
      );
      await stage.step(withRole('added', 'Evaluate the alert rules'), () => stage.load.run(before));
      try {
        if (alerts.timers === undefined) await timeline(stage);
        else {
          recording.setTimers(alerts.timers);
          const title = `Report the timers of backups as ${alerts.timers}`;
          await stage.step({ id: 'timers', ...withRole('added', title) }, () => timeline(stage));
          recording.setTimers(undefined);
        }
        const clear = { id: 'clear', ...withRole('added', 'Wait until the alerts have cleared') };
        await stage.step(clear, () => recording.cleared(alerts.clearWithinMs));
      } finally {
        if (!signal.aborted) await recording.explain();
      }
    },
  };
}

/** Follows the members, as service discovery does. */
function targetsOf(cluster: Cluster): Targets {
  const targets = new Map<string, EtcdTarget>();
  const update = (): void => {
    targets.clear();
    for (const { name, client } of cluster.present()) targets.set(name, client.target);
  };
  update();
  cluster.onMembership(update);
  return targets;
}

/** With so few requests, several reads in a row would look like a time in which no write was accepted. */
const mostlyWrites = ({
  put = 0,
  delete: deletion = 0,
  ...others
}: LoadSpec['mix']): LoadSpec['mix'] => ({
  ...others,
  put: 6 * put,
  delete: 6 * deletion,
});
