import { isAboutUser } from '../assertions/evidence/exit-reason.ts';
import type { Member } from '../cluster/member.ts';
import { EtcdError } from '../etcd/error.ts';
import { allSettled } from '../lib/all-settled.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import type { Phase } from '../lib/phase.ts';
import { eventually } from '../lib/wait.ts';
import { SnapshotRefused } from '../repair/hosts/started.ts';
import { restoreStopped } from '../repair/restore/restore-started.ts';
import type { SnapshotSummary } from '../backup/snapshot/open-snapshot.ts';

/** etcd reads its whole database before it answers. */
const leaderWithinMs = 5 * 60_000;

/** The restored cluster refuses the user, which says nothing about the backup. */
class UserRefused extends DrillError {}

/** A member ended by itself while it started from the restored files. */
class MemberEnded extends DrillError {}

/**
 * Restores a snapshot on members that have never started, starts them and waits for a leader. Throws
 * a `DrillError`: exit code 1 if the snapshot or its etcd is at fault, 2 if the environment is.
 */
export async function restoreCluster(
  members: readonly Member[],
  { path: snapshot, copy, isRaw }: Pick<SnapshotSummary, 'path' | 'copy' | 'isRaw'>,
  phase: Phase,
  signal: AbortSignal,
): Promise<void> {
  try {
    await phase('restore', () => restoreStopped(members, { snapshot, copy, isRaw }));
    signal.throwIfAborted();
    await startRestored(members, phase, signal);
  } catch (error) {
    signal.throwIfAborted();
    throw error instanceof UserRefused ? error : classified(error);
  }
}

const aboutMachine =
  /no space left on device|disk quota exceeded|read-only file system|input\/output error|too many open files|cannot allocate memory|runtime: out of memory/i;

/** Exported for its test. */
export function classified(error: unknown): DrillError {
  const message = messageOf(error);
  const isBackupAtFault =
    (error instanceof MemberEnded || error instanceof SnapshotRefused) &&
    !aboutMachine.test(message);
  const code = isBackupAtFault ? exitCode.violated : exitCode.inconclusive;
  return new DrillError(message, code, error);
}

export type Startable = Pick<
  Member,
  'name' | 'image' | 'state' | 'start' | 'ending' | 'logExcerpt' | 'admin'
>;

/** Exported for its test. */
export async function startRestored(
  members: readonly Startable[],
  phase: Phase,
  signal: AbortSignal,
): Promise<void> {
  await phase('start', () => allSettled(members.map((member) => member.start())));
  const wait = { subject: 'a leader', withinMs: leaderWithinMs, code: exitCode.violated, signal };
  await phase('elect', () =>
    eventually(wait, async () => {
      const ended = members.find(({ state }) => state === 'exited');
      if (ended) throw await endOf(ended);
      const leaders = new Set(await Promise.all(members.map(leaderOf)));
      const [leader] = leaders;
      return leaders.size === 1 && leader !== undefined ? true : undefined;
    }),
  );
}

async function leaderOf({ admin }: Startable): Promise<string | undefined> {
  try {
    return (await admin.status()).leader;
  } catch (error) {
    if (!(error instanceof EtcdError) || !isAboutUser(error.details)) throw error;
    throw new UserRefused(
      `The restored cluster has the users of the backup, and refused the request: ${error.details}. Check the user and its password, or run again without \`--user\`: drill then connects with a certificate of root.`,
    );
  }
}

const mostCharacters = 400;
/** 128 and SIGKILL. */
const killed = 137;

async function endOf(member: Startable): Promise<DrillError> {
  const { exitCode: code, outOfMemory } = await member.ending();
  const who = `${member.name} (etcd ${member.image.version})`;
  if (outOfMemory || code === killed)
    return new DrillError(
      `${who} was killed${outOfMemory ? ' because it ran out of memory' : ''}. Free some memory and run again.`,
      exitCode.inconclusive,
    );
  const lines = member.logExcerpt();
  const error = lines.findLast((line) => /"level":"(fatal|panic|error)"|^panic:/.test(line));
  const reason = (error ?? lines.at(-1) ?? 'no log').slice(0, mostCharacters);
  return new MemberEnded(`${who} exited: ${reason}`, exitCode.violated);
}
