import type { Member } from '../cluster/member.ts';
import { watchSlowly } from '../load/slow-watcher.ts';
import { loadSpec } from '../load/spec.ts';
import type { WatchRequest } from '../record/history/operation.ts';
import type { Stage } from '../run/stage.ts';
import { mostSlowWatches } from '../steps/most-slow-watches.ts';

const watches = 240;
const fallsBehindWithinMs = 8000;
const lookMs = 400;

/**
 * Stops reading a stream of watches until etcd has to wait for it. Then calls `begins`, and catches up at the time that
 * this returns. Resolves with a reason if the watches did not fall behind.
 */
export function watchSlowlyOn(
  stage: Pick<Stage, 'watch' | 'load' | 'nowMs'>,
  member: Member,
  begins: () => number,
): Promise<string | undefined> {
  const { load, nowMs } = stage;
  const open = (first: WatchRequest) => stage.watch(member, first, { isSlow: true });
  return watchSlowly({ spec: loadSpec(), watches, open, wait: load.run }, async () => {
    const giveUpMs = nowMs() + fallsBehindWithinMs;
    while ((await mostSlowWatches(stage, [member], lookMs)) < watches / 4)
      if (nowMs() > giveUpMs) return `the watches on ${member.name} did not fall behind`;
    const leftMs = begins() - nowMs();
    if (Number.isFinite(leftMs)) await load.run(Math.max(0, Math.round(leftMs)));
    return undefined;
  });
}
