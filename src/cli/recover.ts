import { resolve } from 'node:path';
import { backupPath } from '../backup/packed/snapshot-source.ts';
import { setFlagsFromString } from 'node:v8';
import { isBeingDeleted } from '../backup/recover/being-deleted.ts';
import { readCurrent } from '../backup/recover/current-keys.ts';
import { clusterIdOf, currentVoter } from '../backup/recover/current-voter.ts';
import { keysIn } from '../backup/recover/earlier-keys.ts';
import { type LostKey, lostKeys, noLosses } from '../backup/recover/lost-keys.ts';
import { readChanges } from '../backup/recover/read-changes.ts';
import { usedNamespaces } from '../backup/recover/namespaces.ts';
import { writeBack } from '../backup/recover/write-back.ts';
import { backupsIn } from '../backup/take/backup-folder.ts';
import { openBackup, type OpenedBackup } from '../backup/take/open-backup.ts';
import { hasOtherHistory } from '../backup/take/other-history.ts';
import { findSplit } from '../etcd/split-cluster.ts';
import { verifyBackup } from '../backup/take/verify-backup.ts';
import { byCluster } from '../etcd/by-cluster.ts';
import { type EtcdClient, type EtcdTarget, openClient } from '../etcd/client.ts';
import type { Login } from '../diagnosis/commands.ts';
import { endpointText } from '../etcd/endpoint.ts';
import { EtcdError } from '../etcd/error.ts';
import type { Silence } from '../etcd/explain-silence.ts';
import { type StatusAnswer, askStatus, firstVoter, isAnswer } from '../etcd/locate-member.ts';
import { countKeys, readKeys } from '../etcd/read-keys.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { fromHere } from '../lib/from-here.ts';
import { visible } from '../lib/format.ts';
import { accessFlags } from './access.ts';
import { momentFlags, withoutMoment } from './backup/moment-flags.ts';
import { namedMoment } from './backup/name-moment.ts';
import { command } from './command.ts';
import { commandLine } from './command-line.ts';
import { loginOf } from './diagnose/login.ts';
import type { FlagValues } from './flags.ts';
import { changeLines, datingBackups } from './recover/change-lines.ts';
import { explainError, requireLeader, requireSpace } from '../backup/recover/explain-error.ts';
import { lossLines, writtenLines } from './recover/loss-lines.ts';
import { requireSameKeyspace } from '../backup/recover/same-keyspace.ts';
import { skipHashCheck } from './restore/restore-flags.ts';
import { flag } from './flag.ts';
import { fileForRepairs, requireClusterFile } from './on/file-for-repairs.ts';
import { type ClusterFlags, clusterNote, on, podFlags } from './on/flags.ts';
import { readNamed } from './on/read-named.ts';
import { commandAsStarted, print, warnings } from './screen.ts';

const flags = {
  prefix: flag.text('PREFIX', "Recover only keys that begin with PREFIX; '' stands for all", {
    required: true,
    mayBeEmpty: true,
  }),
  revision: flag.integer({ min: 1, max: 1e15 }, 'Compare with the keys at this revision'),
  from: flag.text('FILE|FOLDER', 'Compare with this backup or these saved changes; - is a pipe'),
  changed: flag.switch('Also write back keys whose value has changed since'),
  since: flag.integer({ min: 1, max: 1e15 }, 'List changes since this revision'),
  'without-lease': flag.switch('Also write back keys that had a lease, such as locks, without it'),
  yes: flag.switch('Write the keys back, instead of only showing them'),
  'other-cluster': flag.switch('Allow a backup of another cluster'),
  'through-proxy': flag.switch('Confirm that the gRPC proxy in between adds no namespace'),
  backups: flag.text('DIR', 'Estimate the times of revisions from the backups in DIR', {
    default: 'backups',
  }),
  'skip-hash-check': skipHashCheck,
  endpoints: flag.text('HOST:PORT,...', 'Ask the first voter in this list that is up to date'),
  on,
  ...momentFlags,
  ...podFlags,
  ...accessFlags,
} as const;
type Flags = FlagValues<typeof flags>;

