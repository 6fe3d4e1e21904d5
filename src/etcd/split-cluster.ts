import { openAdmin } from './admin.ts';
import type { MemberInfo } from './admin-answers.ts';
import { type EtcdTarget, openClient } from './client.ts';

export interface Asked {
  readonly target: EtcdTarget;
  readonly memberId: string;
}

/** Names two endpoints that are separate clusters, although they have one cluster id, by their member lists or revisions. */
export async function findSplit(asked: readonly Asked[]): Promise<string | undefined> {
  if (asked.length < 2) return undefined;
  const all = await Promise.all(asked.map(async (each) => ({ ...each, list: await listOf(each) })));
  // Without itself, the list is unknown, or that of a proxy.
  const known = all.filter(({ list, memberId }) => entryIn(list, memberId) !== undefined);
  for (const one of known)
    for (const { target, memberId, list } of known) {
      const entry = entryIn(one.list, memberId);
      const isCopy =
        memberId === one.memberId &&
        target !== one.target &&
        (entry !== entryIn(list, memberId) || (await goesBack(memberId, one.target, target)));
      if (entry !== undefined && !isCopy) continue;
      const cause = isCopy ? 'restores without `--initial-cluster`' : '`--force-new-cluster`';
      return `${one.target.member} and ${target.member} are separate clusters with one id, as after ${cause}.`;
    }
  return undefined;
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

async function listOf({ target }: Asked): Promise<readonly MemberInfo[]> {
  await using client = openClient(target);
  return await openAdmin(client)
    .memberList({ linearizable: false })
    .catch(() => []);
}

function entryIn(list: readonly MemberInfo[], memberId: string): string | undefined {
  const found = list.find(({ id }) => id === memberId);
  return found && [found.name, ...found.clientUrls].join();
}
