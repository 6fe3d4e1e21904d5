import type { Client } from '../../cluster/client.ts';
import { FaultNotVerified, type HealableFault } from '../../cluster/fault.ts';
import { amount } from '../../lib/format.ts';
import { byHand } from '../define-fault.ts';
import { resetConnections, type ResetConnections } from '../network/connections.ts';
import { portOf } from '../network/iptables-rules.ts';
import { onClient } from './on-client.ts';

const toEtcd = `( dport = ${portOf.client} )`;

/** Resets the open connections of a client to etcd once. Whether it connects again is for its probes to show. */
export const clientReset = (client: Client): HealableFault => ({
  ...onClient('client-reset', client),
  title: `Reset the connections of ${client.name} to etcd`,
  effect: `the connections of ${client.name} to etcd were reset`,
  momentary: true,
  async prepare() {
    const own = await client.sidecar();
    let found: ResetConnections | undefined;
    return {
      undoScripts: new Map(),
      inject: async () => (found = await resetConnections(own, toEtcd)),
      async verify() {
        const { open = [], reset = [] } = found ?? {};
        if (reset.length > 0)
          return [
            `${client.name}: ${amount(reset.length, 'connection')} reset (${reset.join('; ')})`,
          ];
        throw new FaultNotVerified(
          open.length === 0
            ? `${client.name} had no open connection to etcd`
            : `the kernel under ${client.name} reset no connection: \`ss -K\` needs CONFIG_INET_DIAG_DESTROY`,
        );
      },
      verifyActive: async () => undefined,
      heal: async () => undefined,
      verifyHealed: async () => ['a reset leaves nothing to revert'],
      commands: { inject: [byHand(own, `ss -K '${toEtcd}'`)], heal: [] },
    };
  },
});
