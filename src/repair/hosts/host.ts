import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import type { Shell } from '../shell.ts';
import type { Command } from '../step.ts';

/** What runs one member: all that differs between the kinds of hosts. Every command may be repeated. */
export interface Host {
  readonly member: MemberDescription;
  /** Root, where the folders of the member have the paths in its description. It works while etcd is stopped. */
  readonly files: Shell;
  /** Fail if the other commands would. They change nothing. */
  readonly checks: readonly Command[];
  /** Ends when etcd is gone, and nothing starts it again. */
  readonly stop: Command;
  /** Does not wait until etcd serves, which may need the other members. */
  readonly start: Command;
  /** Runs one of the member's own programs as root, such as `['etcdutl', 'version']`. It sees the data folder. */
  tool(words: readonly [string, ...string[]]): Command;
  /** What keeps a copy of the data in memory, and must not run during a restore: the control plane of Kubernetes. */
  readonly controlPlane?: {
    readonly stop: Command;
    readonly start: Command;
    /** Ends when it serves. */
    readonly ready: Command;
  };
}

/** All that the checks before a repair need. */
export type HostToCheck = Pick<Host, 'member' | 'files' | 'checks' | 'tool'>;

/** etcd waits for open watches, and tries to hand over its leadership. Its log makes a kill safe. */
export const graceSeconds = 1;

/** Enough to restore a large database on a slow disk. */
export const toolWithinMs = 3_600_000;
