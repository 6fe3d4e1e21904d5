import type { EtcdClient } from '../../etcd/client.ts';
import { remedyFor } from '../../etcd/explain-silence.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';

/** The error for an endpoint that does not answer, which says nothing about the restore. */
export const notComparable = (client: EtcdClient, error: unknown): DrillError =>
  new DrillError(
    `Cannot compare ${client.target.member} with the backup: ${messageOf(error)}. ${remedyFor({ target: client.target, error }) ?? 'Check that it is running and connected to a leader, and try again.'}`,
    exitCode.inconclusive,
    error,
  );
