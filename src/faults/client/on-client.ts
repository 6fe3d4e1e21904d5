import type { Client } from '../../cluster/client.ts';
import { FaultNotVerified, type HealableFault } from '../../cluster/fault.ts';

/** What all faults on a client have in common. They have no targets, because those are members for the checks of etcd. */
export const onClient = (
  name: string,
  { name: client }: Client,
  parameters: HealableFault['parameters'] = {},
) => ({ name, undo: 'leased', targets: [], parameters: { client, ...parameters } }) as const;

/** A client that exits is restarted, and usually gets its addresses back. Rules for the old ones miss it otherwise. */
export async function verifyAddresses(client: Client, before: readonly string[]): Promise<void> {
  const added = (await client.addresses()).find((address) => !before.includes(address));
  if (added !== undefined)
    throw new FaultNotVerified(`${client.name} was restarted with the new address ${added}`);
}
