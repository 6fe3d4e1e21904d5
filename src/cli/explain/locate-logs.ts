import { type ClusterFile, parseClusterFile } from '../../cluster/external/cluster-file.ts';
import { membersOnHosts } from '../../cluster/external/find/find-on-hosts.ts';
import { clusterFileOf } from '../../cluster/external/save-cluster.ts';
import type { RepairFile } from '../../diagnosis/down/repair-commands.ts';
import { directCluster, namesIn } from '../on/direct-cluster.ts';
import { fileForRepairs } from '../on/file-for-repairs.ts';
import { refuseMistyped } from '../on/find-cluster.ts';
import type { ClusterFlags } from '../on/flags.ts';
import { readNamed, refusePodFlags } from '../on/read-named.ts';

/** Where the members of `--on` run. Logs need no login to etcd, so a password may be missing. */
export async function locateLogs(
  on: string,
  given: ClusterFlags,
): Promise<{ readonly content: ClusterFile; readonly repairFile: RepairFile }> {
  const direct = directCluster(on);
  refusePodFlags(on, given);
  if (direct === undefined) {
    refuseMistyped(on);
    return { content: parseClusterFile(on), repairFile: { clusterFile: on } };
  }
  // A host prints its log even if drill cannot reach the client port, or read the certificates.
  if (direct.kind === 'ssh') {
    const repairFile = fileForRepairs(on, given, process.env);
    return { content: { members: await membersOnHosts(namesIn(direct.where)) }, repairFile };
  }
  const named = await readNamed(given, {});
  const repairFile = fileForRepairs(on, named.flags, process.env);
  return { content: clusterFileOf(named, repairFile.clusterFile), repairFile };
}
