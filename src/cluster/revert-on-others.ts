import { allSettled } from '../lib/all-settled.ts';
import type { Fault, PreparedFault } from './fault.ts';
import { reverting } from './leases/injection-lock.ts';
import { unregisterUndo } from './leases/lease.ts';
import type { Session } from './session.ts';

/** Whether nothing is left to repair, because the scenario has removed the broken members. */
export const isMoot = ({ undo, targets }: Fault): boolean =>
  undo === 'repaired' && targets.every(({ state }) => state === 'removed');

/** One undo script per container. If several targets share one, a failure does not stop the others. */
export function undosOf({ undoScripts }: PreparedFault): ReadonlyMap<Session, string> {
  const groups = Map.groupBy(undoScripts, ([{ session }]) => session);
  return new Map(
    [...groups].map(([session, entries]) => {
      const [first, ...more] = entries;
      if (first && more.length === 0) return [session, first[1]];
      const each = entries.map(([, script]) => `(\n${script}\n) || failed=1`);
      return [session, ['failed=0', ...each, 'exit $failed'].join('\n')];
    }),
  );
}

/** Reverts a fault that some targets lost with their containers. Throws `error` if none did. */
export async function revertOnOthers(
  id: string,
  prepared: PreparedFault,
  owner: string | undefined,
  error: unknown,
  wasRemoved: boolean,
): Promise<string[]> {
  const undos = new Map(undosOf(prepared));
  const evidence = wasRemoved ? ['the member was removed, which ended the fault'] : [];
  for (const { name, session } of prepared.undoScripts.keys())
    if (await session.isVoid?.().catch(() => false)) {
      undos.delete(session);
      evidence.push(`the container of ${name} has stopped, which ended the fault in it`);
    }
  if (evidence.length === 0) throw error;
  await reverting(id, undos.keys(), async () => {
    // It ends the fault's work in the background, but fails on those targets. The undos show what is left.
    await Promise.allSettled([prepared.heal()]);
    await allSettled([...undos].map(([session, script]) => session.must(script)));
  });
  await allSettled([...undos.keys()].map((session) => unregisterUndo(session, id, owner)));
  return undos.size > 0 ? [...evidence, 'the undo succeeded on all other members'] : evidence;
}
