import { type Access, openClient, type EtcdClient } from '../etcd/client.ts';
import type { LoadTarget } from './load-target.ts';

/** One client per member, opened when it is first used and closed at the end. */
export interface Connections {
  /** The clients of `targets`, in order. A member that was absent from the last call gets a new one. */
  to(targets: readonly LoadTarget[]): EtcdClient[];
  close(): Promise<void>;
}

export function openConnections(
  accessTo: (target: LoadTarget) => Access | undefined = ({ application }) => application,
): Connections {
  const opened: EtcdClient[] = [];
  let present = new Map<string, EtcdClient>();
  const open = (target: LoadTarget): EtcdClient => {
    const { name, address } = target;
    const client = openClient({ member: name, address, ...accessTo(target) });
    opened.push(client);
    return client;
  };
  return {
    to(targets) {
      present = new Map(
        targets.map((target) => [target.name, present.get(target.name) ?? open(target)]),
      );
      return [...present.values()];
    },
    async close() {
      for (const client of opened) await client[Symbol.asyncDispose]();
    },
  };
}
