import { openAdmin, patientMs } from './admin.ts';
import { type EtcdTarget, openClient } from './client.ts';

export interface Asked {
  readonly target: EtcdTarget;
  readonly memberId: string;
  readonly leader?: string | undefined;
}

/** Names two endpoints that are separate clusters, although they have one cluster id, by their member lists or revisions. */
export async function findSplit(asked: readonly Asked[]): Promise<string | undefined> {
  const known = asked.length < 2 ? [] : await withLists(asked);
  for (const one of known)
    for (const { target, memberId, list } of known) {
      const entry = one.list.get(memberId);
      const isCopy =
        memberId === one.memberId &&
        target !== one.target &&
        (entry !== list.get(memberId) || (await goesBack(memberId, one.target, target)));
      if (entry !== undefined && !isCopy) continue;
      const cause = isCopy ? 'restores without `--initial-cluster`' : '`--force-new-cluster`';
      return `${one.target.member} and ${target.member} are separate clusters with one id, as after ${cause}.`;
    }
  return undefined;
}

/** Ids of the members that do not list another leader. One that was only just added or removed leads no separate cluster. */
export async function splitOff(asked: readonly Asked[]): Promise<string[]> {
  const rivalsOf = ({ leader }: Asked): Asked[] =>
    asked.filter((each) => leader && each.leader === each.memberId && each.leader !== leader);
  return (await withLists(asked.filter((each) => rivalsOf(each).length > 0)))
    .filter((each) => rivalsOf(each).some(({ memberId }) => !each.list.has(memberId)))
    .map(({ memberId }) => memberId);
}

/** `--force-new-cluster` keeps the ids of the cluster and of the member, so only member lists tell. */
async function withLists(asked: readonly Asked[]) {
  const all = asked.map(async (each) => {
    await using client = openClient(each.target);
    const members = await openAdmin(client)
      .memberList({ linearizable: false }, patientMs)
      .catch(() => []);
    const list = new Map(
      members.map(({ id, name, clientUrls }) => [id, [name, ...clientUrls].join()]),
    );
    // Without itself, the list is unknown, or that of a proxy.
    return list.has(each.memberId) ? { ...each, list } : [];
  });
  return (await Promise.all(all)).flat();
}

/** The revision of a member never falls, whichever address leads to it. */
async function goesBack(memberId: string, ...targets: readonly EtcdTarget[]): Promise<boolean> {
  const revisions: number[] = [];
  for (const target of targets) {
    await using client = openClient(target);
    const status = await openAdmin(client)
      .status()
      .catch(() => undefined); // without an answer, nothing tells the two apart
    if (status?.memberId === memberId) revisions.push(status.revision);
  }
  const [first = 0, second = first] = revisions;
  return second < first;
}
