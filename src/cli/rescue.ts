import { standardInput } from '../backup/packed/snapshot-source.ts';
import { consultDisks } from '../backup/rescue/consult-disks.ts';
import { type Copied, copyCluster } from '../backup/rescue/copy-cluster.ts';
import { findEtcd, minorFor } from '../backup/rescue/replay/find-etcd.ts';
import { examine, listDeletions, rescue, type Surroundings } from '../backup/rescue/rescue.ts';
import { removeAbandoned, withWorkFolder } from '../backup/rescue/work-folder.ts';
import { removeLeftovers } from '../backup/take/part-files.ts';
import type { MemberLocation } from '../cluster/external/identify-members.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { privateFolder } from '../lib/private-folder.ts';
import { ownRelease } from '../repair/own-release.ts';
import { accessFlags } from './access.ts';
import { command, json } from './command.ts';
import { loginOf } from './diagnose/login.ts';
import { flag } from './flag.ts';
import type { FlagValues } from './flags.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterNote, on, podFlags } from './on/flags.ts';
import { readNamed } from './on/read-named.ts';
import { nextLines } from './rescue/next-lines.ts';
import { rescueJson } from './rescue/rescue-json.ts';
import { deletionLines, resultLines } from './rescue/result-lines.ts';
import { memberRows, tableLines } from './rescue/member-table.ts';
import { sourcesIn, withUniqueNames } from './rescue/sources.ts';
import { print, say, warnings } from './screen.ts';
import { writableFolder } from './writable-folder.ts';

const flags = {
  folders: flag.arguments('FOLDER', 'Copies of the data folders of the members'),
  on: { ...on, help: 'Read the files of the members of this cluster' },
  to: flag.text('DIR', 'Write the backup to DIR, and use the backups there', { required: true }),
  backup: flag.list('PATH', 'Also use this backup or folder of backups; - is a pipe'),
  'wal-dir': flag.list('FOLDER=DIR', 'Read the write-ahead log of the member in FOLDER from DIR'),
  until: flag.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }, 'Stop the replay at this revision'),
  deletions: flag.switch('Only list the large deletions in the log, with their revisions'),
  etcd: flag.text('VERSION', "Replay with this etcd version instead of the cluster's"),
  'etcd-program': flag.text('FILE', 'Replay with this etcd binary, without Docker'),
  json,
  ...podFlags,
  ...accessFlags,
} as const;

export default command({
  flags,
  examples: {
    'rescue --on prod.yaml --to backups': 'Save the data of a cluster that does not start',
    'rescue m1 m2 m3 --to backups': 'Get it from copies of the data folders of the members',
    'rescue --on prod.yaml --to backups --until 90210': 'Get the data as it was at one revision',
  },
  notes: [
    clusterNote,
    'It changes nothing on the members. A temporary etcd replays their write-ahead logs onto a copy of the database of a member, or onto an older backup.',
    'DIR needs room for one database and one write-ahead log. With `--on`, it also needs room for the files of all members.',
  ],
  exitCodes: {
    0: 'A backup was saved, and no acknowledged write is missing',
    1: 'All files were read, and nothing can be saved from them',
    2: 'The best possible backup was saved, but acknowledged writes may be missing',
    3: 'Files could not be read, or the replay could not run: the data may still be there',
  },
  run: async (given) => {
    refuseConflicts(given);
    const to = writableFolder(given.to, '--to', privateFolder);
    const signal = interruptSignal({
      doing: 'removing the copies',
      left: 'the next rescue removes the copies',
    });
    await removeLeftovers(to, Date.now());
    for (const left of await removeAbandoned(to))
      warn(`${left} has the copies of another rescue. Unless that still runs, remove it.`);
    return withWorkFolder(to, (work) => perform(given, work, signal));
  },
});

const warn = (message: string): void => void warnings.write(`drill: Warning: ${message}\n`);

type Given = FlagValues<typeof flags>;

function refuseConflicts(given: Given): void {
  if (given.folders.length === 0 && given.on === undefined)
    throw new DrillError('Name the data folders of the members, or their cluster with `--on`.');
  if (given.etcd !== undefined && given['etcd-program'] !== undefined)
    throw new DrillError('`--etcd` and `--etcd-program` both name what replays: choose one.');
  if (given.deletions && given.until !== undefined)
    throw new DrillError('`--deletions` saves nothing, and `--until` lists them, too: choose one.');
}

async function perform(given: Given, work: string, signal: AbortSignal): Promise<number> {
  const { to, until } = given;
  const folders = sourcesIn(given.folders, given['wal-dir']);
  const named = given.on === undefined ? undefined : await readNamed(given, process.env);
  const copied = named ? await readMembers(named.places, work, signal) : [];
  const choice = {
    image: given.etcd,
    program: given['etcd-program'],
    releases: copied.flatMap(({ release }) => release ?? []),
    announce: printSteps(process.stderr),
  };
  const surroundings: Surroundings = {
    work,
    signal,
    warn,
    etcdFor: (replay) => findEtcd(minorFor(replay), choice),
  };
  const copies = withUniqueNames(copied, folders);
  const sources = [...copies, ...folders];
  const revision = given.deletions ? 'oldest' : (until ?? Infinity);
  const backups = given.backup.map((path) => (path === '-' ? standardInput : path));
  await using read = await examine(sources, [to, ...backups], revision, surroundings);
  const examined = await consultDisks(read, copies, warn);
  const members = memberRows(examined, copies);
  const { logsBegin } = examined.judgement;
  if (!given.json) say(...tableLines(members, examined.judgement), '');
  if (given.deletions) {
    const listed = await listDeletions(examined, surroundings);
    if (given.json) print(rescueJson({ members, logsBegin, ...listed }));
    else say(...deletionLines(listed));
    return exitCode.held;
  }
  const rescued = await rescue(examined, { to, until }, surroundings);
  if (given.json) print(rescueJson({ members, logsBegin, ...rescued }));
  else {
    const login = named ? loginOf(named.flags, process.env) : {};
    say(...resultLines(rescued, examined), '', ...nextLines(rescued, examined, copies, login));
  }
  return rescued.doubts.length > 0 ? exitCode.inconclusive : exitCode.held;
}

async function readMembers(
  places: readonly MemberLocation[],
  work: string,
  signal: AbortSignal,
): Promise<Copied[]> {
  const copied = await copyCluster(places, { work, signal, warn });
  return Promise.all(
    copied.map(async (each) => ({
      ...each,
      release: each.member && (await ownRelease(each.member, warn)),
    })),
  );
}