export default command({
  flags,
  examples: {
    'recover --prefix /app/ --endpoints 10.0.0.1:2379':
      'List what was deleted and overwritten below /app/',
    'recover --prefix /app/ --revision 8122 --endpoints 10.0.0.1:2379':
      'Show what has changed since revision 8122',
  },
  notes: [
    `${clusterNote} With \`--yes\`, it must be a file.`,
    'etcd keeps old revisions until they are compacted, so deleted keys can often be written back without a restore, while the cluster keeps serving. Kubernetes compacts every five minutes. After a compaction, take the keys from a backup with `--from`.',
    'Keys whose value has changed stay as they are, unless you add `--changed`. Keys that had a lease, such as locks, are skipped, because they would never expire without their lease.',
  ],
  exitCodes: {
    0: 'The changes were shown, or the keys written back',
    1: 'Some keys could not be written back, or the backup does not match its manifest or this cluster',
    3: 'The cluster or the backup could not be read, or writing ended early',
  },
  run: async (given) => {
    if (given.revision !== undefined && given.from !== undefined)
      throw new DrillError('`--revision` and `--from` both say what the keys were. Remove one.');
    if (given.until !== undefined && given.from === undefined)
      throw new DrillError(
        '`--until` selects a moment of saved changes. Name their folder with `--from`.',
      );
    // Node.js replaces such bytes in arguments, so no key would match.
    if (given.prefix.includes('\uFFFD'))
      throw new DrillError(
        `The prefix ${visible(given.prefix)} has bytes that are not UTF-8. Name only the part before them.`,
      );
    if (given.yes) requireClusterFile('recover --yes', flags, given);
    const named = await readNamed(given, process.env);
    const login = loginOf(named.flags, process.env, named.tls);
    const target = await chosen(named.targets, given);
    await using client = openClient(target);
    try {
      if (given.revision === undefined && given.from === undefined) await list(client, given);
      else return await recover(client, await withMomentSaved(given), named.flags);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      await requireLeader(target, error);
      await requireSpace(target, error, given.revision, login);
      throw explainError(error, given.revision, connectionTo(target, login), target);
    }
    return exitCode.held;
  },
});

/** The first voter that is up to date; otherwise the first that answers, even with an error. Refuses to write to one of several clusters. */
async function chosen(targets: readonly EtcdTarget[], { prefix, yes }: Flags): Promise<EtcdTarget> {
  const asked = targets.length === 1 ? [] : await Promise.all(targets.map(askStatus));
  const found = asked.filter(
    (each) => isAnswer(each) || (each.error instanceof EtcdError && each.error.kind === 'status'),
  );
  const target = await firstVoter(found.length > 0 ? found.map((each) => each.target) : targets);
  if (!target) throw new Error('a list of endpoints was empty');
  // A user may have permission for the prefix only.
  const key = prefix || '\0';
  const several = await severalClusters(found, key);
  if (!several) return (await currentVoter(found, key)) ?? target;
  if (yes)
    throw new DrillError(
      `Nothing was written: ${several} Name the members of one cluster in \`--endpoints\`.`,
      exitCode.violated,
    );
  warnings.write(`drill: Warning: ${several} Only ${target.member} is asked.\n`);
  return target;
}

async function severalClusters(
  found: readonly (StatusAnswer | Silence)[],
  key: string,
): Promise<string | undefined> {
  const ids = found.map(async (each) => {
    const clusterId = isAnswer(each) ? each.status.clusterId : await clusterIdOf(each.target, key);
    return clusterId === undefined ? [] : [{ endpoint: each.target.member, clusterId }];
  });
  const { clusters, text } = byCluster((await Promise.all(ids)).flat());
  // An isolated member may have an old member list.
  const led = found
    .filter(isAnswer)
    .map(({ target, status }) => ({ ...status, target }))
    .filter(({ leader }) => leader !== undefined);
  return clusters > 1 ? `the endpoints belong to ${clusters} clusters: ${text}.` : findSplit(led);
}

/** For `etcdctl`. The endpoints in its variable may be those of another cluster. */
function connectionTo(
  { address, tls }: EtcdTarget,
  { hasVariable, login = [], overridden = [] }: Login,
): Login {
  const endpoint = endpointText({ scheme: tls ? 'https' : 'http', address });
  return {
    login: ['--endpoints', endpoint, ...login],
    overridden: [...(hasVariable ? ['ETCDCTL_ENDPOINTS'] : []), ...overridden],
  };
}

