import type { Listener } from '../../cluster/fault.ts';

/** The traffic of a rule: etcd's peer port, its client port, or every packet. */
export type PortScope = 'peer' | 'client' | 'all';

export const portOf: Record<PortScope, number> = { peer: 2380, client: 2379, all: 2380 };

/** Each fault has its own chain; the kernel allows names of 28 characters. */
export const chainOf = (fault: string): string => `DRILL_${fault}_IN`;
const jumpTo = (fault: string): string =>
  `INPUT -m comment --comment drill:${fault} -j ${chainOf(fault)}`;

/**
 * Rules that drop packets from `sources` where they arrive. TCP would notice a drop at the sender, and
 * only a counter at the receiver is evidence for one direction. They match both port directions,
 * because either peer may have opened the connection.
 */
export const dropRules = (sources: readonly string[], scope: PortScope): string[] =>
  rulesFor(sources, scope, 'DROP');

/** Rules that count packets from `sources` and let them pass. */
export const countRules = (sources: readonly string[], scope: PortScope): string[] =>
  rulesFor(sources, scope, 'RETURN');

const rulesFor = (
  sources: readonly string[],
  scope: PortScope,
  verdict: 'DROP' | 'RETURN',
): string[] =>
  sources.flatMap((source) =>
    matches(scope).map((match) => `-s ${source}/32${match} -j ${verdict}`),
  );

const matches = (scope: PortScope): string[] =>
  scope === 'all' ? [''] : ['--dport', '--sport'].map((side) => ` -p tcp ${side} ${portOf[scope]}`);

export const rulesPerSource = (scope: PortScope): number => matches(scope).length;

/** Rules that drop client requests over IPv4, except from `members` and from the member itself. */
export const clientRules = (
  members: readonly string[],
  listeners: readonly Listener[],
): string[] => [
  '-i lo -j RETURN',
  ...members.map((member) => `-s ${member}/32 -j RETURN`),
  ...listeners
    .filter(({ ip }) => !ip?.includes(':'))
    .map(({ ip, port }) => `${ip ? `-d ${ip}/32 ` : ''}-p tcp --dport ${port} -j DROP`),
];

export const addChain = (fault: string, rules: readonly string[]): string =>
  addChainTo('filter', chainOf(fault), jumpTo(fault), rules);

/** Adds a chain in one atomic step. Other rules, such as Docker's DNS, stay as they are. */
export const addChainTo = (
  table: 'filter' | 'raw',
  chain: string,
  jump: string,
  rules: readonly string[],
): string =>
  [
    "iptables-restore -w 5 --noflush <<'RULES'",
    `*${table}`,
    `:${chain} - [0:0]`,
    ...rules.map((rule) => `-A ${chain} ${rule}`),
    `-I ${jump}`,
    'COMMIT',
    'RULES',
  ].join('\n');

/** Removes a fault's chain, or what is left of it. */
export const removeChain = (fault: string): string =>
  removeChainFrom('filter', chainOf(fault), jumpTo(fault));

/**
 * Removes a chain and every jump to it. Reads the table to see whether the chain exists: a command also
 * fails if the table is locked, and the rules would stay forever.
 */
export function removeChainFrom(table: 'filter' | 'raw', chain: string, jump: string): string {
  const iptables = `iptables -w 5 -t ${table}`;
  return [
    `rules=$(iptables-save -t ${table}) || exit 1`,
    `while ${iptables} -D ${jump} 2>/dev/null; do :; done`,
    // Fails while a jump is left, so that the undo runs again.
    `if echo "$rules" | grep -q "^:${chain} "; then ${iptables} -F ${chain} && ${iptables} -X ${chain} || exit 1; fi`,
  ].join('; ');
}
