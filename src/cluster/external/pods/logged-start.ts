import type { EtcdInvocation } from '../../../etcd/settings.ts';
import { ifForUser } from '../../../lib/errors.ts';
import { parseJson } from '../../../lib/parse-json.ts';
import { inUsualFormat, parseLogLine } from '../../parse-log.ts';
import type { PodName } from './api.ts';
import { readLog } from './etcd-container.ts';

interface Fields {
  readonly args?: readonly string[];
  readonly 'variable-name'?: string;
  readonly 'variable-value'?: string;
  readonly 'member-initialized'?: boolean;
  readonly 'local-member-id'?: string;
}

/** A start script may print much before etcd begins. */
export const startBytes = String(256 * 1024);

/** The arguments and variables that etcd logged when it started. Undefined once the kubelet has rotated that log away, and while its node is down. */
export async function readLoggedStart(
  pod: PodName,
  container: string,
): Promise<EtcdInvocation | undefined> {
  const log = await readLog(pod, container, { limitBytes: startBytes }).catch(ifForUser);
  return Array.isArray(log) ? loggedStart(log) : undefined;
}

export function loggedStart(lines: readonly string[]): EtcdInvocation | undefined {
  const logged = fieldsIn(lines);
  const command = logged.findLast(({ args }) => Array.isArray(args))?.args;
  const variables = new Map(logged.map((each) => [each['variable-name'], each['variable-value']]));
  variables.delete(undefined);
  const environment = [...variables].map(([name, value]) => `${name}=${value}`);
  // With a configuration file in a variable, etcd logs neither.
  if (command === undefined || (command.length === 1 && variables.size === 0)) return undefined;
  return { command, environment, isLiteral: true };
}

/** Whether the last start in a log found an empty data folder, and has not become a member since. */
export function hasNoData(lines: readonly string[]): boolean {
  const latest = fieldsIn(lines).findLast(
    (each) => 'member-initialized' in each || 'local-member-id' in each,
  );
  return latest?.['member-initialized'] === false;
}

/** Whether etcd itself has written to a log. Scripts write plain text, and `etcdctl` only warnings. */
export const showsEtcd = (lines: readonly string[]): boolean =>
  lines.map(inUsualFormat).some((line) => {
    const { level, message } = parseLogLine(line);
    return level === 'info' && message !== line;
  });

const fieldsIn = (lines: readonly string[]): Fields[] =>
  lines
    .map(inUsualFormat)
    .filter((line) => line.startsWith('{'))
    .map((line) => parseJson(line) ?? {});
