import { routeTo } from '../../../etcd/route.ts';
import { DrillError, exitCode } from '../../../lib/errors.ts';
import { findPod, type PodName } from './api.ts';
import { hasRight, lacksRight, roleFor } from './rights.ts';

/** Throws if a member is silent only because drill does not get to its pod. */
export async function requireForward(where: PodName, address: string): Promise<void> {
  const failure = routeTo(address)?.failure();
  if (!failure?.isOnTheWay) return;
  if (!(await hasRight(where, where.name, 'forward')))
    throw new DrillError(
      `drill cannot reach etcd: ${lacksRight('forward')}. Have this Role bound to your user:\n\n${roleFor(where.namespace, undefined, ['forward'])}`,
    );
  const { conditions = [] } = (await findPod(where))?.status ?? {};
  if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True'))
    throw new DrillError(
      `${failure.reason}. The pod is reported as ready, so drill cannot tell how its etcd is. Check its node, and run this again.`,
      exitCode.inconclusive,
    );
}
