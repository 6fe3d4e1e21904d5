import { readDisks } from '../../backup/disks/read-disks.ts';
import { machineName, type MemberLocation } from '../../cluster/external/identify-members.ts';
import { mayHaveBegunEmpty } from '../../diagnosis/data/began-empty.ts';
import type { Disk } from '../../diagnosis/state/disk.ts';
import { askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { quorum } from '../../facts/quorum.ts';

/** The disks of a cluster that serves, and may have begun without its data. None for any other cluster. */
export async function lookAtDisks(places: readonly MemberLocation[]): Promise<Disk[]> {
  if (!places.some(machineName)) return [];
  const answers = await Promise.all(places.map(({ target }) => askStatus(target)));
  const led = answers.filter(isAnswer).filter(({ status }) => status.leader !== undefined);
  const byLeader = Map.groupBy(led, ({ status }) => `${status.clusterId} ${status.leader}`);
  const serving = [...byLeader.values()].find(({ length }) => length >= quorum(places.length));
  if (!serving?.every(({ status }) => mayHaveBegunEmpty(status))) return [];
  const holders = places.map((place, at) => ({
    place,
    serves: serving.some((each) => each === answers[at]),
  }));
  // Reading a pod adds a container to it for good, which a healthy cluster is spared.
  const isSpared = places.some(({ pod }) => pod) && holders.every(({ serves }) => serves);
  return isSpared ? [] : await readDisks(holders);
}
