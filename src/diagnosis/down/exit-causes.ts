import type { Exit, SilentMachine } from '../state/silent-member.ts';

/** Why a member is down. */
export interface ExitCause {
  readonly code: string;
  /** A sentence without a full stop. */
  readonly meaning: string;
  /** What must happen before it starts again. Absent if its data is of no use, so that no start helps. */
  readonly repair?: string;
}

const lostData: ExitCause = {
  code: 'lost-data',
  meaning:
    'It has lost its data, or a part of it, and cannot come back under its old id. If its disk is only not mounted, mount that and start it instead',
};

const sigkill = 137;

/** Only Docker and Kubernetes say whether the kernel did it, and only for a limit of the container. */
const killed: ExitCause = {
  code: 'stopped',
  meaning:
    'That code means SIGKILL: the kernel ran out of memory, a stop or a liveness probe timed out, or somebody killed it',
  repair:
    'Look for "Out of memory" in `journalctl -k` on its host. If it is there, free or add memory first. Then start the member',
};

/** By what etcd logs before it exits. The first that fits counts: a full disk also makes it fail to open its files. */
export const loggedCauses: readonly (ExitCause & { readonly logs: RegExp })[] = [
  {
    code: 'full-disk',
    logs: /no space left on device|disk quota exceeded/i,
    meaning: 'Its disk is full',
    repair: "Free space outside etcd's own files, and start it",
  },
  {
    code: 'failed-disk',
    logs: /input\/output error|read-only file system/i,
    meaning: 'Its disk has failed, or is read-only',
    repair:
      'If it needs a new disk, do not start it, but diagnose again. Otherwise repair the disk, and start it',
  },
  {
    code: 'no-permission',
    logs: /permission denied|operation not permitted/i,
    meaning: 'Its user may not use that file',
    repair: 'Correct the owner of the file, and start it',
  },
  {
    code: 'wrong-address',
    logs: /address already in use|cannot assign requested address/,
    meaning: 'It cannot listen on that address',
    repair: 'Free the port or correct the address, and start it',
  },
  {
    code: 'wrong-settings',
    logs: /flag provided but not defined|invalid value .* for flag|verify(?:ing)? flags|conflicting environment variable/,
    meaning: 'etcd refuses its settings',
    repair: 'Correct them or go back to the previous release, and start it',
  },
  {
    code: 'wrong-version',
    logs: /invalid downgrade|cannot be downgraded|version \S+ is not supported/,
    meaning: 'Its release is too old for its data or its cluster',
    repair: 'Install the release that last ran with this data, and start it',
  },
  {
    code: 'removed',
    logs: /has been permanently removed from the cluster/,
    meaning: 'It was removed from the cluster',
  },
  { ...lostData, logs: /has already been bootstrapped|tocommit\(\d+\) is out of range/ },
  {
    code: 'damaged-log',
    logs: /\bwal(?:pb)?: |failed to (?:read|open|repair) WAL|read wal error/,
    meaning: 'Its write-ahead log is damaged',
  },
  {
    code: 'damaged-database',
    logs: /recover(?:ing)?(?: v3)? backend|assertion failed: Page|invalid (?:database|page type|freelist)|freepages: |page \d+ already freed|cannot open database|failed to open database|of the backend is missing|SIGBUS|unexpected fault address/,
    meaning: 'Its database is damaged, missing, or older than its log',
  },
  {
    code: 'different-data',
    logs: /found data inconsistency with peers/,
    meaning: 'Its data differs from that of the other members',
  },
];

/** Whether a line of etcd's log says why it exits. Not all of them have the level `fatal`. */
export const namesCause = (line: string): boolean => loggedCauseOf(line) !== undefined;

export const loggedCauseOf = (line: string): ExitCause | undefined =>
  loggedCauses.find(({ logs }) => logs.test(line));

/** What the end of a member means. */
export function causeOf({ hasData }: SilentMachine, exit: Exit): ExitCause {
  const logged = loggedCauseOf(exit.line ?? '');
  // Whatever else is wrong, a start without data may found an empty cluster.
  if (!hasData) return lostData;
  if (logged) return logged.code === 'wrong-version' ? withVersion(logged, exit) : logged;
  if (exit.isOutOfMemory)
    return {
      code: 'out-of-memory',
      meaning: 'The kernel killed it, because it ran out of memory',
      repair: 'Give it more memory, and start it',
    };
  if (exit.line !== undefined)
    return {
      code: 'crashed',
      meaning: 'drill does not know this error',
      repair: 'Read its log, remove the cause, and start it',
    };
  if (exit.code === sigkill) return killed;
  return {
    code: 'stopped',
    meaning: 'Its log names no error, so it was probably stopped or killed',
    repair: 'Start it',
  };
}

/** The other members may be just as old, so only the data tells which release it needs. */
function withVersion(cause: ExitCause, { line = '' }: Exit): ExitCause {
  const [, version] = /(?:cluster version: |version ")(3\.\d+)/.exec(line) ?? [];
  if (version === undefined) return cause;
  return {
    ...cause,
    meaning: `Its release is too old for its data, which is that of etcd ${version}`,
    repair: `Install etcd ${version}, and start it`,
  };
}
