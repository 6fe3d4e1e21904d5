import { setTimeout as pause } from 'node:timers/promises';
import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import type { EtcdClient } from '../etcd/client.ts';
import { type RecordedClientOptions, recordedClient } from '../load/recorded-client.ts';
import { isWrite, type Outcome, type Request } from '../record/history/operation.ts';
import { ownKeysClient, writesOwnKeys } from './own-keys.ts';
import { requireRequest } from './require-request.ts';

const originals = new WeakMap<EtcdClient, EtcdClient>();
const withheld = new WeakSet<EtcdClient>();

/**
 * Until disposed, also records what a scenario changes with `member.client`: checks would blame etcd for a write that the
 * history lacks. With `hasOthers`, the history has only the keys of drill.
 */
export function recordDirectWrites(
  cluster: Pick<Cluster, 'members' | 'onMembership'>,
  options: RecordedClientOptions,
  hasOthers: boolean,
): Disposable {
  let isOver = false;
  const isRecorded = (request: Request): boolean =>
    !isOver &&
    (hasOthers
      ? writesOwnKeys(request) || request.kind.startsWith('lease-')
      : request.kind !== 'range');
  const record = hasOthers ? ownKeysClient : recordedClient;
  const follow = (): void => {
    for (const { client } of cluster.members) {
      if (originals.has(client)) continue;
      const { perform } = client;
      const original: EtcdClient = {
        ...client,
        perform: (request, call) =>
          withheld.has(client) && isWrite(request) ? notSent() : perform(request, call),
      };
      originals.set(client, original);
      client.perform = async (asked, call) => {
        const request = requireRequest(asked);
        return isRecorded(request)
          ? record(original, { ...options, ...call }).perform(request)
          : original.perform(request, call);
      };
    }
  };
  follow();
  cluster.onMembership(follow);
  return { [Symbol.dispose]: () => void (isOver = true) };
}

/** Until disposed, no write of the scenario is sent. They fail rather than wait, because the scenario may wait for them. */
export function withholdWrites(members: readonly Pick<Member, 'client'>[]): Disposable {
  const clients = members.map(({ client }) => client);
  for (const client of clients) withheld.add(client);
  return { [Symbol.dispose]: () => clients.forEach((client) => withheld.delete(client)) };
}

export const whyWithheld = 'drill sends no write until it has read the state of the new cluster';

async function notSent(): Promise<Outcome> {
  await pause(50); // a loop that tries again at once would leave no time for anything else
  return { status: 'never-sent', error: { code: -1, message: whyWithheld } };
}

/** The client of a member, for callers that record their requests themselves. */
export const unrecorded = ({ client }: Pick<Member, 'client'>): EtcdClient =>
  originals.get(client) ?? client;
