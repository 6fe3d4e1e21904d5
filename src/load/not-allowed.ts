import { DrillError, exitCode } from '../lib/errors.ts';

/** A load that etcd rejects shows nothing about the cluster. */
export const notAllowed = (why: string): DrillError =>
  new DrillError(
    `The cluster does not allow this load: ${why}. Change the load, or the settings of the cluster.`,
    exitCode.inconclusive,
  );
