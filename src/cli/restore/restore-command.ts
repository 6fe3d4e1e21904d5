import type { PlannedMember } from '../../backup/restore/planned-member.ts';
import type { RestorePlan } from '../../backup/restore/settle-plan.ts';
import { commandLine } from '../command-line.ts';
import { type RestoreFlags, restoreFlags } from './restore-flags.ts';

/** Flags that every host repeats as they were given. */
export type SharedFlags = Pick<
  RestoreFlags,
  'endpoints' | 'etcdutl' | 'etcd' | 'new-addresses' | 'old-cluster-stopped' | 'skip-hash-check'
>;

/**
 * The command that carries out a plan on this host, or on the host of the member `elsewhere`. All hosts
 * use the same token and bump: otherwise there would be two clusters, or members that differ.
 */
export function restoreCommand(
  plan: Pick<RestorePlan, 'snapshot' | 'members' | 'token' | 'bump'>,
  flags: SharedFlags,
  elsewhere?: string,
): string {
  const { snapshot, members, token, bump } = plan;
  const values = {
    ...flags,
    file: snapshot,
    member: members.map((member) => memberText(member, elsewhere)),
    'wal-dir': walTexts(members, elsewhere),
    'bump-revision': bump ?? 0,
    token,
    yes: true,
  };
  return commandLine('restore', restoreFlags, values);
}

/** If this host has a separate WAL directory, the other hosts most likely have one, too. */
function walTexts(members: readonly PlannedMember[], elsewhere: string | undefined): string[] {
  const own = members.flatMap(({ name, walDir }) =>
    walDir === undefined ? [] : [`${name}=${walDir}`],
  );
  return elsewhere === undefined || own.length === 0 ? own : [`${elsewhere}=WAL-DIR`];
}

function memberText(member: PlannedMember, elsewhere: string | undefined): string {
  const { name, peerUrls } = member;
  const theirs = name === elsewhere ? 'DATA-DIR' : undefined;
  const dataDir = elsewhere === undefined ? member.dataDir : theirs;
  return `${name}=${peerUrls.join(',')}${dataDir === undefined ? '' : `=${dataDir}`}`;
}
