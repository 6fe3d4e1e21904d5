import { readFile } from 'node:fs/promises';
import { staleMembers } from '../backup/restore/stale-members.ts';
import { fullLogBytes, leastFileBytes } from '../cluster/attached/file-faults.ts';
import type { Member } from '../cluster/member.ts';
import type { Session } from '../cluster/session.ts';
import { docker } from '../docker/docker-errors.ts';
import type { Engine } from '../docker/engine.ts';
import { quoted } from '../lib/advice.ts';
import { retryWithin } from '../lib/wait.ts';
import { fileProblems, foldersOf } from './file-problems.ts';
import { seenFromShell } from './member-paths.ts';
import { flagValues, type NextStart, type Settings } from './next-start.ts';

/** What the trainee's files say about the next start of a member. */
export async function settingsFor(shell: Session, name: string): Promise<Settings> {
  const version = (await shell.must(`cat /members/${name}/version`)).trim();
  const flags = (await shell.must(`grep -v '^ *#' /members/${name}/flags`))
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  return { version, flags };
}

/** How a member was started last. */
export async function settingsOf(engine: Engine, member: Member): Promise<Settings> {
  const { Config } = await docker(engine, `inspect ${member.name}`, () =>
    engine.docker.getContainer(member.etcdContainer).inspect(),
  );
  return { version: member.image.version, flags: [Config.Entrypoint ?? []].flat().slice(1) };
}

/** Compares the last start of a member that accepts writes with its next one. */
export async function readNextStart(
  engine: Engine,
  shell: Session,
  member: Member,
  logFile: string,
): Promise<NextStart> {
  const now = await settingsOf(engine, member);
  const next = await settingsFor(shell, member.name);
  const snap = await snapFolder(shell, member.name, next);
  // The database may be written rarely. In its present folder, the locked files show whether it is still there.
  const keepsFolder = snap !== undefined && snap === (await snapFolder(shell, member.name, now));
  const keepsData =
    (await isWritten(shell, member, await logFolder(shell, member.name, next), '*.wal')) &&
    (keepsFolder || (await isWritten(shell, member, snap, 'db')));
  const stale = await staleMembers(member.client, now.version);
  return {
    now,
    next,
    keepsData,
    fileProblems: [
      ...(await readFileProblems(shell, member, now, logFile)),
      ...(stale.length > 0
        ? [
            'has members in its database that the cluster does not list, as after a start without the restored log',
          ]
        : []),
    ],
  };
}

/** The write-ahead log as the trainee's container sees it; undefined if it is not on a disk of the member. */
export async function logFolder(
  shell: Session,
  name: string,
  { flags }: Settings,
): Promise<string | undefined> {
  const values = flagValues(flags);
  const folder = values.get('wal-dir') || `${values.get('data-dir')}/member/wal`;
  return seenFromShell(shell, name, folder);
}

/** The same for the database. */
export const snapFolder = (shell: Session, name: string, { flags }: Settings) =>
  seenFromShell(shell, name, `${flagValues(flags).get('data-dir')}/member/snap`);

const writesWithinMs = 3000;

export async function acceptsWrite({ client }: Member): Promise<boolean> {
  const put = { kind: 'put', key: 'probe', value: '' } as const;
  const { status } = await client.perform(put, { deadlineMs: writesWithinMs, requireLeader: true });
  return status === 'ok';
}

/** Whether the files in a folder change with a write. Orders would not do: they pause while drill counts lost writes. */
async function isWritten(
  shell: Session,
  member: Member,
  folder: string | undefined,
  files: string,
): Promise<boolean> {
  if (folder === undefined) return false;
  const newest = (): Promise<string> =>
    shell.must(`find ${quoted(folder)} -name '${files}' -printf '%T@\\n' | sort -n | tail -n 1`);
  const before = await newest();
  const isAccepted = await acceptsWrite(member);
  return retryWithin(writesWithinMs, async () => {
    if ((await newest()) === before) throw new Error('nothing was written');
  }).then(
    () => true,
    (error: unknown) => (isAccepted ? false : Promise.reject(error)),
  );
}

const listLockedFiles = `pid=$(pgrep -nx etcd) && cd /proc/$pid/fdinfo &&
for fd in $(grep -ls ^lock: *); do readlink ../fd/$fd || true; done`;
const isEmptied = String.raw`[ "$(head -c 8 "$file" | tr -d '\0' | wc -c)" = 0 ]`;
const listEmptied = `for file in *.wal; do [ -e "$file" ] && ${isEmptied} && echo "$file"; done`;
/** etcd goes on writing where it was, so a last file that was truncated has a hole. After a repair, it is only short. */
const listShortened = `last=$(ls *.wal | tail -n 1); for file in *.wal; do
  [ -e "$file" ] && ! ${isEmptied} || continue
  set -- $(stat -c '%s %b %B' "$file")
  [ $1 -lt ${fullLogBytes} ] && [ "$file" != "$last" -o $1 -lt ${leastFileBytes} -o $(($2 * $3)) -lt $1 ] && echo "$file"
done`;
/** A healthy member replaces files, too: when it begins a log file, defragments or receives a snapshot. */
const settlesWithinMs = 3000;

async function readFileProblems(
  shell: Session,
  member: Member,
  now: Settings,
  logFile: string,
): Promise<string[]> {
  const { name, session } = member;
  const root = `/members/${name}`;
  const [wal, snap] = [await logFolder(shell, name, now), await snapFolder(shell, name, now)].map(
    (folder) => folder?.replace(root, ''),
  );
  // Data outside the disks of the member fails the comparison with the next start.
  if (wal === undefined || snap === undefined) return [];
  // A folder that is gone shows in the locked files.
  const inLog = async (script: string): Promise<string[]> =>
    (await shell.run(`(cd ${quoted(root + wal)} && ${script})`)).stdout.split('\n').filter(Boolean);
  let problems: string[] = [];
  await retryWithin(settlesWithinMs, async () => {
    const locked = (await session.must(listLockedFiles)).split('\n').filter(Boolean);
    const free = await inLog(`df -B1 --output=avail . ${quoted(root + snap)} | tail -n +2`);
    const folders = foldersOf({ walFolder: wal, snapFolder: snap }).map((folder) =>
      quoted(root + folder),
    );
    const denied = await inLog(`find ${folders.join(' ')} -maxdepth 1 ! -perm -u=rw`);
    problems = fileProblems({
      locked,
      walFolder: wal,
      snapFolder: snap,
      walFiles: await inLog('ls'),
      snapFiles: await inLog(
        `find ${quoted(root + snap)}/ -maxdepth 1 -type f -size +${leastFileBytes}c -printf '%f\\n'`,
      ),
      version: now.version,
      printed: await readFile(logFile, 'utf8'),
      emptied: await inLog(listEmptied),
      shortened: await inLog(listShortened),
      protectedFiles: denied.map((path) => path.replace(root, '')),
      freeBytes: Math.min(...free.map(Number)),
    });
    if (problems.length > 0) throw new Error('not settled');
  }).catch((error: unknown) => {
    if (problems.length === 0) throw error;
  });
  return problems;
}
