import type { FaultTarget, HealableFault, PreparedFault } from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { choice } from '../../lib/parameters.ts';
import { defineFault, onlyTarget, happenedTo, shellPhases } from '../define-fault.ts';
import { prepareClientCut } from './client-cut.ts';
import {
  type CutShape,
  type Direction,
  bridge,
  majoritiesRing,
  openDirections,
  twoSides,
} from './cut-shapes.ts';
import { addChain, countRules, dropRules, portOf, removeChain } from './iptables-rules.ts';
import { isDown, type Link, linksWith } from './member-links.ts';
import { tryLinks } from './other-cuts.ts';
import {
  readRulesBefore,
  requireReset,
  resetPeers,
  verifyReconnected,
  verifyRulesRestored,
} from './revert-cut.ts';
import { type Cut, receiversOf, verifyCut, verifyRules, verifyStillCut } from './verify-cut.ts';

/** The options of a cut along any shape. */
interface CutOptions {
  readonly scope?: 'peer' | 'all';
  readonly heal?: 'fast' | 'natural';
}

type CutFault = Omit<HealableFault, 'name' | 'undo'>;

const external = ['address', 'network', 'iptables', 'perl', 'ss'] as const;

/** Drops packets where they arrive, so that both directions can be cut and verified separately. */
export const partition = defineFault({
  name: 'partition',
  summary: 'Drop packets between members, or between members and their clients.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN',
  external,
  on: 'links',
  parameters: {
    shape: choice(
      ['sides', 'bridge', 'ring'],
      'sides',
      'sides: targets against peers; bridge: the target connects two halves; ring: each target reaches a different majority',
    ),
    direction: choice(
      ['both', 'inbound', 'outbound'],
      'both',
      'drop packets in both directions, to the targets, or from the targets',
    ),
    scope: choice(
      ['peer', 'client', 'all'],
      'peer',
      'drop peer traffic, client requests, or all packets between members',
    ),
    heal: choice(
      ['fast', 'natural'],
      'fast',
      'reset broken connections at once, or leave them to TCP',
    ),
  },
  create(sideA, sideB, { shape, scope, direction, heal }): CutFault {
    if (shape === 'sides') {
      const sides = twoSides(sideA, sideB, direction);
      return scope === 'client'
        ? cutClients(sideA, sideB, direction, heal)
        : cutLinks(sides, { scope, heal });
    }
    if (scope === 'client' || direction !== 'both')
      throw new DrillError(
        `\`shape=${shape}\` does not support \`scope=${scope}\` with \`direction=${direction}\`: use \`shape=sides\`.`,
      );
    if (shape === 'ring') return cutLinks(majoritiesRing(sideA), { scope, heal });
    const half = Math.floor(sideB.length / 2);
    const joint = onlyTarget('A bridge', sideA);
    return cutLinks(bridge(joint, sideB.slice(0, half), sideB.slice(half)), { scope, heal });
  },
});

/** A partition along any shape (`twoSides`, `bridge`, `majoritiesRing`). */
export const partitionAlong = (
  shape: CutShape<FaultTarget>,
  options: CutOptions = {},
): HealableFault => ({ name: 'partition', undo: 'leased', external, ...cutLinks(shape, options) });

function cutLinks(
  { title, effect = 'links between members were cut', direction, links }: CutShape<FaultTarget>,
  { scope = 'peer', heal = 'fast' }: CutOptions,
): CutFault {
  const oneWay = direction === 'both' ? '' : `${direction} `;
  return {
    title: `${title} (${scope === 'all' ? `all ${oneWay}` : `${oneWay}peer `}traffic)`,
    effect,
    targets: [...new Set(links.flatMap(({ from, to }) => [from, to]))],
    parameters: { scope, direction, heal },
    scope,
    links: links.map(({ from, to }) => [from.name, to.name]),
    prepare: (id) => prepare({ id, scope, severed: links, open: openDirections(links) }, heal),
  };
}

function cutClients(
  members: readonly FaultTarget[],
  others: readonly FaultTarget[],
  direction: Direction,
  heal: 'fast' | 'natural',
): CutFault {
  if (direction !== 'both')
    throw new DrillError(
      `A cut from clients has no direction, but got \`${direction}\`: leave it out.`,
    );
  return {
    title: `Cut off ${nameList(members)} from clients`,
    effect: happenedTo(members, `cut off from ${members.length === 1 ? 'its' : 'their'} clients`),
    external: [...external, 'clients'],
    targets: members,
    parameters: { scope: 'client', direction, heal },
    scope: 'client',
    links: members.map(({ name }) => ['clients', name]),
    prepare: (id) => prepareClientCut(id, members, others, heal),
  };
}

async function prepare(cut: Cut, heal: 'fast' | 'natural'): Promise<PreparedFault> {
  const { id, scope, severed, open } = cut;
  const port = portOf[scope];
  const receivers = receiversOf(cut);
  const rulesBefore = await readRulesBefore([...receivers.keys()]);
  const links = [...severed, ...open];
  const down = links.map(({ to }) => to).filter(isDown);
  const before = await tryLinks(id, links, port);
  const [reachable] = linksWith(before, 'open');
  if (heal === 'fast' && reachable) await requireReset(reachable.to, port);

  const rulesFor = (incoming: readonly Link[]): string[] => {
    const sources = (some: readonly Link[]): string[] =>
      incoming.filter((link) => some.includes(link)).map(({ from }) => from.address);
    return [...dropRules(sources(severed), scope), ...countRules(sources(open), scope)];
  };
  return {
    ...shellPhases(
      ...[...receivers].map(([target, incoming]) => ({
        target,
        inject: addChain(id, rulesFor(incoming)),
        undo: removeChain(id),
      })),
    ),
    verify: () => verifyCut(cut, before, down),
    verifyActive: (check) => (check === 'last' ? verifyStillCut(cut) : verifyRules(cut)),
    async verifyHealed() {
      const evidence = await verifyRulesRestored(id, rulesBefore);
      if (heal === 'fast') evidence.push(...(await resetPeers(links)));
      const passed = linksWith(before, 'open', 'cut');
      return [...evidence, ...(await verifyReconnected(id, passed, port))];
    },
  };
}
