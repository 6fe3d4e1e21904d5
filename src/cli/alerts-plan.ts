import { findPrometheus } from '../alerts/find-prometheus.ts';
import { clearsWithinMs } from '../alerts/hold.ts';
import type { RuleFile } from '../alerts/read-rules.ts';
import type { AlertsPlan } from '../alerts/record-alerts.ts';
import { requireLoadable } from '../alerts/require-loadable.ts';
import type { Announce, Engine } from '../docker/engine.ts';
import type { RunFlags } from './run-flags.ts';

/** How `--alerts` evaluates these rules. Throws if Prometheus refuses them, for example because of a template. */
export async function alertsPlan(
  rules: RuleFile,
  flags: Pick<RunFlags, 'prometheus' | 'clear-within' | 'backup-timers'>,
  engine: Engine | undefined,
  announce: Announce,
): Promise<AlertsPlan> {
  const prometheus = flags.prometheus ?? (await findPrometheus(engine, announce));
  await requireLoadable(prometheus, rules);
  return {
    rules,
    prometheus,
    clearWithinMs: flags['clear-within'] ?? clearsWithinMs(rules.alerts),
    timers: flags['backup-timers'],
  };
}
