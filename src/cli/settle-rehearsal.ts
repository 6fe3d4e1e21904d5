import { resolve } from 'node:path';
import type { EtcdImage } from '../docker/engine.ts';
import type { RehearsalPlan } from '../rehearse/rehearsal-drill.ts';
import { usualPrefixDepth } from '../backup/snapshot/open-snapshot.ts';
import { accessFlags, readCredentials } from './access.ts';
import { backupFlags, namedBackup } from './backup/name-backup.ts';
import { unattendedFlags } from './backup/unattended.ts';
import { commandLine } from './command-line.ts';
import { type FlagTable, type FlagValues, inGroup } from './flags.ts';
import { on, podFlags } from './on/flags.ts';
import { readTargets } from './on/read-named.ts';
import { skipHashCheck } from './restore/restore-flags.ts';
import { clusterFlags, runFlags } from './run-flags.ts';
import { writableFolder } from './writable-folder.ts';
import { flag } from './flag.ts';

export const rehearseFlags = {
  ...backupFlags,
  'skip-hash-check': skipHashCheck,
  timeout: {
    kind: 'duration',
    help: 'Abort a rehearsal that takes longer than TIME',
    default: '30m',
  },
  'compare-endpoints': flag.text(
    'HOST:PORT,...',
    'Compare the number of keys with the cluster at these ports',
  ),
  on: { ...on, help: 'Compare the number of keys with this live cluster' },
  ...inGroup('Cluster', {
    members: clusterFlags.members,
    etcd: {
      ...clusterFlags.etcd,
      help: 'Choose the etcd version',
      otherwise: 'that of the backup',
    },
    quota: {
      kind: 'size',
      help: 'Set the space quota, ideally to that of your cluster',
      otherwise: '2GiB, or what fits',
    },
    publish: runFlags.publish,
    subnet: runFlags.subnet,
    keep: { ...runFlags.keep, help: 'Keep the restored cluster running' },
  }),
  ...inGroup('Output', {
    'show-values': flag.switch('Show the keys and values that differ'),
    'prefix-depth': flag.integer(
      { min: 1, max: 9 },
      'Count keys by prefixes with up to N slashes',
      {
        default: String(usualPrefixDepth),
      },
    ),
    verbose: { ...runFlags.verbose, help: 'Show the phases, every check and all figures' },
    reporter: runFlags.reporter,
    output: { ...runFlags.output, default: 'reports' },
  }),
  ...unattendedFlags,
  ...podFlags,
  ...accessFlags,
} as const satisfies FlagTable;

export type RehearseFlags = FlagValues<typeof rehearseFlags>;

export interface SettledRehearsal extends Pick<
  RehearsalPlan,
  'quotaBytes' | 'prefixDepth' | 'credentials' | 'live' | 'showValues' | 'keep'
> {
  readonly members: number;
  readonly timeoutMs: number;
  readonly path: string;
  readonly output: string;
}

export async function settleRehearsal(
  flags: RehearseFlags,
  env: NodeJS.ProcessEnv,
): Promise<SettledRehearsal> {
  const { 'compare-endpoints': endpoints } = flags;
  const isCompared = [endpoints, flags.on, flags['discovery-srv']].some((one) => one !== undefined);
  return {
    path: await namedBackup(flags),
    members: flags.members,
    quotaBytes: flags.quota,
    prefixDepth: flags['prefix-depth'],
    credentials: readCredentials(flags, env),
    live: isCompared ? await readTargets({ ...flags, endpoints }, env) : undefined,
    showValues: flags['show-values'],
    keep: flags.keep,
    timeoutMs: flags.timeout,
    output: writableFolder(resolve(flags.output)),
  };
}

/** The command that repeats the rehearsal; a password is never in it. */
export const commandOf = (flags: RehearseFlags, image: EtcdImage): string =>
  commandLine('rehearse', rehearseFlags, { ...flags, etcd: flags.etcd ?? image.source });
