import type { Cluster } from '../cluster/cluster.ts';
import type { Fault } from '../cluster/fault.ts';

/** Injects faults one after another. Disposing the result reverts them in reverse order. */
export async function injectAll(
  cluster: Pick<Cluster, 'inject'>,
  faults: readonly Fault[],
  options?: Parameters<Cluster['inject']>[1],
): Promise<AsyncDisposable> {
  await using injected = new AsyncDisposableStack();
  for (const fault of faults) injected.use(await cluster.inject(fault, options));
  return injected.move();
}
