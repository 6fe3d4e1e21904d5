import { createHash } from 'node:crypto';
import { connect } from 'node:net';
import { z } from 'zod';
import { DrillError } from '../../lib/errors.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import type { PlannedMember } from './planned-member.ts';
import { replacement } from './replace-member.ts';

export interface Address {
  readonly text: string;
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** Of an old cluster that shares no address with the plan, so it may keep running. */
  readonly isUnrelated: boolean;
}

/**
 * `running`: etcd, but not of this restore; `restored`: a member that this restore has created on another host;
 * `used`: the same, but a member of this host has run in its cluster before; `accepted`: something that does not say what it is; `silent`: stopped or unreachable; `unresolvable`: the host name has
 * no address.
 */
export type AddressState =
  | 'running'
  | 'restored'
  | 'used'
  | 'accepted'
  | 'refused'
  | 'silent'
  | 'unresolvable';
export interface Probed extends Address {
  readonly answer: AddressState;
}

export const addressesOf = (urls: readonly string[], { isUnrelated = false } = {}): Address[] =>
  [...new Set(urls)].map((url) => {
    const { hostname, port, protocol } = new URL(url);
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    // `URL` omits the default port.
    const usual = protocol === 'https:' ? 443 : 80;
    const text = url.replace(/^http:\/\//, '');
    return { text, url, host, port: port === '' ? usual : Number(port), isUnrelated };
  });

/** Tries to connect to every address. `restored`: the members that this restore creates. */
export const probeAll = (
  addresses: readonly Address[],
  restored: readonly RestoredId[],
): Promise<Probed[]> =>
  Promise.all(
    addresses.map(async (address) => {
      const answer = await answerOf(address);
      return {
        ...address,
        answer: answer === 'accepted' ? await whoIs(address, restored) : answer,
      };
    }),
  );

/**
 * Throws a `DrillError` if an address accepts connections or cannot be checked: a restored cluster must
 * never run next to the old one, even if that is frozen.
 */
export function refuseRunning(
  probed: readonly Probed[],
  {
    oldClusterStopped,
    kubernetes,
  }: {
    readonly oldClusterStopped: boolean;
    readonly kubernetes?: SnapshotSummary['kubernetes'] | undefined;
  },
): void {
  const own = probed.filter(({ isUnrelated }) => !isUnrelated);
  const replace = `To replace one lost member of a running cluster, do not restore it, because it would lose writes that it acknowledged. Replace it: ${replacement([{ id: 'ID', name: 'NAME', peerUrls: ['URL'] }], [], kubernetes)}.`;
  const used = own.find(({ answer }) => answer === 'used');
  if (used !== undefined)
    throw new DrillError(
      `The restored cluster is running at ${used.text}, and a member of this host has already run in it. ${replace}`,
    );
  const running = own.find(
    ({ answer }) => answer === 'running' || (answer === 'accepted' && !oldClusterStopped),
  );
  if (running !== undefined)
    throw new DrillError(
      `${running.text} accepts connections: the old cluster is still running, or something else uses the address. A restore creates a new cluster, so stop all members of the old one first, for good. ` +
        (running.answer === 'running'
          ? ''
          : 'If that is a member that you have just restored, confirm it with `--old-cluster-stopped`. ') +
        replace,
    );
  const unknown = own.find(({ answer }) => answer === 'unresolvable');
  if (unknown !== undefined && !oldClusterStopped)
    throw new DrillError(
      `Cannot check whether a member runs at ${unknown.text}: no address found for ${unknown.host}. If the old cluster is stopped, for example because its pods are down, confirm that with \`--old-cluster-stopped\`.`,
    );
}

/** The addresses at which an old member may run although nothing answers. */
export const silentOf = (probed: readonly Probed[]): string[] =>
  probed
    .filter(({ answer, isUnrelated }) => answer === 'silent' && !isUnrelated)
    .map(({ text }) => text);

/** A member behind a broken link or a firewall is as silent as one that is switched off. */
export function refuseSilent(probed: readonly Probed[]): void {
  const silent = silentOf(probed);
  if (silent.length > 0)
    throw new DrillError(
      `No answer from ${silent.join(', ')}, so the old cluster may still be running there. Make sure that etcd is stopped or its host is switched off, and run again with \`--old-cluster-stopped\`.`,
    );
}

const answersWithinMs = 2000;
/** The host is up, and the port is closed. */
const refusals = new Set(['ECONNREFUSED', 'ECONNRESET']);
const unresolvables = new Set(['ENOTFOUND', 'EAI_AGAIN', 'EAI_FAIL', 'EAI_NONAME', 'EAI_NODATA']);

const answerOf = ({ host, port }: Address): Promise<AddressState> =>
  new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (answer: AddressState): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(answersWithinMs, () => end('silent'));
    socket.once('connect', () => end('accepted'));
    socket.once('error', (error: NodeJS.ErrnoException) => {
      const code = error.code ?? '';
      if (unresolvables.has(code)) end('unresolvable');
      else end(refusals.has(code) ? 'refused' : 'silent');
    });
  });

/** A peer port lists the members, with their ids in decimal. Each announces its client addresses when it first runs. */
const listed = z
  .array(z.object({ id: z.string(), clientURLs: z.array(z.string()).nullish() }))
  .min(1);

/** Asks a peer port for the members of its cluster. */
async function whoIs({ url }: Address, restored: readonly RestoredId[]): Promise<AddressState> {
  try {
    const response = await fetch(new URL('members', `${url}/`), {
      signal: AbortSignal.timeout(answersWithinMs),
    });
    // Beyond 2^53, so JSON would round them.
    const text = (await response.text()).replaceAll(/"id":(\d+)/g, '"id":"$1"');
    const members = listed.parse(JSON.parse(text)).map(({ id, clientURLs }) => ({
      planned: restored.find((each) => each.id === BigInt(id).toString(16)),
      hasRun: (clientURLs ?? []).length > 0,
    }));
    if (members.some(({ planned }) => planned === undefined)) return 'running';
    return members.some(({ planned, hasRun }) => planned?.isLocal && hasRun) ? 'used' : 'restored';
  } catch {
    return 'accepted'; // with TLS, or not etcd
  }
}

interface RestoredId {
  readonly id: string;
  /** It is restored on this host. */
  readonly isLocal: boolean;
}

/** The ids that etcd gives to the members of a restore. */
export const restoredIds = (
  members: readonly Omit<PlannedMember, 'name'>[],
  token: string,
): RestoredId[] =>
  members.map(({ peerUrls, dataDir }) => {
    const hash = createHash('sha1')
      .update(`${peerUrls.toSorted().join('')}${token}`)
      .digest();
    return { id: hash.readBigUInt64BE(0).toString(16), isLocal: dataDir !== undefined };
  });
