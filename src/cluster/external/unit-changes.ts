import { isDeepStrictEqual } from 'node:util';
import { isAfterStart } from '../../diagnosis/edited.ts';
import { flagsIn } from '../../etcd/flags.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { quoted } from '../../lib/advice.ts';
import { isEtcdProgram } from './replaced-program.ts';
import { printStartFiles, startFilesIn } from './start-files.ts';
import { readUnit, type Run } from './systemd-unit.ts';

/** What has happened to the unit of a running etcd. drill does not predict what a changed unit starts. */
export interface UnitChanges {
  /** The unit runs etcd, and no script. */
  readonly isDirect: boolean;
  /** Its files, or a script in it, seem to have changed since the start. */
  readonly isEdited: boolean;
  /** Where `--force-new-cluster` is. A script counts only if it was edited since the start. */
  readonly forcedBy?: 'unit' | 'script';
  /** The etcd that it names. */
  readonly program?: string;
}

interface Running {
  readonly invocation: EtcdInvocation;
  readonly startedAtMs: number | undefined;
  /** Adds the configuration file that a command names, if it can be read. */
  withFile(invocation: EtcdInvocation, workingFolder: string): Promise<EtcdInvocation>;
}

export async function readUnitChanges(
  name: string,
  { invocation, startedAtMs, withFile }: Running,
  run: Run,
): Promise<UnitChanges> {
  const { command, variables, workingFolder, files } = await readUnit(name, run);
  const { changedAtMs, forcedAtMs, hasScript } = startFilesIn(
    await run(`(cd ${quoted(workingFolder)} 2>/dev/null\n${printStartFiles(command, files)})`),
  );
  // `env` may come before etcd.
  const environment = [...command, ...[...variables].map((each) => each.join('='))].filter((each) =>
    each.startsWith('ETCD_'),
  );
  const next = await withFile({ command, environment }, workingFolder);
  const isDirect = isEtcdProgram(command[0] ?? '') && !hasScript;
  // A file that was removed leaves no time.
  const hasOtherNames = isDirect && !isDeepStrictEqual(namesOf(next), namesOf(invocation));
  const program = command.find((word) => word.startsWith('/') && isEtcdProgram(word));
  return {
    isDirect,
    isEdited: hasOtherNames || isAfterStart(changedAtMs, startedAtMs),
    ...(isAfterStart(forcedAtMs, startedAtMs) && { forcedBy: 'script' }),
    ...(isSwitchedOn(settingOf(next, 'force-new-cluster')) && { forcedBy: 'unit' }),
    ...(program !== undefined && { program }),
  };
}

/** Not the values, in which systemd replaces specifiers such as `%H`. */
const namesOf = ({ command, environment }: EtcdInvocation): Set<string> =>
  new Set([
    ...flagsIn(command).flatMap(({ name }) => name ?? []),
    ...environment.map((each) => each.replace(/=.*/s, '')),
  ]);
