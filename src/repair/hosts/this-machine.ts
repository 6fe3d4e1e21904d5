import { contentPath, type SnapshotSource } from '../../backup/packed/snapshot-source.ts';
import type { Tool } from '../../backup/restore/find-tool.ts';
import type { LocalMember } from '../../backup/restore/planned-member.ts';
import { tarOf } from '../../cluster/started/run-tool.ts';
import { runOnce } from '../../docker/run-once.ts';
import { runProgram } from '../../docker/setup/run-program.ts';
import { DrillError } from '../../lib/errors.ts';
import { reasonIn } from '../reason-in.ts';
import { programShell } from '../shell.ts';
import { type NearHost, withoutShell } from './data-host.ts';
import { toolWithinMs } from './host.ts';

interface ToolUse {
  readonly tool: Tool;
  readonly backup: SnapshotSource;
  /** Ends the tool. */
  readonly signal: AbortSignal;
}

const fileName = 'snapshot.db';

/** A member on this machine, which drill neither stops nor starts. Its commands run as the user of drill. */
export function thisMachine(member: Omit<LocalMember, 'peerUrls'>, use: ToolUse): NearHost {
  const { name, dataDir, walDir = `${dataDir}/member/wal` } = member;
  const { tool, backup } = use;
  return {
    member: { name, dataFolder: dataDir, logFolder: walDir, owner: isRoot() ? '' : ownUser() },
    files: programShell(name, ['sh']),
    backupPath: tool.kind === 'host' ? contentPath(backup) : `/${fileName}`,
    tool: (words) =>
      withoutShell(words, () =>
        tool.kind === 'host'
          ? runInstalled(words, { ...use, tool })
          : runInImage(words, member, { ...use, tool }),
      ),
  };
}

export const isRoot = (): boolean => process.geteuid?.() === 0;

const ownUser = (): string => `${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`;

async function runInstalled(
  [, ...words]: readonly string[],
  { tool, signal }: ToolUse & { readonly tool: { readonly kind: 'host' } },
): Promise<string> {
  const env = Object.fromEntries(tool.environment.map((each) => each.split('=', 2)));
  const ends = AbortSignal.any([AbortSignal.timeout(toolWithinMs), signal]);
  try {
    return await runProgram(tool.path, words, { env, signal: ends });
  } finally {
    signal.throwIfAborted();
  }
}

async function runInImage(
  command: readonly [string, ...string[]],
  { name, dataDir }: Pick<LocalMember, 'name' | 'dataDir'>,
  { tool, backup, signal }: ToolUse & { readonly tool: { readonly kind: 'image' } },
): Promise<string> {
  const { path, copy } = backup;
  // An unpacked copy has no name to mount.
  await using files = copy && (await tarOf(copy.path, fileName, 0o444));
  const mounted = { Type: 'bind', Source: path, Target: `/${fileName}`, ReadOnly: true } as const;
  const { status, output } = await runOnce(tool.engine, {
    ...(files && { files }),
    image: tool.image.reference,
    command,
    environment: tool.environment,
    // In a rootless engine, root is the user who runs it.
    user: tool.engine.unprivileged ? '0:0' : ownUser(),
    hostConfig: {
      // The container must not keep the copy if drill is killed.
      AutoRemove: copy !== undefined,
      // Unlike `Binds`, `Mounts` fails if the source does not exist.
      Mounts: [...(copy ? [] : [mounted]), { Type: 'bind', Source: dataDir, Target: dataDir }],
      GroupAdd: (process.getgroups?.() ?? []).map(String),
      CapDrop: ['ALL'],
      // Backup and folders may belong to other users, which drill can read as root.
      CapAdd: ['DAC_OVERRIDE'],
      // SELinux keeps containers from the host's files, and `:z` would relabel the user's folders for good.
      SecurityOpt: ['no-new-privileges', 'label=disable'],
    },
    deadlineMs: toolWithinMs,
    signal,
  });
  if (status === 0) return output;
  throw new DrillError(
    `\`${command.slice(0, 3).join(' ')}\` of etcd ${tool.version} failed for ${name} (status ${status}): ${reasonIn(output)}. Nothing was put in place.`,
  );
}
