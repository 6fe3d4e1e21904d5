import { quorum } from '../../../facts/quorum.ts';
import { type Evidence, type Folder, isIntact } from '../evidence.ts';
import type { Judgement } from './judge.ts';

/**
 * The voters that would start from their own files, and the others, by their names in the cluster. `serving` names the
 * folders of members that run, whose `*.snap` files are not copied.
 */
export function startable(
  { folders, judgement }: Evidence & { readonly judgement: Judgement },
  serving: readonly string[] = [],
) {
  const { voters, witnesses, standings } = judgement;
  // etcd refuses a database that is older than its last snapshot.
  const starts = (folder: Folder): boolean => {
    const { name, log, database } = folder;
    return (
      standings.get(name) === 'whole' &&
      isIntact(database) &&
      witnesses.includes(database) &&
      !log?.snapshots.some(({ index }) => index > database.index) &&
      (serving.includes(name) || opensLog(folder))
    );
  };
  const ids = folders.filter(starts).map(({ log }) => log?.memberId);
  const members = witnesses.flatMap((database) => database.members);
  const nameOf = (id: string): string =>
    members.find((member) => member.id === id && member.name !== '')?.name ?? id;
  const sound = voters.filter((id) => ids.includes(id));
  return {
    sound: sound.map(nameOf).toSorted(),
    broken: voters
      .filter((id) => !ids.includes(id))
      .map(nameOf)
      .toSorted(),
    isMajority: sound.length >= quorum(voters.length),
  };
}

/** etcd reads its log from the newest intact `*.snap` file on, and without one from the first entry. */
function opensLog({ log, snapFiles = [] }: Folder): boolean {
  const first = log?.stretches.at(-1)?.first ?? Infinity;
  return first <= Math.max(0, ...snapFiles) + 1;
}
