import type { Member } from '../cluster/member.ts';
import type { Session } from '../cluster/session.ts';
import { docker } from '../docker/docker-errors.ts';
import type { Engine } from '../docker/engine.ts';
import { quoted } from '../lib/advice.ts';
import { retryWithin } from '../lib/wait.ts';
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
): Promise<NextStart> {
  const now = await settingsOf(engine, member);
  const next = await settingsFor(shell, member.name);
  const database = `${flagValues(next.flags).get('data-dir')}/member/snap`;
  const keepsData =
    (await isWritten(shell, await logFolder(shell, member.name, next), '*.wal')) &&
    (await isWritten(shell, await seenFromShell(shell, member.name, database), 'db'));
  return { now, next, keepsData };
}

/** The write-ahead log as the trainee's container sees it; undefined if it is not on a disk of the member. */
export async function logFolder(
  shell: Session,
  name: string,
  { flags }: Settings,
): Promise<string | undefined> {
  const values = flagValues(flags);
  const folder = values.get('wal-dir') ?? `${values.get('data-dir')}/member/wal`;
  return seenFromShell(shell, name, folder);
}

async function seenFromShell(
  shell: Session,
  name: string,
  folder: string,
): Promise<string | undefined> {
  const onDisk = /^\/(?:data|wal)\//;
  if (!onDisk.test(folder)) return undefined;
  const root = `/members/${name}`;
  const real = (await shell.must(`realpath -m ${quoted(root + folder)}`)).trim();
  // An absolute link names a path in the container of the member.
  return onDisk.test(real) ? root + real : real;
}

const writesWithinMs = 3000;

/** Whether the files in a folder change while orders are taken. */
async function isWritten(
  shell: Session,
  folder: string | undefined,
  files: string,
): Promise<boolean> {
  if (folder === undefined) return false;
  const newest = (): Promise<string> =>
    shell.must(`find ${quoted(folder)} -name '${files}' -printf '%T@\\n' | sort -n | tail -n 1`);
  const before = await newest();
  return retryWithin(writesWithinMs, async () => {
    if ((await newest()) === before) throw new Error('nothing was written');
  }).then(
    () => true,
    () => false,
  );
}
