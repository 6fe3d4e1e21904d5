import { type ClusterFile, parseClusterFile } from '../../cluster/external/cluster-file.ts';
import { clusterFileOf } from '../../cluster/external/save-cluster.ts';
import type { RepairFile } from '../../diagnosis/down/repair-commands.ts';
import { directCluster } from '../on/direct-cluster.ts';
import { fileForRepairs } from '../on/file-for-repairs.ts';
import { refuseMistyped } from '../on/find-cluster.ts';
import type { ClusterFlags } from '../on/flags.ts';
import { readNamed, refusePodFlags } from '../on/read-named.ts';

/** Where the members of `--on` run. Logs need no login to etcd, so a password may be missing. */
export async function locateLogs(
  on: string,
  given: ClusterFlags,
): Promise<{ readonly content: ClusterFile; readonly repairFile: RepairFile }> {
  if (directCluster(on) === undefined) {
    refusePodFlags(on, given);
    refuseMistyped(on);
    return { content: parseClusterFile(on), repairFile: { clusterFile: on } };
  }
  const named = await readNamed(given, {});
  const repairFile = fileForRepairs(on, named.flags, process.env);
  return { content: clusterFileOf(named, repairFile.clusterFile), repairFile };
}
