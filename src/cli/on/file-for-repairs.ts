import { existsSync } from 'node:fs';
import type { RepairFile } from '../../diagnosis/down/repair-commands.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { accessFlags, refusePasswordIn } from '../access.ts';
import { type FlagTable, readFlags } from '../flags.ts';
import { commandAsStarted } from '../screen.ts';
import { directCluster } from './direct-cluster.ts';
import { accessNames, type ClusterFlags, flagWords, podFlags } from './flags.ts';

/** The file that advice for a repair or a fault uses: that of `--on`, or one that has to be saved first. */
export const fileForRepairs = (
  on: string,
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
): RepairFile => (directCluster(on) ? fileToSave([on], given, env) : { clusterFile: on });

/** A new cluster file, and the commands that write it. `naming`: the words that tell `attach` where the cluster is. */
export function fileToSave(
  naming: readonly string[],
  given: ClusterFlags,
  env: NodeJS.ProcessEnv,
): Required<RepairFile> {
  refusePasswordIn(given.user);
  const clusterFile = unusedName();
  const access = flagWords(given, ['context', ...accessNames]);
  const attach = ['drill', 'attach', ...naming, ...access, '--save', clusterFile];
  return {
    clusterFile,
    saveCommands: [attach.map(quoted).join(' '), ...exportPassword(given, env)],
  };
}

/** A file that exists may be that of another cluster, which the repair would then hit. */
function unusedName(number = 1): string {
  const name = number === 1 ? 'cluster.yaml' : `cluster-${number}.yaml`;
  return existsSync(name) ? unusedName(number + 1) : name;
}

/** The user of a cluster file has its password in DRILL_PASSWORD. These commands name only where the password is. */
function exportPassword(given: ClusterFlags, env: NodeJS.ProcessEnv): string[] {
  const { user, 'password-file': file } = given;
  if (file !== undefined) return [`export DRILL_PASSWORD="$(cat ${quoted(file)})"`];
  if ((user ?? env['ETCDCTL_USER']) === undefined || env['DRILL_PASSWORD']) return [];
  if (env['ETCDCTL_PASSWORD']) return ['export DRILL_PASSWORD="$ETCDCTL_PASSWORD"'];
  return env['ETCDCTL_USER']?.includes(':') ? ['export DRILL_PASSWORD="${ETCDCTL_USER#*:}"'] : [];
}

/** Throws if `--on` names no file, but a cluster. `command` changes that cluster, and has the flags in `table`. */
export function requireClusterFile(command: string, table: FlagTable, given: ClusterFlags): void {
  if (given.on === undefined) return;
  const { clusterFile, saveCommands } = fileForRepairs(given.on, given, process.env);
  if (saveCommands === undefined) return;
  const leftOut = onlyForAttach(table, given).map((name) => `\`--${name}\``);
  const without = leftOut.length === 0 ? '' : `, and without ${listed(leftOut)}`;
  throw new DrillError(
    [
      `\`${command}\` changes the cluster, so it needs a cluster file, which records exactly which cluster you mean. Save one:`,
      ...saveCommands.map((each) => `  ${commandAsStarted(each)}`),
      `Then run the command again with \`--on ${clusterFile}\` instead of \`--on ${given.on}\`${without}.`,
    ].join('\n'),
  );
}

/** The given flags that the command refuses beside a cluster file. */
const onlyForAttach = (table: FlagTable, given: ClusterFlags): string[] =>
  [...Object.keys(podFlags), ...Object.keys(accessFlags).filter((name) => !(name in table))].filter(
    (name) => given[name as keyof ClusterFlags],
  );

/** `requireClusterFile` for the words of a command. They may have the access flags of `diagnose`, which belong to `attach` here. */
export function refuseDirectCluster(
  command: string,
  table: FlagTable,
  words: readonly string[],
): void {
  if (!words.some((word) => directCluster(word.replace(/^--on=/, '')))) return;
  const given = readFlags(command, { ...table, ...podFlags, ...accessFlags }, words);
  requireClusterFile(command, table, given);
}
