import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import { listed } from '../../lib/listed.ts';

/**
 * Says which endpoints are separate clusters although they have one member id. Hosts get the same ids if each restores
 * a snapshot without `--initial-cluster`; then each lists its own name and addresses for that id.
 */
export async function separateWithSameIds(
  asked: readonly { readonly target: EtcdTarget; readonly memberId: string }[],
): Promise<string | undefined> {
  for (const [id, group] of Map.groupBy(asked, ({ memberId }) => memberId)) {
    if (group.length === 1) continue;
    const byEntry = new Map<string, string>();
    for (const { target } of group) {
      await using client = openClient(target);
      const members = await openAdmin(client)
        .memberList({ linearizable: false })
        .catch(() => []);
      const own = members.find((each) => each.id === id);
      if (own) byEntry.set([own.name, ...own.clientUrls].join(), target.member);
    }
    if (byEntry.size > 1)
      return `${listed([...byEntry.values()])} have the same ids, but are separate clusters, as after restores without \`--initial-cluster\`.`;
  }
  return undefined;
}
