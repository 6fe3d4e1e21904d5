import type { Judgement } from '../../backup/rescue/judge/judge.ts';
import type { Deletions } from '../../backup/rescue/point-in-time.ts';
import type { Rescued } from '../../backup/rescue/rescue.ts';
import type { Row } from './member-table.ts';

/** What `drill rescue --json` prints. */
export interface RescueJson {
  /** What was found of each member and backup: its `name`, and its `database` and `log` in words. A member also has the `standing` of its log, of which only `whole` has every write that it acknowledged. With `--on`, its `state` is `running`, `stopped` or `unreachable`. */
  readonly members: readonly Row[];
  /** The `index` of the first entry in the logs. Their `origin` is `empty` if they reach back to the start of the cluster, and `restored` if to a restore. */
  readonly logsBegin: Judgement['logsBegin'];
  /** The backup that was saved. */
  readonly path?: string;
  /** Its [manifest](#manifest-of-a-backup). */
  readonly manifest?: Rescued['manifest'];
  /** Why acknowledged writes may be missing; empty if none is. Each has one of the `code`s below, and details. */
  readonly doubts?: Rescued['doubts'];
  /** With `--until`: an object with the next three fields. */
  readonly past?: Deletions;
  /** With `--deletions`, instead of a backup: the largest deletions, each with its `revision`, the number of `keys`, and their `prefix`. */
  readonly deletions?: Deletions['deletions'];
  /** With `--deletions`: the first revision that was searched. */
  readonly firstRevision?: number;
  /** With `--deletions`: the last revision that was searched. */
  readonly lastRevision?: number;
}

export const rescueJson = (result: RescueJson): string => JSON.stringify(result, null, 2);
