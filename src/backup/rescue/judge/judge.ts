import { quorum } from '../../../facts/quorum.ts';
import {
  type Database,
  type Evidence,
  type Folder,
  isIntact,
  isRestored,
  lastOf,
  type Log,
} from '../evidence.ts';
import { between, type Chain, chainTo, endOf, newestFirst } from './chain.ts';
import {
  beginsEmpty,
  disputeOf,
  type Fit,
  fitOf,
  loggedPuts,
  type LoggedPuts,
  originOf,
  sharedPuts,
} from './databases.ts';
import type { Doubt } from './doubt.ts';
import { doubtsAboutEmptyDisks } from './empty-disks.ts';
import { historiesOf, type History, type Logged } from './histories.ts';
import { hadLeader, type Standing, standingOf } from './standing.ts';
import { voterSets } from './voters.ts';

/** A database, and the entries to apply to it. Without doubts, the result has every acknowledged write. */
export interface Route {
  readonly base: Database;
  readonly entries: Chain;
  readonly doubts: readonly Doubt[];
}

export interface Judgement {
  /** By the name of the folder. */
  readonly standings: ReadonlyMap<string, Standing>;
  /** The best first; none if nothing can be saved. */
  readonly routes: readonly Route[];
  /** The databases that connect and that nothing disputes. A result must agree with them. */
  readonly witnesses: readonly Database[];
  readonly clusterId: string;
  /** The ids of the voters at the end of the log, and how many of their logs are whole. */
  readonly voters: readonly string[];
  readonly read: number;
  /** The first entry of the best log, and how the cluster began if that is its first. Absent without a log. */
  readonly logsBegin?: { readonly index: number; readonly origin: LoggedPuts['origin'] };
}

/**
 * Decides what is known about a cluster. Every acknowledged write is in the logs of a quorum. So if the voters without
 * a whole log are no quorum, the best whole log has them all.
 */
export function judge({ folders, backups, stranded = [] }: Evidence): Judgement {
  const logged = folders.filter(
    (folder): folder is Logged => !!folder.log && hadLeader(folder.log),
  );
  const histories = historiesOf(logged, stranded);
  const [history = noHistory] = histories;
  const logs = history.folders.map(({ log }) => log);
  // The database of a folder without a usable log is judged by its content alone.
  const own = folders.filter(
    (folder) => !histories.slice(1).some((other) => other.folders.some((each) => each === folder)),
  );
  const databases = [...backups, ...own.map(({ database }) => database).filter(hasData)];
  const { fits, doubtsAbout } = weigh(databases, history);
  const witnesses = databases.filter(
    (database) => fits.get(database) === 'connects' && doubtsAbout(database).length === 0,
  );
  const standings = new Map(
    folders.map((folder) => [folder.name, standingOf(folder, history, witnesses)]),
  );
  const whole = history.folders.filter(({ name }) => standings.get(name) === 'whole');
  const readOf = (voters: readonly string[]): number =>
    voters.filter((id) => whole.some(({ log }) => log.memberId === id)).length;
  const commit = Math.max(
    0,
    ...history.folders.flatMap(({ log, database }) => [log.commit, database?.index ?? 0]),
    ...databases.flatMap((each) =>
      each.isBackup || fits.get(each) === 'differs' ? 0 : each.index,
    ),
  );
  const sets = voterSets(history.chain, commit, logs, witnesses);
  const doubts = [
    ...doubtsAboutLogs(histories, sets, readOf),
    ...doubtsAboutEmptyDisks(
      history,
      sets.at(-1) ?? [],
      folders.filter(({ name }) => standings.get(name) === 'anew'),
    ),
  ];
  const newest = backups.slice(0, 1).find((backup) => !wasRestored(backup, logs, witnesses));
  const routes = routesOf(history, databases, whole, commit)
    .map((route) => ({
      ...route,
      doubts: [
        ...doubts,
        ...route.doubts,
        ...doubtsAbout(route.base),
        ...doubtsAboutBackup(newest, route, fits),
      ],
    }))
    .toSorted(bestFirst);
  const voters = sets.at(-1) ?? [];
  const { clusterId, chain } = history;
  const begin = chain[0] && { logsBegin: { index: chain[0].from, origin: originOf(chain, logs) } };
  return { standings, routes, witnesses, clusterId, voters, read: readOf(voters), ...begin };
}

const noHistory: History = { folders: [], clusterId: '', stretches: [], chain: [] };

/** Not what etcd creates on an empty disk. */
const hasData = (database: Folder['database']): database is Database =>
  isIntact(database) && (database.revision > 1 || database.clusterVersion !== '');

/** How the databases fit the best log, and each other. */
function weigh(databases: readonly Database[], { chain, folders }: History) {
  const logs = folders.map(({ log }) => log);
  const puts = loggedPuts(chain, logs);
  const fits = new Map(databases.map((database) => [database, fitOf(database, chain, puts)]));
  const rivals = databases.filter((database) => fits.get(database) !== 'differs');
  const doubtsOf = (database: Database): Doubt[] => {
    const { name } = database;
    if (fits.get(database) === 'differs') return [{ code: 'differs-from-log', name }];
    const dispute = disputeOf(database, rivals, puts);
    if (dispute) return [{ code: 'databases-differ', name, ...dispute }];
    return fits.get(database) === 'unproven' ? [{ code: 'unproven-backup', name }] : [];
  };
  const doubts = new Map(databases.map((database) => [database, doubtsOf(database)]));
  return { fits, doubtsAbout: (database: Database) => doubts.get(database) ?? [] };
}

