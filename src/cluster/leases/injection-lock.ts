import { AsyncLocalStorage } from 'node:async_hooks';
import { quoted } from '../../lib/advice.ts';

/** Only the identity of a session matters here. */
type Session = object;

/** A fault was reverted automatically during its injection, which has stopped. */
export class RevertedMeanwhile extends Error {
  override readonly name = 'RevertedMeanwhile';
}

/** A fault that is being injected or reverted. */
export interface Change {
  readonly fault: string;
  readonly kind: 'injection' | 'revert';
}

const underWay = new AsyncLocalStorage<
  Change & { readonly sessions: ReadonlySet<Session>; over: boolean }
>();

/**
 * Runs `inject` and locks the fault's undo for each of its commands in `sessions`. Otherwise a command that is
 * running when drill dies could finish after the undo, and its effect would stay. Throws `RevertedMeanwhile`
 * if the undo has already run.
 */
export const injecting = (
  fault: string,
  sessions: Iterable<Session>,
  inject: () => Promise<unknown>,
): Promise<void> => changing({ fault, kind: 'injection' }, sessions, inject);

/**
 * Runs `revert` and locks the fault's undo for each of its commands in `sessions`, because `drill fault heal` may
 * run the undo at the same time.
 */
export const reverting = (
  fault: string,
  sessions: Iterable<Session>,
  revert: () => Promise<unknown>,
): Promise<void> => changing({ fault, kind: 'revert' }, sessions, revert);

async function changing(
  change: Change,
  sessions: Iterable<Session>,
  work: () => Promise<unknown>,
): Promise<void> {
  const begun = { ...change, sessions: new Set(sessions), over: false };
  try {
    await underWay.run(begun, work);
  } finally {
    begun.over = true; // later commands of the fault are not part of it
  }
}

/** What the current command in `session` is part of, if anything. */
export function changeBy(session: Session): Change | undefined {
  const change = underWay.getStore();
  return change && !change.over && change.sessions.has(session) ? change : undefined;
}

/** Exit code of a command that did not run because the undo of its fault has run. */
export const revertedStatus = 117;

/** Runs a command of an injection or a revert under the lock of its undo, with a time limit. */
export const withFaultLock = ({ fault, kind }: Change, script: string, withinMs: number): string =>
  (kind === 'injection' ? ifRegistered : whenFree)(fault, script, withinMs);

/** A revert also runs without the lock: the undo may have run, or may hang on a frozen disk. */
const whenFree = (fault: string, script: string, withinMs: number): string => `
undo=$(echo /run/drill/*/undo/${fault})
revert() { eval ${quoted(script)}; }
[ ! -e "$undo" ] || { flock -w ${Math.ceil(withinMs / 2000)} 9; revert 9>&-; exit; } 9<"$undo"
revert`;

/** The command gets more time than its caller waits, so that the caller can tell that it was too slow. */
const ifRegistered = (fault: string, script: string, withinMs: number): string => `
undo=$(echo /run/drill/*/undo/${fault})
[ -e "$undo" ] && {
  flock 9; [ -e "$undo" ] || exit ${revertedStatus}
  timeout -k 1 ${Math.floor(withinMs / 1000) + 1} sh -c ${quoted(script)} 9>&-; exit
} 9<"$undo"
exit ${revertedStatus}`;
