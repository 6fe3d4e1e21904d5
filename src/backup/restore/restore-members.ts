import { randomUUID } from 'node:crypto';
import { contentPath, type UnpackedCopy } from '../packed/snapshot-source.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { namedPeer } from '../../cluster/started/build-member.ts';
import { type Cluster, withElection } from '../../cluster/cluster.ts';
import type { Member } from '../../cluster/member.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Phase } from '../../lib/phase.ts';
import { restoreArguments, type RestoreTool, restoreTool } from '../../etcd/restore-tool.ts';

export interface Restore {
  readonly snapshot: string;
  /** Where the bytes are, if the snapshot is packed. */
  readonly copy?: UnpackedCopy | undefined;
  /**
   * Added to the revision. Everything below counts as compacted, so that clients which remember a
   * revision of the old cluster get an error, instead of waiting for it.
   */
  readonly bump?: number;
  /** The snapshot is a raw copy of a database. */
  readonly isRaw?: true | undefined;
}

export interface RestoredInto {
  readonly members: readonly Member[];
  readonly token: string;
}

/** The restore tool rejected the snapshot. */
export class SnapshotRefused extends DrillError {}

const electsWithinMs = 30_000;
/** Higher exit codes are 128 plus the signal that killed the program. */
const killed = 128;
const toolWithinMs = 10 * 60_000;

/**
 * Replaces a cluster by a new one from a snapshot: stops all members, restores their files, starts them
 * and waits for a leader. The old data is lost. Call it in `beginEpoch`, so that no client writes before
 * the restored state is recorded.
 */
export async function restoreMembers(
  cluster: Pick<Cluster, 'members' | 'elects' | 'renew' | 'extraElectionMs'>,
  restore: Restore,
  phase: Phase,
): Promise<void> {
  const { members } = cluster;
  // Faster than a stop, which waits for watches and saves what is replaced anyway.
  const alive = members.filter(({ state }) => state === 'running' || state === 'paused');
  await phase('stop', () => allSettled(alive.map((member) => member.kill())));
  await phase('restore', () => restoreFiles(members, restore));
  cluster.renew();
  await phase('start', () => allSettled(members.map((member) => member.start())));
  await phase('elect', () => cluster.elects({ within: withElection(cluster, electsWithinMs) }));
}

/**
 * Replaces the files of stopped members by those of a snapshot, with the tool of each member's etcd
 * version. If the tool rejects the snapshot, the files stay as they were.
 */
export async function restoreFiles(
  members: readonly Member[],
  restore: Restore,
  // A new token gives new ids, so that no member of the old cluster can join by mistake.
  into: RestoredInto = { members, token: `drill-${randomUUID()}` },
): Promise<void> {
  const running = members.find(({ state }) => state === 'running' || state === 'paused');
  if (running)
    throw new DrillError(
      `${running.name} is ${running.state}, and its files can only be replaced while it is not: stop it first.`,
    );
  // A version that cannot restore is refused before any member changes.
  const tools = members.map(({ image }) => restoreTool(image.version, restore));
  await allSettled(
    members.map(async (member, index) => {
      const tool = tools[index];
      if (tool) await restoreOne(member, restore, tool, into);
    }),
  );
}

async function restoreOne(
  member: Member,
  { snapshot, copy, bump, isRaw }: Restore,
  { program, environment }: RestoreTool,
  { members, token }: RestoredInto,
): Promise<void> {
  const { name, image } = member;
  await member.files(async (files) => {
    const hasLog = member.walDisk !== undefined;
    await files.must(`rm -rf ${temporary}`);
    const { status, output } = await member.tool({
      command: [
        program,
        ...restoreArguments({
          snapshot: `/${fileName}`,
          name,
          peerUrls: [member.peerUrl],
          cluster: members.map(namedPeer).join(','),
          token,
          dataDir: `/data/${folder}`,
          walDir: hasLog ? `/wal/${folder}` : undefined,
          bump,
          isRaw,
        }),
      ],
      environment,
      file: { path: contentPath({ path: snapshot, copy }), name: fileName },
      deadlineMs: toolWithinMs,
    });
    if (status !== 0) {
      await files.must(`rm -rf ${temporary}`); // a refused restore leaves a database behind
      if (status > killed)
        throw new DrillError(
          `\`${program} snapshot restore\` of etcd ${image.version} for ${name} was killed by signal ${status - killed}: is there memory enough? Restore again.`,
        );
      throw new SnapshotRefused(
        `\`${program} snapshot restore\` of etcd ${image.version} refused ${snapshot} for ${name} (exit code ${status}): ${reasonIn(output)}. ` +
          "The member's files are as they were; restore another snapshot.",
      );
    }
    const place = (disk: string) =>
      `rm -rf /${disk}/etcd && mv /${disk}/${folder} /${disk}/etcd && sync /${disk}/etcd`;
    await files.must([place('data'), ...(hasLog ? [place('wal')] : [])].join(' && '), 60_000);
  });
}

const fileName = 'drill-snapshot.db';
/** Next to the old files until the restore is complete. */
const folder = 'drill-restoring';
const temporary = `/data/${folder} /wal/${folder}`;

/** The error of the tool, without its log lines and its stack. Exported for its test. */
export function reasonIn(output: string): string {
  const lines = output.trim().split('\n');
  const error =
    lines.find((line) => /^(?:Error|panic|fatal error): /.test(line)) ?? lines.at(-1) ?? '';
  return error.replace(/^Error: /, '').trim() || 'it printed nothing';
}
