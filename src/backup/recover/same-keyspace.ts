import type { SnapshotSource } from '../packed/snapshot-source.ts';
import type { CurrentKeys } from './current-keys.ts';
import { lacksOlderKey } from './renamed-keys.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { EtcdError, needsLogin } from '../../etcd/error.ts';
import { isProxy } from '../../etcd/is-proxy.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';

interface Backup extends SnapshotSource {
  readonly revision: number;
  readonly members: readonly { readonly id: string }[];
  /** Undefined without a manifest. */
  readonly clusterId: string | undefined;
}

/** A reason why the keys of a backup may not belong here, and the flag that confirms that they do. */
interface Doubt {
  readonly text: string;
  readonly flag: 'other-cluster' | 'through-proxy';
}

/** Refuses `--yes` while it is in doubt that the keys of the backup belong here. Without `--yes`, it returns the doubts. */
export async function requireSameKeyspace(
  client: EtcdClient,
  backup: Backup,
  current: CurrentKeys,
  given: Readonly<Record<'yes' | Doubt['flag'], boolean>>,
): Promise<string[]> {
  const doubts = await findDoubts(client, backup, current);
  const open = doubts
    .filter(({ flag }) => !given[flag])
    .map(({ text, flag }) => `${text}, add \`--${flag}\`.`);
  if (given.yes && open.length > 0)
    throw new DrillError(`Nothing was written. ${open.join(' ')}`, exitCode.violated);
  return open;
}

async function findDoubts(
  client: EtcdClient,
  backup: Backup,
  current: CurrentKeys,
): Promise<Doubt[]> {
  const doubts: Doubt[] = [];
  const isOther = backup.clusterId !== undefined && backup.clusterId !== current.clusterId;
  if (isOther)
    doubts.push({
      text: `The backup is of cluster ${backup.clusterId}, and this is cluster ${current.clusterId}. If this cluster was restored from that one, or should get its keys`,
      flag: 'other-cluster',
    });
  // A snapshot has the keys of all namespaces, and a proxy does not tell its own.
  if (await isProxy(client)) {
    const proxy = `${client.target.address} is an \`etcd grpc-proxy\``;
    if (!isOther && (await lacksOlderKey(backup, current)))
      throw new DrillError(
        `${proxy} and seems to have a namespace: it shows a key that is older than the backup, but not in it. Nothing was written. Name a member in \`--endpoints\` instead.`,
      );
    doubts.push({
      text: `${proxy}. If it has a namespace, keys have other names than in the backup: name a member in \`--endpoints\` instead. If it has none`,
      flag: 'through-proxy',
    });
  } else if (backup.clusterId === undefined && (await hasNoneOf(client, backup.members)))
    doubts.push({
      text: 'The backup may be of another cluster: none of its members belong to this one. If this cluster was restored, has replaced every member, or should get these keys',
      flag: 'other-cluster',
    });
  return doubts;
}

/** False if that is unknown: a user may have permission for the prefix only. */
async function hasNoneOf(client: EtcdClient, members: Backup['members']): Promise<boolean> {
  const listed = await openAdmin(client)
    .memberList({ linearizable: false })
    .catch((error: unknown) => {
      if (error instanceof EtcdError && needsLogin(error.details)) return members;
      throw error;
    });
  return members.length > 0 && !listed.some((one) => members.some(({ id }) => id === one.id));
}
