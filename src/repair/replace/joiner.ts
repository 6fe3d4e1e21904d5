import type { Command } from '../step.ts';

/** Runs a member with temporary settings while its `Host` is stopped. Its own configuration stays as it is. */
export interface Joiner {
  readonly start: Command;
  /** Fails, with the end of its log, if etcd has exited since. */
  readonly check: Command;
  /** Removes all that `start` made. `Host.stop` follows, and waits until etcd is gone. */
  readonly stop: Command;
  /** Set if `stop` also starts the member with its own configuration. */
  readonly restartsHost?: true;
  /** In place of `JoinSettings.file`. */
  readonly file?: string;
  /** The temporary container. */
  readonly container?: string;
}

/** Shell code that fails with the fatal line among those that `printLog` prints, or else the last. */
export const failWithLog = (printLog: string): string =>
  `{ log=$(${printLog} 2>&1); echo "etcd exited while it joined: $({ echo "$log" | grep -E '"(fatal|panic)"|panic: | C [|] ' || echo "$log" | tail -n 1; } | head -n 1 | cut -c -400)" >&2; exit 1; }`;
