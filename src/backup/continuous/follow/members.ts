import { type EtcdClient, type EtcdTarget, openClient } from '../../../etcd/client.ts';
import { EtcdError } from '../../../etcd/error.ts';
import { findMembers } from '../../../etcd/find-members.ts';
import { DrillError } from '../../../lib/errors.ts';

export type Members = Awaited<ReturnType<typeof openMembers>>;

const readAgainAfterMs = 60_000;

/** The members that a follower can turn to: those that the user has named, and the voters that these list. */
export async function openMembers(readNamed: () => Promise<readonly EtcdTarget[]>) {
  let named = await readNamed();
  let readMs = performance.now();
  let discoveredMs = -Infinity;
  let found: readonly EtcdTarget[] = [];
  const clients = new Map<string, EtcdClient>();
  const isNamed = ({ address }: EtcdTarget): boolean =>
    named.some((each) => each.address === address);
  const all = (): EtcdTarget[] => [...named, ...found.filter((target) => !isNamed(target))];
  const closeAll = (): void => {
    for (const client of clients.values()) client.connection.close();
    clients.clear();
  };
  let hasOldClients = false;
  const readTargets = async (): Promise<void> => {
    if (performance.now() - readMs < readAgainAfterMs) return;
    readMs = performance.now();
    named = await readNamed();
    const { tls, credentials } = named[0] ?? {};
    found = found.map((each) => ({
      ...each,
      ...(tls && each.tls && { tls }),
      ...(credentials && { credentials }),
    }));
    hasOldClients = true;
  };
  return {
    all,
    isNamed,
    /** It stays open, because a login is slow. */
    clientOf(target: EtcdTarget): EtcdClient {
      const client = clients.get(target.address) ?? openClient(target);
      clients.set(target.address, client);
      return client;
    },
    /** Those to take a full backup from, the followed one first. */
    sources(followed: string | undefined): EtcdTarget[] {
      const first = all().filter(({ address }) => address === followed);
      return [...first, ...named.filter(({ address }) => address !== followed)];
    },
    /** Asks for the voters, also the member `from`. Without an answer, the known ones stay. */
    async discover(from: EtcdTarget): Promise<void> {
      if (performance.now() - discoveredMs < readAgainAfterMs) return;
      discoveredMs = performance.now();
      const cluster = await findMembers(isNamed(from) ? named : [from, ...named]).catch(
        (error: unknown) => {
          if (!(error instanceof DrillError || error instanceof EtcdError)) throw error;
        },
      );
      if (cluster === undefined) return;
      const voters = cluster.members.flatMap(({ info, target }) => (info.isLearner ? [] : target));
      const isNew = ({ address }: EtcdTarget) => voters.every((each) => each.address !== address);
      // A member that is down for now keeps the address at which it was found.
      found = [...voters, ...(cluster.missing.length > 0 ? found.filter(isNew) : [])];
    },
    forget({ address }: EtcdTarget): void {
      found = found.filter((each) => each.address !== address);
    },
    /** Certificates, passwords and the addresses of pods change while a follower runs. Throws a `DrillError`. */
    readTargets,
    /** The same, and the next clients use what was read. */
    async readAgain(): Promise<void> {
      await readTargets();
      if (hasOldClients) closeAll();
      hasOldClients = false;
    },
    [Symbol.dispose]: closeAll,
  };
}
