import { join } from 'node:path';
import { tarOf } from '../../cluster/started/run-tool.ts';
import { runOnce } from '../../docker/run-once.ts';
import { restoreArguments } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';
import { runProgram } from '../../docker/setup/run-program.ts';
import { contentPath, type UnpackedCopy } from '../packed/snapshot-source.ts';
import { requireUnchanged } from '../snapshot/open-snapshot.ts';
import type { Tool } from './find-tool.ts';
import { fillFolders } from './member-folders.ts';
import {
  initialCluster,
  type LocalMember,
  localMembers,
  type PlannedMember,
} from './planned-member.ts';

export interface RestorePlan {
  readonly snapshot: string;
  readonly copy?: UnpackedCopy;
  /** Of the snapshot, when it was verified. */
  readonly sha256?: string;
  readonly members: readonly PlannedMember[];
  /** Unique per restore, because the ids of cluster and members depend on it. */
  readonly token: string;
  readonly tool: Tool;
  /** Added to the revision; everything below counts as compacted. */
  readonly bump?: number;
  /** The snapshot is a raw copy of a database. */
  readonly isRaw?: true;
}

const toolWithinMs = 3_600_000;

/** Creates the data directories of the members on this host, either all of them or none. */
export async function restoreFiles(plan: RestorePlan, signal?: AbortSignal): Promise<void> {
  const members = localMembers(plan);
  await fillFolders(members, async (staging) => {
    for (const member of members) await runTool(plan, member, staging, signal);
    const { snapshot: path, copy, sha256, isRaw } = plan;
    // The tool has compared its copy with the checksum.
    if (sha256) await requireUnchanged({ path, copy, sha256 }, { isVerified: !isRaw });
  });
}

async function runTool(
  { tool, snapshot, copy, members, token, bump, isRaw }: RestorePlan,
  { name, peerUrls, dataDir, walDir }: LocalMember,
  staging: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  signal?.throwIfAborted();
  const cluster = initialCluster(members);
  const argumentsWith = (file: string, data: string, log: string | undefined): string[] =>
    restoreArguments({
      snapshot: file,
      name,
      peerUrls,
      cluster,
      token,
      bump,
      isRaw,
      dataDir: join(data, staging),
      walDir: log && join(log, staging),
    });
  if (tool.kind === 'host') {
    const env = Object.fromEntries(tool.environment.map((each) => each.split('=', 2)));
    const ends = AbortSignal.any([AbortSignal.timeout(toolWithinMs), ...(signal ? [signal] : [])]);
    try {
      await runProgram(
        tool.path,
        argumentsWith(contentPath({ path: snapshot, copy }), dataDir, walDir),
        {
          env,
          signal: ends,
        },
      );
    } finally {
      signal?.throwIfAborted();
    }
    return;
  }
  const log = walDir && '/log';
  // An unpacked copy has no name to mount.
  await using files = copy && (await tarOf(copy.path, 'snapshot.db', 0o444));
  const { status, output } = await runOnce(tool.engine, {
    ...(files && { files }),
    image: tool.image.reference,
    command: [tool.program, ...argumentsWith('/snapshot.db', '/restored', log)],
    environment: tool.environment,
    // In a rootless engine, root is the user who runs it.
    user: tool.engine.unprivileged
      ? '0:0'
      : `${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`,
    hostConfig: {
      // The container must not keep the copy if drill is killed.
      AutoRemove: copy !== undefined,
      // Unlike `Binds`, `Mounts` fails if the source does not exist.
      Mounts: [
        ...(copy
          ? []
          : [{ Type: 'bind' as const, Source: snapshot, Target: '/snapshot.db', ReadOnly: true }]),
        { Type: 'bind', Source: dataDir, Target: '/restored' },
        ...(walDir === undefined
          ? []
          : [{ Type: 'bind' as const, Source: walDir, Target: '/log' }]),
      ],
      GroupAdd: (process.getgroups?.() ?? []).map(String),
      CapDrop: ['ALL'],
      // Backup and folders may belong to other users, which drill can read as root.
      CapAdd: ['DAC_OVERRIDE'],
      // SELinux keeps containers from the host's files, and `:z` would relabel the user's folders for good.
      SecurityOpt: ['no-new-privileges', 'label=disable'],
    },
    deadlineMs: toolWithinMs,
    ...(signal && { signal }),
  });
  if (status === 0) return;
  throw new DrillError(
    `\`${tool.program} snapshot restore\` of etcd ${tool.version} failed for ${name} (status ${status}): ${output.trim().split('\n').at(-1) ?? ''}. Nothing was put in place.`,
  );
}
