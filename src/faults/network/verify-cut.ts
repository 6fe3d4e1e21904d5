import { type FaultTarget, FaultNotVerified } from '../../cluster/fault.ts';
import { retryWithin } from '../../lib/wait.ts';
import { type CountedRule, readCounters } from './iptables-counters.ts';
import { type PortScope, portOf, rulesPerSource } from './iptables-rules.ts';
import { type Link, connectAll, forEachMember, isDown, linksWith } from './member-links.ts';
import { type Reach, severedByOthers } from './other-cuts.ts';
import { verifyNoBypass } from './verify-no-bypass.ts';

/** A cut as the firewall rules implement it. */
export interface Cut {
  readonly id: string;
  readonly scope: PortScope;
  readonly severed: readonly Link[];
  /** The opposite directions of a one-way cut, where packets must still arrive. */
  readonly open: readonly Link[];
}

/** Connecting takes less than a millisecond, and the counters show that the attempt was dropped. */
const silentAfterMs = 200;
const verifiedWithinMs = 5000;
const said = {
  open: 'succeeded',
  cut: 'cut by another fault',
  refused: 'etcd was down',
  silent: 'etcd was down',
};

/**
 * Verifies for each severed direction that packets are dropped, for each open one that they arrive, and
 * for both that no connection succeeds that did before.
 */
export async function verifyCut(
  cut: Cut,
  before: Reach,
  wereDown: readonly FaultTarget[],
): Promise<string[]> {
  const port = portOf[cut.scope];
  // A member that is down refuses connections. Silence and the counters show the cut all the same.
  const unreachable = linksWith(before, 'refused', 'silent').find(
    ({ to }) => !isDown(to) && !wereDown.includes(to),
  );
  if (unreachable) {
    const { from, to } = unreachable;
    throw new FaultNotVerified(
      `${from.name} could not reach ${to.name}:${port} before the cut either`,
    );
  }
  await verifyUnreachable(cut);
  // Packets may be late, but a rule that is missing or overridden stays so.
  await verifyRules(cut);
  const traffic = await retryWithin(verifiedWithinMs, () => readTrafficOfAll(cut));
  const describe = (link: Link, packets: string): string =>
    `${link.from.name} → ${link.to.name}: ${traffic.get(link)?.packets} ${packets}, connection to ${link.to.name}:${port} fails (before: ${said[before.get(link) ?? 'silent']})`;
  const shared = await severedByOthers(cut.id, cut.open);
  return [
    ...cut.severed.map((link) => describe(link, `packets dropped at ${link.to.name}`)),
    ...cut.open.map((link) =>
      describe(
        link,
        `packets arrived at ${link.to.name}${shared.includes(link) ? ', where another fault drops them' : ' in the open direction'}`,
      ),
    ),
  ];
}

/** Throws if a rule is missing or another rule overrides it. */
export async function verifyRules(cut: Cut): Promise<void> {
  await readTraffic(cut);
}

/** Tries every link, and throws if a connection succeeds or a rule does not count the attempt. */
export async function verifyStillCut(cut: Cut): Promise<void> {
  const [before, shared] = await Promise.all([
    readTraffic(cut),
    severedByOthers(cut.id, links(cut)),
  ]);
  await verifyUnreachable(cut);
  await verifyNoBypass(cut.severed);
  const after = await readTraffic(cut);
  // A failed attempt shows only that one of the two directions is cut.
  const unseen = await unexplained(
    cut,
    (link) =>
      !shared.includes(link) &&
      (after.get(link)?.attempts ?? 0) <= (before.get(link)?.attempts ?? 0),
  );
  if (!unseen) return;
  const { from, to } = unseen;
  throw new FaultNotVerified(
    cut.severed.includes(unseen)
      ? `the rules on ${to.name} did not see the connection attempt of ${from.name}`
      : `the connection attempt of ${from.name} did not arrive at ${to.name}, although only the other direction is cut`,
  );
}

/** The first link whose rules counted nothing, although no other cut drops its packets before them. */
async function unexplained(cut: Cut, isQuiet: (link: Link) => boolean): Promise<Link | undefined> {
  const quiet = links(cut).filter(isQuiet);
  const shared = await severedByOthers(cut.id, quiet);
  return quiet.find((link) => !shared.includes(link));
}

const links = ({ severed, open }: Cut): Link[] => [...severed, ...open];

async function verifyUnreachable(cut: Cut): Promise<void> {
  const port = portOf[cut.scope];
  for (const [{ from, to }, attempt] of await connectAll(links(cut), port, silentAfterMs)) {
    if (attempt !== 'silent')
      throw new FaultNotVerified(`${from.name} still reaches ${to.name}:${port}`);
  }
}

/** What the rules of one link have counted. */
interface Traffic {
  readonly packets: number;
  /** Packets of connection attempts. */
  readonly attempts: number;
}

async function readTraffic(cut: Cut): Promise<Map<Link, Traffic>> {
  const traffic = await forEachMember(receiversOf(cut), async (to, incoming) => {
    const sources = incoming.map(({ from }) => from.address);
    const rules = await readCounters(to, cut.id, sources);
    return incoming.map((link): [Link, Traffic] => [link, trafficOf(link, rules, cut)]);
  });
  return new Map(traffic.flat());
}

function trafficOf({ from, to }: Link, rules: readonly CountedRule[], { scope }: Cut): Traffic {
  const own = rules.filter(({ source }) => source === from.address);
  if (own.length < rulesPerSource(scope))
    throw new FaultNotVerified(
      `a firewall rule for packets from ${from.name} is missing on ${to.name}`,
    );
  const packets = own.reduce((sum, rule) => sum + rule.packets, 0);
  const attempts = own.find(({ side }) => side !== 'sport')?.packets ?? 0;
  return { packets, attempts };
}

async function readTrafficOfAll(cut: Cut): Promise<Map<Link, Traffic>> {
  const traffic = await readTraffic(cut);
  const quiet = await unexplained(cut, (link) => !traffic.get(link)?.packets);
  if (!quiet) return traffic;
  const { from, to } = quiet;
  throw new FaultNotVerified(
    cut.severed.includes(quiet)
      ? `no packet from ${from.name} was dropped at ${to.name} in 5 s`
      : `no packet from ${from.name} arrived at ${to.name} in 5 s, although only the other direction is cut`,
  );
}

/** The members that get firewall rules, with their incoming links. */
export const receiversOf = (cut: Cut): Map<FaultTarget, Link[]> =>
  Map.groupBy(links(cut), ({ to }) => to);
