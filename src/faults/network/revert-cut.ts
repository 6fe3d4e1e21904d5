import { type FaultTarget, StateNotRestored } from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { retryWithin } from '../../lib/wait.ts';
import {
  type ConnectionFilter,
  canReset,
  peerConnections,
  resetConnections,
} from './connections.ts';
import { foreignRules, hasRulesOf } from './iptables-counters.ts';
import { type Link, forEachMember, linksWith } from './member-links.ts';
import { tryLinks } from './other-cuts.ts';

const reconnectsWithinMs = 5000;

/** The firewall rules of each member that do not belong to a fault. */
export type RulesBefore = ReadonlyMap<FaultTarget, readonly string[]>;

export const readRulesBefore = async (members: readonly FaultTarget[]): Promise<RulesBefore> =>
  new Map(
    await Promise.all(members.map(async (member) => [member, await foreignRules(member)] as const)),
  );

/** Verifies that the rules of the fault `id` are gone and all other rules are still there. */
export async function verifyRulesRestored(id: string, before: RulesBefore): Promise<string[]> {
  const members = [...before.keys()];
  // A rule that is left is worse than one that is lost, so it is reported first.
  await Promise.all(
    members.map(async (member) => {
      if (await hasRulesOf(member, id))
        throw new Error(`${member.name} still has firewall rules of the cut`);
    }),
  );
  return Promise.all(
    members.map(async (member) => {
      const now = await foreignRules(member);
      const lost = before.get(member)?.find((rule) => !now.includes(rule));
      if (lost !== undefined)
        throw new StateNotRestored(`the firewall rule \`${lost}\` is missing on ${member.name}`);
      return `${member.name}: firewall rules are as before`;
    }),
  );
}

/** Throws if the kernel cannot reset connections, before anything is changed. */
export async function requireReset(
  member: FaultTarget,
  port: number,
  instead = 'Leave the reconnect to TCP with `--set heal=natural`',
): Promise<void> {
  if (await canReset(member, port)) return;
  throw new DrillError(
    `The kernel under ${member.name} cannot reset connections: \`ss -K\` needs CONFIG_INET_DIAG_DESTROY. ${instead}.`,
  );
}

/** Resets the connections that the cut has left hanging, at both ends. */
export const resetPeers = (links: readonly Link[]): Promise<string[]> =>
  forEachMember(
    Map.groupBy(links, ({ from }) => from),
    (from, outgoing) =>
      resetStale(from, peerConnections(outgoing.map(({ to }) => to.address)), 'peer'),
  );

export async function resetStale(
  from: FaultTarget,
  filter: ConnectionFilter,
  kind: 'peer' | 'client',
): Promise<string> {
  const { open, reset } = await resetConnections(from, filter);
  // A connection may have opened in between.
  const all = Math.max(open.length, reset.length);
  return `${from.name}: ${reset.length} of ${all} stale ${kind} connections reset`;
}

/**
 * Verifies that packets pass on every link again, unless another cut severs it. A refused connection is enough: etcd
 * may be down.
 */
export async function verifyReconnected(
  id: string,
  links: readonly Link[],
  port: number,
): Promise<string[]> {
  const attempts = await retryWithin(reconnectsWithinMs, async () => {
    const tried = await tryLinks(id, links, port);
    const [silent] = linksWith(tried, 'silent');
    if (!silent) return tried;
    throw new StateNotRestored(
      `${silent.from.name} still cannot reach ${silent.to.name}:${port}: is another fault active?`,
    );
  });
  const reached = Map.groupBy(linksWith(attempts, 'open'), ({ from }) => from);
  const refusing = new Set(linksWith(attempts, 'refused').map(({ to }) => to.name));
  return [
    ...[...reached].map(
      ([from, outgoing]) =>
        `${from.name} reaches ${nameList(outgoing.map(({ to }) => to))} on port ${port} again`,
    ),
    ...[...refusing].map(
      (name) => `${name} is reachable again, but does not listen on port ${port}`,
    ),
    ...linksWith(attempts, 'cut').map(
      ({ from, to }) => `${from.name} → ${to.name}: another fault still cuts this link`,
    ),
  ];
}
