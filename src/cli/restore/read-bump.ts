import type { SettledRestore } from '../../backup/restore/settle-plan.ts';
import { canBump, usualBump } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';

/** The value of `--bump-revision`; etcd takes it only together with `--mark-compacted`. */
export function readBump(bump: number | undefined, markCompacted: boolean): number | undefined {
  if ((bump !== undefined) === markCompacted) return bump;
  throw new DrillError(
    markCompacted
      ? '`--mark-compacted` needs `--bump-revision N`: etcd takes both or neither.'
      : '`--bump-revision` needs `--mark-compacted`: without it, watchers of old revisions wait forever.',
  );
}

/** API servers that keep running trust what they remember, unless the revision is raised. */
export function raisedForKubernetes(settled: SettledRestore): SettledRestore {
  const { plan, summary } = settled;
  if (!summary.kubernetes || plan.bump !== undefined || !canBump(plan.tool.version)) return settled;
  return { ...settled, plan: { ...plan, bump: usualBump } };
}
