import type { EtcdInvocation } from '../../etcd/settings.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { parseSettings } from './parse-settings.ts';
import { latestMs, printChanged } from './start-files.ts';

/** Prints a configuration file for `parseFile`, after a line with its times. Not every container has `stat`. */
export const printFile = (path: string): string =>
  `[ ! -p ${quoted(path)} ] && { echo $(${printChanged(quoted(path))})
cat ${quoted(path)}; }`;

/** Prints the paths of the open files in a folder of /proc. The `readlink` of BusyBox takes only one link. */
export const openFiles = (folder: string): string =>
  `{ readlink ${folder}/fd/* || for fd in ${folder}/fd/*; do [ ! -f $fd ] || readlink $fd; done; } 2>/dev/null`;

export function parseFile(printed: string): Pick<EtcdInvocation, 'file' | 'fileChangedAtMs'> {
  const [, times = '', text = ''] = /^([^\n]*)\n(.*)$/s.exec(printed) ?? [];
  const fileChangedAtMs = latestMs(times);
  const file = parseSettings(text);
  return { file, ...(fileChangedAtMs && { fileChangedAtMs }) };
}

/** A configuration file that is gone or invalid. */
export class BrokenSettings extends DrillError {
  constructor(where: string, reason: string) {
    super(
      `Cannot read ${where}, the configuration file of etcd: ${reason.split('\n', 1)[0]?.replace(/:$/, '')}. Repair it, or etcd may not start again.`,
    );
  }
}

/** Whether a command runs etcd: directly, or behind a shell or `tini`. An application with `--host etcd` does not. */
export const namesEtcd = (command: readonly string[]): boolean =>
  /(^|(^|\s)(--|-c|exec)\s+)(\S*\/)?etcd(\s|$)/.test(command.join(' '));

/** Pattern for the end of the path of a log file. etcd also keeps their folder open, whose name may end in `.wal`. */
export const logFile = '/0[0-9a-f]*-[0-9a-f]*[.]wal';
