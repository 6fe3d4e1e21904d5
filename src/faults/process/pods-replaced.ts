import type { HealableFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { requireRunning } from './require-running.ts';
import { verifyUnlessCrashed } from './restart-recovery.ts';

export const arePods = (members: readonly Member[]): boolean => members.some((each) => each.evict);

/** What faults that end pods have in common. `end` returns when the pod is gone. Nothing keeps its successor down. */
export const podsReplaced = (
  members: readonly Member[],
  need: 'deletion' | 'eviction',
  end: (member: Member) => Promise<void> | undefined,
): Pick<HealableFault, 'external' | 'momentary' | 'atTimes' | 'prepare'> => ({
  external: ['stop', need, ...(members.length > 1 ? (['together'] as const) : [])],
  momentary: true,
  atTimes: { down: members.map(({ name }) => name) },
  async prepare() {
    requireRunning(...members);
    let ending: Promise<void>[] = [];
    return {
      undoScripts: new Map(),
      inject: () => allSettled((ending = members.map(async (member) => end(member)))),
      // The injection has waited for that.
      verify: async () => members.map(({ name }) => `Kubernetes has removed the pod of ${name}`),
      verifyActive: async () => undefined,
      async heal() {
        await Promise.allSettled(ending);
        await allSettled(members.map((member) => member.start()));
      },
      verifyHealed: () => verifyUnlessCrashed(members),
      commands: { inject: [], heal: [] },
    };
  },
});
