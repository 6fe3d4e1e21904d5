import { type Evidence, type Folder, isIntact } from '../evidence.ts';
import type { Judgement } from './judge.ts';

/** The voters that would start from their own files, and the others, by their names in the cluster. */
export function startable({ folders, judgement }: Evidence & { readonly judgement: Judgement }) {
  const { voters, witnesses, standings } = judgement;
  // etcd refuses a database that is older than its last snapshot.
  const starts = ({ name, log, database }: Folder): boolean =>
    standings.get(name) === 'whole' &&
    isIntact(database) &&
    witnesses.includes(database) &&
    !log?.snapshots.some(({ index }) => index > database.index);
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
    isMajority: sound.length > voters.length / 2,
  };
}
