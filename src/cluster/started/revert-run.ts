import { DrillError, exitCode } from '../../lib/errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { type RepairedMember, repairMembers, resumeSidecars } from './repair-members.ts';
import { finishReplacements, requireEtcdContainers } from './replace-container.ts';
import { registeredFaults, revertFaults } from '../leases/revert-faults.ts';
import { advice } from '../../lib/advice.ts';

export interface RevertedRun {
  readonly faults: readonly { readonly fault: string; readonly title: string }[];
  readonly members: readonly RepairedMember[];
}

/**
 * Reverts all faults of a run, whoever injected them, and restarts members that are paused or down; with
 * `fault`, reverts only that one. Throws if a fault is still active.
 */
export async function revertRun(engine: Engine, run: string, fault?: string): Promise<RevertedRun> {
  await resumeSidecars(engine, run);
  const { reverted, failed } = await revertFaults(engine, run, fault);
  if (fault === undefined) await finishReplacements(engine, run);
  const members = fault === undefined ? await repairMembers(engine, run) : [];
  const left = (await registeredFaults(engine, run)).filter(
    (each) => fault === undefined || each.fault === fault,
  );
  if (failed.length > 0 || left.length > 0) {
    const named = [
      ...new Set([...failed, ...left].map(({ fault: id, title }) => `${id} (${title})`)),
    ];
    const said = failed.flatMap((each) => (each.said === '' ? [] : [each.said]));
    throw new DrillError(
      `Could not revert ${named.join(', ')} on ${run}${said.length > 0 ? `: ${said.join('; ')}` : ''}. ` +
        `Try again, or remove the run: ${advice`clean ${run}`}.`,
      exitCode.notRemoved,
    );
  }
  if (fault === undefined) await requireEtcdContainers(engine, run);
  const once = new Map(reverted.map((each) => [each.fault, each]));
  return { faults: [...once.values()], members };
}