async function list(client: EtcdClient, given: Flags): Promise<void> {
  const changes = await readChanges(client, given.prefix, given.since);
  const all = await backupsIn(resolve(given.backups)).catch(() => []);
  const backups = await datingBackups(changes, all, (one) => hasOtherHistory(one, [client.target]));
  const commandAt = (revision: number): string =>
    commandLine('recover', flags, { ...given, revision, yes: false });
  print(changeLines(changes, given, { backups, commandAt }));
  if (given.yes)
    throw new DrillError(
      'Nothing was written. Say what the keys were with `--revision` or `--from`, as the list suggests.',
    );
}

/** The command that writes back then names the saved file, so it has the keys that were shown. */
async function withMomentSaved(given: Flags): Promise<Flags> {
  const moment =
    given.from === undefined ? undefined : await namedMoment(backupPath(given.from), given);
  if (moment === undefined) return given;
  const { takeMoment } = await import('./backup/take-moment.ts');
  return { ...withoutMoment(given), from: fromHere(await takeMoment(moment, given)) };
}

async function recover(client: EtcdClient, given: Flags, naming: ClusterFlags): Promise<number> {
  // Otherwise garbage takes more memory than the keys, and this often runs beside a member.
  setFlagsFromString('--semi-space-growth-factor=1');
  const prefix = Buffer.from(given.prefix);
  await using from =
    given.from === undefined ? undefined : await openBackup(backupPath(given.from));
  const { revision, keys, backup } = await earlierKeys(client, from, given, prefix);
  const current = await readCurrent(client, prefix);
  const doubts = backup ? await requireSameKeyspace(client, backup, current, given) : [];
  for (const doubt of doubts) warnings.write(`drill: Warning: ${doubt}\n`);
  const losses = noLosses();
  const plan = { revision, given, wanted: 0, leased: 0, doomed: 0, needsBoth: false };
  const namespaces = usedNamespaces(client);
  const planned = () => ({ ...plan, namespaces: namespaces.unfit() });
  const wanted = async function* (): AsyncGenerator<LostKey, void> {
    for await (const lost of lostKeys(keys, current, losses)) {
      const { lease, value } = lost.stored;
      const isLeased = lease !== 0n && !given['without-lease'];
      if (lost.fate === 'changed' && !given.changed) {
        plan.needsBoth ||= isLeased;
        continue;
      }
      if (isLeased) plan.leased += 1;
      else if (isBeingDeleted(value)) plan.doomed += 1;
      else if (await namespaces.admit(lost.stored)) {
        plan.wanted += 1;
        yield lost;
      }
    }
  };
  if (!given.yes) {
    for await (const _ of wanted());
    print(lossLines(losses, planned(), commandsToWrite(given, naming).join('\n  ')));
    return exitCode.held;
  }
  const result = await writeBack(client, wanted(), current.revision);
  print(writtenLines(result, losses, planned()));
  if (result.failure) throw result.failure;
  const isComplete = result.skipped === 0 && namespaces.unfit().every(({ isGone }) => isGone);
  return isComplete ? exitCode.held : exitCode.violated;
}

/** The cluster file has what the flags for pods said. */
function commandsToWrite(given: Flags, naming: ClusterFlags): string[] {
  const { context: _context, toolbox: _toolbox, secret: _secret, ...others } = given;
  const file = given.on === undefined ? undefined : fileForRepairs(given.on, naming, process.env);
  return [
    ...(file?.saveCommands ?? []).map(commandAsStarted),
    commandLine('recover', flags, { ...others, ...(file && { on: file.clusterFile }), yes: true }),
  ];
}

/** The keys to compare with, from a backup or from an old revision. */
async function earlierKeys(
  client: EtcdClient,
  from: OpenedBackup | undefined,
  given: Flags,
  prefix: Buffer,
) {
  if (from !== undefined) {
    const { summary, manifest } = await verifyBackup(from, {
      skipHashCheck: given['skip-hash-check'],
    });
    const { path, copy, revision, members } = summary;
    const backup = { path, copy, revision, members, clusterId: manifest?.clusterId };
    return { revision, keys: keysIn(from, prefix), backup };
  }
  const revision = given.revision ?? 0;
  await countKeys(client, revision, prefix); // fails at once if it is compacted
  return { revision, keys: readKeys(client, { revision, prefix }) };
}
