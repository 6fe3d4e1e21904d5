import { join } from 'node:path';
import { refuseNewer } from '../backup/snapshot/refuse-newer.ts';
import { parseEtcdRequest } from '../docker/images/etcd-request.ts';
import { requireBinaries } from '../docker/images/from-directory.ts';
import { runProgram } from '../docker/setup/run-program.ts';

/** Throws if the `etcd` of a rehearsal is missing, or does not start from the backup. Downloads nothing. */
export async function requireEtcd(
  etcd: string | undefined,
  backup: Parameters<typeof refuseNewer>[0],
): Promise<void> {
  const version = etcd && (await versionOf(etcd));
  if (version) refuseNewer(backup, version);
}

/** Undefined if only an image can tell. */
async function versionOf(etcd: string): Promise<string | undefined> {
  const request = parseEtcdRequest(etcd);
  if ('version' in request) return request.version;
  if (request.kind !== 'dir') return undefined;
  const program = join(requireBinaries(request.path), 'etcd');
  // A build for the Docker host need not run here.
  const said = await runProgram(program, ['--version']).catch(() => '');
  return /etcd Version: (\S+)/.exec(said)?.[1];
}