function doubtsAboutLogs(
  histories: readonly History[],
  sets: readonly (readonly string[])[],
  readOf: (voters: readonly string[]) => number,
): Doubt[] {
  if (histories.length === 0) return [{ code: 'no-log' }];
  const doubts: Doubt[] = [];
  const named = histories.map(({ folders, chain }) => ({
    names: folders.map(({ name }) => name),
    last: endOf(chain),
  }));
  if (named.length > 1) doubts.push({ code: 'histories', histories: named });
  if (sets.length === 0) doubts.push({ code: 'unknown-voters' });
  const lacking = sets.find((voters) => readOf(voters) <= voters.length - quorum(voters.length));
  if (lacking) doubts.push({ code: 'minority', read: readOf(lacking), voters: lacking.length });
  const stretches = histories[0]?.stretches ?? [];
  if (stretches.some(({ droppedByForce }) => droppedByForce)) doubts.push({ code: 'forced' });
  if (stretches.some(({ writesV2 }) => writesV2)) doubts.push({ code: 'v2-data' });
  return doubts;
}

/** Whether the cluster began with this backup, or a later one, and went on from there. */
const wasRestored = (
  backup: Database,
  logs: readonly Log[],
  witnesses: readonly Database[],
): boolean =>
  logs.some(isRestored) &&
  witnesses.some(
    (witness) =>
      witness !== backup &&
      witness.revision >= backup.revision &&
      sharedPuts(backup, witness).every(({ own, other }) => own === other),
  );

/** If a route does not lead up to the newest backup, the members are outdated, or the cluster began anew. */
function doubtsAboutBackup(
  newest: Database | undefined,
  route: Route,
  fits: ReadonlyMap<Database, Fit>,
): Doubt[] {
  if (newest === undefined) return [];
  const isOther = fits.get(newest) === 'differs' || newest.index > reachOf(route);
  return isOther ? [{ code: 'other-backup', path: newest.name, revision: newest.revision }] : [];
}

/** Each database with each log that goes on from it, and the databases of members alone. */
function routesOf(
  history: History,
  databases: readonly Database[],
  whole: readonly Logged[],
  commit: number,
): Route[] {
  const { stretches, folders } = history;
  const logs = folders.map(({ log }) => log);
  const tips = whole.flatMap(({ log }) => log.stretches.slice(-1));
  const required = stretches.find((stretch) => tips.includes(stretch)) ?? stretches[0];
  const last = Math.max(commit, required ? lastOf(required).index : 0);
  const gapAfter = (reached: number): Doubt => ({ code: 'gap', reached, last });
  const replayed = stretches.flatMap((tip) => {
    const isEnough = newestFirst(lastOf(tip), lastOf(required ?? tip)) <= 0;
    // A later leader may have replaced what an older log had not committed.
    const isCurrent = isEnough || lastOf(tip).term === lastOf(required ?? tip).term;
    const end = isCurrent ? lastOf(tip).index : tip.committed;
    if (end < tip.first - 1) return [];
    const chain = chainTo(tip, end, stretches);
    const puts = loggedPuts(chain, logs);
    const isOwn = (base: Database): boolean => folders.some(({ database }) => database === base);
    const usable = (base: Database): boolean => {
      const fit = fitOf(base, chain, puts);
      return fit === 'differs' ? isOwn(base) : fit !== 'outside';
    };
    const doubts = isEnough && end >= commit ? [] : [gapAfter(end)];
    return [...databases.filter(usable), ...(beginsEmpty(chain, logs) ? [emptyDatabase] : [])].map(
      (base) => ({ base, entries: between(chain, base.index, end), doubts }),
    );
  });
  const alone = databases
    .filter((base) => !base.isBackup && !replayed.some((route) => route.base === base))
    .map((base) => ({ base, entries: [], doubts: required ? [gapAfter(base.index)] : [] }));
  return [...replayed, ...alone];
}

export const emptyDatabase: Database = {
  name: '',
  index: 0,
  term: 0,
  isBackup: false,
  transaction: 0,
  revision: 1,
  compactRevision: 0,
  clusterVersion: '',
  version: '',
  members: [],
  puts: { revisions: [], places: [], hashes: [] },
};

/** The last entry that a route applies. */
export const reachOf = ({ base, entries }: Pick<Route, 'base' | 'entries'>): number =>
  Math.max(base.index, endOf(entries));

/** A backup comes before the database of a member, because it has a checksum. */
const bestFirst = (a: Route, b: Route): number =>
  Number(b.doubts.length === 0) - Number(a.doubts.length === 0) ||
  reachOf(b) - reachOf(a) ||
  a.doubts.length - b.doubts.length ||
  Number(b.base.isBackup) - Number(a.base.isBackup) ||
  b.base.index - a.base.index;
