import {
  type FaultTarget,
  FaultNotVerified,
  type PreparedFault,
  StateNotRestored,
} from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { choice } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { defineFault, byHand } from '../define-fault.ts';
import {
  clientConnections,
  openSockets,
  peerConnections,
  resetConnections,
  type ResetConnections,
} from './connections.ts';
import { portOf } from './iptables-rules.ts';
import { isDown, type Link, linksBetween } from './member-links.ts';
import { requireReset } from './revert-cut.ts';
import { verifyNoBypass } from './verify-no-bypass.ts';

const reconnectsWithinMs = 10_000;

/** Resets connections once: both ends reconnect at once, and there is nothing to revert. */
export const reset = defineFault({
  name: 'reset',
  summary: 'Reset the open connections of the targets once.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN; CONFIG_INET_DIAG_DESTROY in the kernel',
  external: ['address', 'ss'],
  on: 'links',
  parameters: {
    scope: choice(['peer', 'client'], 'peer', 'reset connections to peers, or to clients'),
  },
  create(members, others, { scope }) {
    if (members.length === 0 || (scope === 'peer' && others.length === 0))
      throw new DrillError(
        `A reset needs members and their peers, but got ${members.length} members and ${others.length} peers.`,
      );
    const filterOf =
      scope === 'peer'
        ? () => peerConnections(others.map(({ address }) => address))
        : clientConnections;
    const peers = scope === 'peer' ? nameList(others) : 'clients';
    return {
      title: `Reset the connections of ${nameList(members)} to ${peers}`,
      effect: `${scope} connections of ${nameList(members)} were reset`,
      momentary: true,
      prepare: () =>
        prepare(members, filterOf, linksBetween(members, scope === 'peer' ? others : [])),
    };
  },
});

async function prepare(
  members: readonly FaultTarget[],
  filterOf: (member: FaultTarget) => string,
  links: readonly Link[],
): Promise<PreparedFault> {
  const down = members.find(isDown);
  if (down)
    throw new DrillError(
      `${down.name} is ${down.state}, so it has no connections to reset. Start it first.`,
    );
  for (const member of members)
    await requireReset(member, portOf.peer, 'Cut the link with `partition` instead');
  const resets = new Map<FaultTarget, ResetConnections>();
  const verifyReconnected = async (member: FaultTarget): Promise<string> => {
    const open = await openSockets(member, filterOf(member));
    if (open.length > 0) return `${member.name}: ${open.length} connections are open again`;
    throw new StateNotRestored(
      `${member.name} has not reconnected ${reconnectsWithinMs / 1000} s after the reset`,
    );
  };
  return {
    undoScripts: new Map(),
    async inject() {
      await verifyNoBypass(links);
      await Promise.all(
        members.map(async (member) => {
          resets.set(member, await resetConnections(member, filterOf(member)));
        }),
      );
    },
    verify: () =>
      Promise.all(
        members.map(async (member) => {
          const { name } = member;
          const { reset: closed = [], resetSockets = [] } = resets.get(member) ?? {};
          if (closed.length === 0) throw new FaultNotVerified(`no connection of ${name} was reset`);
          const open = new Set(await openSockets(member, filterOf(member)));
          const survivor = resetSockets.find((socket) => open.has(socket));
          if (survivor !== undefined)
            throw new FaultNotVerified(`the connection ${survivor} of ${name} is still open`);
          return `${name}: ${closed.length} connections reset (${closed.join('; ')})`;
        }),
      ),
    verifyActive: () => Promise.resolve(),
    heal: () => Promise.resolve(),
    verifyHealed: () =>
      Promise.all(
        members
          .filter((member) => resets.has(member) && member.state !== 'removed')
          .map((member) => retryWithin(reconnectsWithinMs, () => verifyReconnected(member))),
      ),
    commands: {
      inject: members.map((member) => byHand(member, `ss -K '${filterOf(member)}'`)),
      heal: [],
    },
  };
}
