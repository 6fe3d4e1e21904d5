import { DrillError } from '../../lib/errors.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';

/** Requires a user for a snapshot with authentication: the restored cluster has it, too. */
export function refuseLocked({ path, authEnabled, users }: SnapshotSummary, user?: string): void {
  if (!authEnabled || user !== undefined) return;
  throw new DrillError(
    `The snapshot ${path} has authentication on (${users} users), so a restored cluster answers only them. Set \`--user\` to a user with the role root, and set the password in ETCDCTL_PASSWORD or \`--password-file\`.`,
  );
}
