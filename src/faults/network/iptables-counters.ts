import { type FaultTarget, FaultNotVerified } from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { chainOf } from './iptables-rules.ts';

/** One rule of a fault's chain, with the number of packets that matched it. */
export interface CountedRule {
  readonly source?: string;
  /** The port that it matches, if any. */
  readonly side?: 'dport' | 'sport';
  readonly verdict: string;
  readonly packets: number;
}

/**
 * Reads the rules of a fault's chain. Throws `FaultNotVerified` if the chain is not in use, or if
 * another rule before it may accept packets from one of `sources` (default: from anywhere).
 */
export async function readCounters(
  target: FaultTarget,
  fault: string,
  sources: readonly (string | undefined)[] = [undefined],
): Promise<CountedRule[]> {
  const rules = await readFilterRules(target);
  const chain = chainOf(fault);
  const input = rules.filter((rule) => rule.chain === 'INPUT');
  const jump = input.findIndex((rule) => rule.target === chain);
  if (jump < 0)
    throw new FaultNotVerified(`the firewall rules of ${fault} are missing on ${target.name}`);
  const bypass = input
    .slice(0, jump)
    .find((rule) => sources.some((source) => mayAccept(rule, source, rules)));
  if (bypass)
    throw new FaultNotVerified(
      `another firewall rule on ${target.name} accepts packets before ${fault} can drop them: \`${bypass.text}\``,
    );
  return rules
    .filter((rule) => rule.chain === chain)
    .map(({ source, text, target: verdict, packets }) => {
      const side = /--([ds]port) /.exec(text)?.[1] as CountedRule['side'];
      return {
        verdict,
        packets,
        ...(source === undefined ? {} : { source: source.replace('/32', '') }),
        ...(side === undefined ? {} : { side }),
      };
    });
}

/** The addresses of the peers whose packets a cut other than `fault` drops at `target`. */
export async function sourcesCutByOthers(target: FaultTarget, fault: string): Promise<string[]> {
  const rules = await readFilterRules(target);
  const chains = rules.flatMap((rule) => (rule.chain === 'INPUT' ? rule.target : []));
  const others = chains.filter((chain) => chain.startsWith('DRILL_') && chain !== chainOf(fault));
  // A cut from clients drops no packets by their source.
  return rules.flatMap(({ chain, source, target: verdict }) =>
    others.includes(chain) && verdict === 'DROP' && source ? source.replace('/32', '') : [],
  );
}

/** The member's firewall rules that do not belong to a fault, without counters. */
export const foreignRules = async (target: FaultTarget): Promise<string[]> =>
  (await readRules(target)).filter((rule) => !/\bDRILL_\w+/.test(rule));

export const hasRulesOf = async (target: FaultTarget, fault: string): Promise<boolean> =>
  (await readRules(target)).some((rule) => rule.split(' ').includes(chainOf(fault)));

/** The rules and chains of a table, without counters. */
export async function readRules(
  { name, session }: FaultTarget,
  table: 'filter' | 'raw' = 'filter',
): Promise<string[]> {
  const saved = await session.must(`iptables-save -t ${table}`);
  if (/^# Table .* is incompatible/m.test(saved))
    throw new DrillError(
      `\`iptables\` cannot read the rules of nftables in \`table ip ${table}\` on ${name}. Move them to a table with another name.`,
    );
  return saved
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.replace(/^:(\S+)/, '-N $1').replace(/ \[\d+:\d+\]$/, ''));
}

/** A rule as `iptables-save -c` prints it. */
interface FilterRule {
  readonly chain: string;
  readonly source: string | undefined;
  /** The chain or verdict that it jumps to; empty if it only counts. */
  readonly target: string;
  readonly packets: number;
  readonly text: string;
}

async function readFilterRules({ session }: FaultTarget): Promise<FilterRule[]> {
  const saved = await session.must('iptables-save -c -t filter');
  return saved.split('\n').flatMap((line): FilterRule[] => {
    const [, packets, text = '', chain = ''] = /^\[(\d+):\d+\] (-A (\S+).*)$/.exec(line) ?? [];
    if (packets === undefined) return [];
    const source = /(?<!! )-s (\S+)/.exec(text)?.[1];
    const target = / -[jg] (\S+)/.exec(text)?.[1] ?? '';
    return [{ chain, source, target, packets: Number(packets), text }];
  });
}

/**
 * Whether a rule may accept a TCP packet from `source`, so that later rules do not see it. Considers only
 * source and protocol, so when in doubt the answer is yes.
 */
function mayAccept(
  rule: FilterRule,
  source: string | undefined,
  rules: readonly FilterRule[],
): boolean {
  if (rule.source !== undefined && source !== undefined && !covers(rule.source, source))
    return false;
  const protocol = / -p (\S+)/.exec(rule.text)?.[1] ?? 'tcp';
  if (protocol !== 'tcp' || rule.target.startsWith('DRILL_')) return false;
  if (rule.target === 'ACCEPT' || (rule.target === 'RETURN' && rule.chain === 'INPUT')) return true;
  return rules.some((inner) => inner.chain === rule.target && mayAccept(inner, source, rules));
}

/** Whether a network such as `10.0.0.0/8` contains an address. */
function covers(network: string, address: string): boolean {
  const [base = '', bits = '32'] = network.split('/');
  const shift = 2 ** (32 - Number(bits));
  return Math.floor(asNumber(base) / shift) === Math.floor(asNumber(address) / shift);
}

const asNumber = (address: string): number =>
  address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
