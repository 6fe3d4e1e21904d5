import type { EtcdTarget } from '../../etcd/client.ts';
import type { EtcdError } from '../../etcd/error.ts';
import { refusesLogins, remedyFor, restartForLogins } from '../../etcd/explain-silence.ts';
import { freeSpace } from '../../etcd/diagnosis/free-space.ts';
import { DrillError } from '../../lib/errors.ts';

/**
 * What to do about an error of etcd while keys are taken from `revision`, or else from a backup. `login` is how `etcdctl`
 * connects.
 */
export function explainError(
  error: EtcdError,
  revision: number | undefined,
  login: readonly string[],
  target: EtcdTarget,
): DrillError {
  const advice = /compacted/.test(error.details)
    ? 'etcd has removed that revision: take the keys from a backup with `--from FILE`.'
    : /future revision/.test(error.details)
      ? 'The cluster has not reached that revision: name an older one.'
      : /space exceeded/.test(error.details)
        ? fullText(revision, login)
        : refusesLogins.test(error.details)
          ? `Name another member with \`--endpoints\`, and restart this one: ${restartForLogins}.`
          : /permission denied|user name is empty/.test(error.details)
            ? 'Log in as a user who may read and write these keys, with `--user` or `user` in the cluster file.'
            : (remedyFor({ target, error }) ??
              'Check the member, or name another with `--endpoints`, and run the command again.');
  return new DrillError(`${error.message}. ${advice}`, undefined, error);
}

/** Whoever compacts to the newest revision loses the keys that were to be recovered. */
const fullText = (revision: number | undefined, login: readonly string[]): string =>
  revision === undefined
    ? 'The database is full. Compact and defragment it, disarm the alarm, and run the command again.'
    : `The database is full. In this order: ${freeSpace(
        { members: [], revision, login: [...login] },
        'NOSPACE',
      )
        .commands.map((each) => `\`${each}\``)
        .join(
          ', ',
        )}. Compact to no later revision, because that removes the deleted keys for good. Then run the command again.`;
