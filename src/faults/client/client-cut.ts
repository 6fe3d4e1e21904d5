import type { Client } from '../../cluster/client.ts';
import {
  FaultNotVerified,
  type FaultTarget,
  type HealableFault,
  type PreparedFault,
  StateNotRestored,
} from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { retryWithin } from '../../lib/wait.ts';
import { shellPhases } from '../define-fault.ts';
import { connect } from '../network/connections.ts';
import { readCounters, readRules } from '../network/iptables-counters.ts';
import {
  addChain,
  addChainTo,
  dropRules,
  portOf,
  removeChain,
  removeChainFrom,
} from '../network/iptables-rules.ts';
import { readRulesBefore, resetStale, verifyRulesRestored } from '../network/revert-cut.ts';
import { onClient, verifyAddresses } from './on-client.ts';

const silentAfterMs = 500;
const answersWithinMs = 3000;

/** Drops all packets between a client and members or other clients. It stays cut off if its container restarts. */
export function clientCut(client: Client, from: readonly (Member | Client)[]): HealableFault {
  const peers = from.filter((peer) => peer !== client);
  if (peers.length === 0)
    throw new DrillError(
      `There is nothing to cut ${client.name} off from. Name members or other clients.`,
    );
  const names = nameList(peers);
  return {
    ...onClient('client-cut', client, { from: names }),
    title: `Cut off ${client.name} from ${names}`,
    effect: `${client.name} was cut off from ${names}`,
    ...(peers.some((peer) => !('sidecar' in peer)) && { traits: ['parts-client'] }),
    prepare: async (id) =>
      prepare(
        id,
        client,
        await Promise.all(peers.map(async (peer) => ('sidecar' in peer ? peer.sidecar() : peer))),
      ),
  };
}

/** Both directions are dropped at the peers: a client that loses etcd often exits, and its rules would end with it. */
async function prepare(
  id: string,
  client: Client,
  peers: readonly FaultTarget[],
): Promise<PreparedFault> {
  const [own, addresses, rulesBefore] = await Promise.all([
    client.sidecar(),
    client.addresses(),
    readRulesBefore(peers),
  ]);
  const out = `DRILL_${id}_OUT`;
  const jump = `OUTPUT -m comment --comment drill:${id} -j ${out}`;
  const outgoing = addresses.map((address) => `-d ${address}/32 -j DROP`);
  const inject = `set -e\n${addChain(id, dropRules(addresses, 'all'))}\n${addChainTo('filter', out, jump, outgoing)}`;
  const undo = `${removeChain(id)}; ${removeChainFrom('filter', out, jump)}`;
  const hasOutgoing = async (peer: FaultTarget): Promise<boolean> =>
    (await readRules(peer)).some((rule) => rule.endsWith(`-j ${out}`));
  const countDropped = async (peer: FaultTarget): Promise<number> => {
    if (!(await hasOutgoing(peer)))
      throw new FaultNotVerified(`the firewall rules of ${id} are missing on ${peer.name}`);
    const rules = await readCounters(peer, id, addresses);
    return rules.reduce((sum, { packets }) => sum + packets, 0);
  };
  const [unreachedBefore] = await silentFor(own, peers, answersWithinMs);

  return {
    ...shellPhases(...peers.map((target) => ({ target, inject, undo }))),

    async verify() {
      if (unreachedBefore)
        throw new FaultNotVerified(`${client.name} did not reach ${unreachedBefore.name} before`);
      const silent = await silentFor(own, peers, silentAfterMs);
      return Promise.all(
        peers.map(async (peer) => {
          const packets = await countDropped(peer);
          if (!silent.includes(peer) || packets === 0)
            throw new FaultNotVerified(`${client.name} still reaches ${peer.name}`);
          return `${client.name} ↔ ${peer.name}: ${packets} packets dropped at ${peer.name}, and no answer (before: answered)`;
        }),
      );
    },

    verifyActive: () =>
      Promise.all([verifyAddresses(client, addresses), ...peers.map(countDropped)]),

    async verifyHealed() {
      for (const peer of peers)
        if (await hasOutgoing(peer)) throw new Error(`${peer.name} still has rules of the cut`);
      const evidence = await verifyRulesRestored(id, rulesBefore);
      const stale = `( ${addresses.map((address) => `dst ${address}`).join(' or ')} )`;
      for (const peer of peers) evidence.push(await resetStale(peer, stale, 'client'));
      const reached = await retryWithin(answersWithinMs, () => verifyReached(client, peers));
      return [...evidence, reached];
    },
  };
}

/** A refused connection is an answer, too, so the port does not matter. */
async function silentFor(
  from: FaultTarget,
  targets: readonly FaultTarget[],
  withinMs: number,
): Promise<FaultTarget[]> {
  const addresses = targets.map(({ address }) => address);
  const attempts = await connect(from, addresses, portOf.client, withinMs);
  return targets.filter(({ address }) => attempts.get(address) === 'silent');
}

async function verifyReached(client: Client, peers: readonly FaultTarget[]): Promise<string> {
  const [address] = await client.addresses();
  if (address === undefined) return `${client.name} is down, so its links were not tried`;
  for (const peer of peers) {
    const attempts = await connect(peer, [address], portOf.client, silentAfterMs);
    if (attempts.get(address) === 'silent')
      throw new StateNotRestored(`${peer.name} still cannot reach ${client.name}`);
  }
  return `${client.name} and ${nameList(peers)} reach each other again`;
}
