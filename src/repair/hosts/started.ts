import { contentPath, type SnapshotSource } from '../../backup/packed/snapshot-source.ts';
import type { Member } from '../../cluster/member.ts';
import type { Session } from '../../cluster/session.ts';
import { restoreTool } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';
import { reasonIn } from '../reason-in.ts';
import { outputOf } from '../shell.ts';
import { type NearHost, withoutShell } from './data-host.ts';
import { toolWithinMs } from './host.ts';

/** The restore tool rejected the snapshot. */
export class SnapshotRefused extends DrillError {}

const fileName = 'drill-snapshot.db';
/** Higher exit codes are 128 plus the signal that killed the program. */
const killed = 128;

/** A member that drill started, for as long as the shell with its `files` is open. */
export function startedHost(member: Member, files: Session, backup: SnapshotSource): NearHost {
  const { name, walDisk } = member;
  const dataFolder = '/data/etcd';
  const logFolder = walDisk ? '/wal/etcd' : `${dataFolder}/member/wal`;
  return {
    member: { name, dataFolder, logFolder, owner: '0:0' },
    files: {
      run: async ({ script, withinMs }) =>
        outputOf(name, await files.run(`set -e; ${script}`, withinMs)),
      print: ({ script }) => script,
    },
    backupPath: `/${fileName}`,
    tool: (words) => withoutShell(words, () => runTool(member, words, backup)),
  };
}

async function runTool(
  member: Member,
  command: readonly [string, ...string[]],
  backup: SnapshotSource,
): Promise<string> {
  const { name, image } = member;
  const { status, output } = await member.tool({
    command,
    environment: restoreTool(image.version, {}).environment,
    file: { path: contentPath(backup), name: fileName },
    deadlineMs: toolWithinMs,
  });
  if (status === 0) return output;
  const tool = `\`${command.slice(0, 3).join(' ')}\` of etcd ${image.version}`;
  if (status > killed)
    throw new DrillError(
      `${tool} for ${name} was killed by signal ${status - killed}. Did the host run out of memory? Restore again.`,
    );
  throw new SnapshotRefused(
    `${tool} refused ${backup.path} for ${name} (exit code ${status}): ${reasonIn(output)}. Restore another snapshot.`,
  );
}
