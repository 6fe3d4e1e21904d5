import { faultKinds } from '../src/faults/registry.ts';
import { knownRefusals } from '../test/table/refusals.ts';

/** Names of the leased faults, by whether this kind of host supports them. */
export function leasedFaults(host: string) {
  const refusals = knownRefusals(host);
  // `pool-full` ends every etcd, and no lease restarts them, so the cluster never looks as it did before.
  const leased = faultKinds
    .filter(({ undo, name }) => undo === 'leased' && name !== 'pool-full')
    .map(({ name }) => name);
  return {
    supported: leased.filter((name) => !(name in refusals)),
    unsupported: leased.filter((name) => name in refusals),
  };
}
