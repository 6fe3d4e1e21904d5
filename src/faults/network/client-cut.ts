import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import {
  type FaultTarget,
  FaultNotVerified,
  type PreparedFault,
  StateNotRestored,
} from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { retryWithin } from '../../lib/wait.ts';
import { shellPhases } from '../define-fault.ts';
import { clientConnections, listenersOf } from './connections.ts';
import { readCounters } from './iptables-counters.ts';
import { addChain, clientRules, portOf, removeChain } from './iptables-rules.ts';
import { readRulesBefore, requireReset, resetStale, verifyRulesRestored } from './revert-cut.ts';

const silentAfterMs = 500;
const answersWithinMs = 3000;
const verifiedWithinMs = 5000;

/**
 * Cuts off `members` from their clients, but not from other members. This machine is a client too, so it
 * must get no answer, and the member's firewall must count dropped packets.
 */
export async function prepareClientCut(
  id: string,
  members: readonly FaultTarget[],
  others: readonly FaultTarget[],
  heal: 'fast' | 'natural',
): Promise<PreparedFault> {
  const rulesBefore = await readRulesBefore(members);
  const answersBefore = await askAll(members, answersWithinMs);
  const answering = members.filter((member) => answersBefore.get(member) === 'answered');
  if (heal === 'fast')
    await Promise.all(answering.map((member) => requireReset(member, portOf.peer)));
  const addresses = [...members, ...others].map(({ address }) => address);
  const injectOn = (member: FaultTarget): string =>
    addChain(id, clientRules(addresses, listenersOf(member)));
  const undo = removeChain(id);

  return {
    ...shellPhases(...members.map((target) => ({ target, inject: injectOn(target), undo }))),

    async verify() {
      const mute = members.find((member) => !answering.includes(member));
      if (mute)
        throw new FaultNotVerified(`${mute.name} did not answer clients before the cut either`);
      await verifyNoAnswers(members);
      return Promise.all(
        members.map((member) => retryWithin(verifiedWithinMs, () => verifyDropping(member, id))),
      );
    },

    async verifyActive(check) {
      const before = await Promise.all(members.map((member) => countDropped(member, id)));
      if (check !== 'last') return;
      await verifyNoAnswers(members);
      const after = await Promise.all(members.map((member) => countDropped(member, id)));
      const idle = members.find((_, index) => (after[index] ?? 0) <= (before[index] ?? 0));
      if (idle) throw new FaultNotVerified(`the rules on ${idle.name} let client packets pass`);
    },

    async verifyHealed() {
      const evidence = await verifyRulesRestored(id, rulesBefore);
      if (heal === 'fast') {
        for (const member of members)
          evidence.push(await resetStale(member, clientConnections(member), 'client'));
      }
      return [
        ...evidence,
        ...(await retryWithin(verifiedWithinMs, () => verifyAnswers(answering))),
      ];
    },
  };
}

const askAll = async (
  members: readonly FaultTarget[],
  withinMs: number,
): Promise<Map<FaultTarget, Answer>> =>
  new Map(
    await Promise.all(
      members.map(async (member) => {
        const { name, clientAddress, hasTls } = member;
        if (clientAddress === undefined)
          throw new DrillError(
            `The client address of ${name} is unknown, so the cut cannot be verified.`,
          );
        return [member, await probeClientPort(clientAddress, withinMs, hasTls)] as const;
      }),
    ),
  );

async function verifyNoAnswers(members: readonly FaultTarget[]): Promise<void> {
  for (const [{ name }, answer] of await askAll(members, silentAfterMs))
    if (answer === 'answered') throw new FaultNotVerified(`${name} still answers clients`);
}

async function countDropped(member: FaultTarget, id: string): Promise<number> {
  const rules = (await readCounters(member, id)).filter(({ verdict }) => verdict === 'DROP');
  if (rules.length > 0) return rules.reduce((sum, { packets }) => sum + packets, 0);
  throw new FaultNotVerified(`the firewall rule against clients is missing on ${member.name}`);
}

async function verifyDropping(member: FaultTarget, id: string): Promise<string> {
  const { name, clientAddress, clientListeners } = member;
  const packets = await countDropped(member, id);
  if (packets === 0) throw new FaultNotVerified(`no client packet was dropped at ${name} in 5 s`);
  // On an external cluster these are real, such as an API server beside etcd.
  const spared = clientListeners
    ? '; not cut off: IPv6, and clients on the machines of members'
    : '';
  return `clients → ${name}: ${packets} packets dropped at ${name}, no answer from ${clientAddress} (before: answered)${spared}`;
}

/** A refused connection is enough: etcd may be down. */
async function verifyAnswers(members: readonly FaultTarget[]): Promise<string[]> {
  return [...(await askAll(members, answersWithinMs))].map(([{ name }, answer]) => {
    if (answer === 'silent')
      throw new StateNotRestored(`${name} does not answer clients after the heal`);
    return `${name} ${answer === 'answered' ? 'answers clients again' : 'refuses clients: etcd may be down'}`;
  });
}

/** `refused`: the connection ended without a byte. */
type Answer = 'answered' | 'refused' | 'silent';

/**
 * Sends a request to a member's client port and waits for the first byte. An open connection alone means
 * nothing: Docker's proxy accepts it even if the container does not.
 */
function probeClientPort(clientAddress: string, withinMs: number, hasTls = false): Promise<Answer> {
  const { hostname, port } = new URL(`http://${clientAddress}`);
  const place = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) };
  return new Promise((resolve) => {
    // A handshake is an answer, whoever the certificate is for.
    const socket = hasTls ? connectTls({ ...place, rejectUnauthorized: false }) : connect(place);
    const timer = setTimeout(() => end('silent'), withinMs);
    const end = (answer: Answer): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    if (hasTls) socket.on('secureConnect', () => end('answered'));
    else socket.on('connect', () => socket.write('GET /version HTTP/1.0\r\n\r\n'));
    socket.on('data', () => end('answered'));
    socket.on('error', () => end('refused'));
    socket.on('end', () => end('refused'));
  });
}
