import { type Identity, identityOf } from '../backup/take/newest-backup.ts';
import { readClusterFile } from '../cluster/external/cluster-file.ts';
import { type IdentifiedMember, identifyMembers } from '../cluster/external/identify-members.ts';
import { readQuota } from '../cluster/metrics.ts';
import type { Plan } from './plan.ts';

/** Where the stages of a day run. */
export interface Venue extends Identity {
  /** The cluster file. */
  readonly cluster: string;
  /** drill started the cluster for this day. */
  readonly isOwn: boolean;
  /** The etcd that it started with, if the plan names one. */
  readonly etcd?: string | undefined;
  /** The quota of an external cluster, if known. `Infinity` if it is switched off. */
  readonly quotaBytes?: number | undefined;
  readonly backup: Plan['backup'];
  readonly allowStop?: boolean | undefined;
  /** The folder of the day. */
  readonly folder: string;
  /** Time of the day. */
  readonly nowMs: () => number;
  /** Tells people what is wrong beside the stage. */
  readonly note: (notice: string) => void;
  readonly print: (line: string) => void;
}

/** The facts about a cluster that may change during a day. */
export async function factsOf(members: readonly IdentifiedMember[], isOwn: boolean) {
  const target = members[0]?.target;
  const quotaBytes = isOwn ? undefined : target && (await readQuota(target));
  return { ...identityOf(members), quotaBytes };
}

/** People replace members and restore clusters during a day. While members are missing, the old facts are the best guess. */
export async function current(place: Venue): Promise<Venue> {
  const members = await readClusterFile(place.cluster, process.env)
    .then((places) => identifyMembers(places.map(({ target }) => ({ target }))))
    .catch(() => undefined);
  if (members === undefined) return place;
  const facts = await factsOf(members, place.isOwn);
  return { ...place, ...facts, quotaBytes: facts.quotaBytes ?? place.quotaBytes };
}
