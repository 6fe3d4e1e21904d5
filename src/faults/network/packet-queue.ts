import { readFileSync } from 'node:fs';
import { type FaultTarget, FaultNotVerified, StateNotRestored } from '../../cluster/fault.ts';
import { alreadyShaped, linkNumber } from './fault-number.ts';
import { readRules } from './iptables-counters.ts';
import { addChainTo, removeChainFrom } from './iptables-rules.ts';
import type { NoShaper, ShapedLink, Shaper } from './shape.ts';
import type { QueuePlan } from './shape.ts';

/** Lets all packets pass at once. */
export const passAll: QueuePlan = {
  delayMs: 0,
  jitterMs: 0,
  distribution: 'uniform',
  loss: 0,
  burst: 1,
};

const program = readFileSync(new URL('./packet-queue.pl', import.meta.url), 'utf8');

/**
 * Hands packets to a process next to the member, which tells the kernel when to send or drop each one. If
 * the process dies, packets pass. The rules are in the raw table, because connection tracking would drop
 * packets of one connection that wait together.
 */
export async function packetQueue(
  fault: string,
  from: FaultTarget,
  links: readonly ShapedLink[],
): Promise<Shaper | NoShaper> {
  const queued = queuedLinks(fault, links);
  if (queued === undefined) return { why: 'a packet queue cannot do this' };
  const refusal = await tryQueue(fault, from, queued);
  if (refusal !== undefined) return { why: `it has no packet queue (${refusal})` };
  const before = await readRules(from, 'raw');
  const taken = links.find(({ to }) =>
    before.some((rule) => isOwn(rule) && rule.includes(` -d ${to.address}/32 `)),
  );
  if (taken) throw alreadyShaped(taken);
  return {
    by: 'packet queue',
    inject: injectScript(fault, queued),
    undo: undoScript(fault),
    countPackets: () => countPackets(fault, from, links),
    async verifyGone() {
      const now = await readRules(from, 'raw');
      if (now.some((rule) => rule.includes(chainOf(fault))))
        throw new Error(`${from.name} still has firewall rules of ${fault}`);
      if ((await from.session.run(`pgrep -f '${processOf(fault)}'`)).code === 0)
        throw new Error(`the packet queue of ${fault} still runs on ${from.name}`);
      const lost = before.find((rule) => !isOwn(rule) && !now.includes(rule));
      if (lost !== undefined)
        throw new StateNotRestored(`the firewall rule \`${lost}\` is missing on ${from.name}`);
    },
  };
}

interface QueuedLink {
  readonly link: ShapedLink;
  readonly queue: number;
  /** The queue and its plan, as the program takes them. */
  readonly argument: string;
}

/** Undefined if a packet queue cannot shape one of the links. */
function queuedLinks(fault: string, links: readonly ShapedLink[]): QueuedLink[] | undefined {
  const queued = links.flatMap((link, index) => {
    if (link.queue === undefined) return [];
    const queue = linkNumber(fault, index);
    const { delayMs, jitterMs, distribution, loss, burst } = link.queue;
    const [delayUs, jitterUs] = [delayMs, jitterMs].map((ms) => Math.round(ms * 1000));
    const argument = [queue, delayUs, jitterUs, distribution, loss, burst].join(':');
    return [{ link, queue, argument }];
  });
  return queued.length === links.length ? queued : undefined;
}

const chainOf = (fault: string): string => `DRILL_${fault}_OUT`;
const isOwn = (rule: string): boolean => /\bDRILL_\w+_OUT\b/.test(rule);
const jumpTo = (fault: string): string =>
  `OUTPUT -m comment --comment drill:${fault} -j ${chainOf(fault)}`;
const programOf = (fault: string): string => `/run/drill/queue-${fault}.pl`;
/** Matches only this fault's process. */
const processOf = (fault: string): string => `^perl ${programOf(fault)} `;

const install = (fault: string): string =>
  `cat >${programOf(fault)} <<'PROGRAM'\n${program}\nPROGRAM`;

/** Binds the queues and adds a rule that no packet reaches; returns the error, if any. */
async function tryQueue(
  fault: string,
  { session }: FaultTarget,
  queued: readonly QueuedLink[],
): Promise<string | undefined> {
  const chain = `DRILL_try_${fault}`;
  const { code, stderr } = await session.run(
    `${install(fault)}
    perl ${programOf(fault)} --try ${queued.map(({ argument }) => argument).join(' ')} &&
    iptables -w 5 -t raw -N ${chain} && {
      iptables -w 5 -t raw -A ${chain} -j NFQUEUE --queue-num 1 --queue-bypass; code=$?
      iptables -w 5 -t raw -F ${chain}; iptables -w 5 -t raw -X ${chain}; [ $code -eq 0 ]
    }; code=$?; rm -f ${programOf(fault)}; exit $code`,
  );
  return code === 0 ? undefined : stderr.trim().split('\n', 1)[0];
}

/** Starts the process before it adds the rules: without it, packets would pass. */
const injectScript = (fault: string, queued: readonly QueuedLink[]): string =>
  [
    install(fault),
    `perl ${programOf(fault)} ${queued.map(({ argument }) => argument).join(' ')} || exit 1`,
    addChainTo(
      'raw',
      chainOf(fault),
      jumpTo(fault),
      queued.map(
        ({ link, queue }) =>
          `-d ${link.to.address}/32 -j NFQUEUE --queue-num ${queue} --queue-bypass`,
      ),
    ),
  ].join('\n');

/** Removes the rules before it ends the process, which then sends the packets that it holds. */
function undoScript(fault: string): string {
  const process = `-f '${processOf(fault)}'`;
  return [
    removeChainFrom('raw', chainOf(fault), jumpTo(fault)),
    `pkill ${process}; for i in 1 2 3 4 5 6 7 8 9 10; do pgrep ${process} >/dev/null || break; sleep 0.1; done`,
    `pkill -KILL ${process}; rm -f ${programOf(fault)}`,
  ].join('; ');
}

async function countPackets(
  fault: string,
  { name, session }: FaultTarget,
  links: readonly ShapedLink[],
): Promise<ReadonlyMap<ShapedLink, number>> {
  if ((await session.run(`pgrep -f '${processOf(fault)}'`)).code !== 0)
    throw new FaultNotVerified(`the packet queue of ${fault} does not run on ${name}`);
  const { code, stdout } = await session.run(
    `iptables -w 5 -t raw -C ${jumpTo(fault)} && iptables -w 5 -t raw -nvxL ${chainOf(fault)}`,
  );
  if (code !== 0)
    throw new FaultNotVerified(`the firewall rules of ${fault} are missing on ${name}`);
  return new Map(
    links.map((link): [ShapedLink, number] => {
      const line = stdout.split('\n').find((each) => each.split(/\s+/).includes(link.to.address));
      if (line === undefined)
        throw new FaultNotVerified(
          `the firewall rule for packets to ${link.to.name} is missing on ${name}`,
        );
      return [link, Number(/^\s*(\d+)/.exec(line)?.[1])];
    }),
  );
}
