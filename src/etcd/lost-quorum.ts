import { quoted } from '../lib/advice.ts';
import { type DrillError, messageOf } from '../lib/errors.ts';
import { BrokenCluster } from './broken-cluster.ts';
import type { EtcdTarget } from './client.ts';
import { readMetrics } from './read-metrics.ts';
import { explainSilence, rescueFiles, type Silence, unansweredLogin } from './explain-silence.ts';

/** Like `explainSilence`. Logins fail on a member without a leader, so drill reads that from its metrics. */
export async function explainUnanswered(silent: readonly Silence[]): Promise<DrillError> {
  const waiting = silent.filter(({ error }) => unansweredLogin.test(messageOf(error)));
  const readings = await Promise.all(waiting.map(({ target }) => readMetrics(target)));
  const { target } =
    waiting.find((_, index) => readings[index]?.metrics['etcd_server_has_leader'] === 0) ?? {};
  if (target === undefined) return explainSilence(silent);
  return new BrokenCluster(
    `the member at ${target.address} has no leader, so logins fail there: the cluster has lost its quorum, or this member is cut off`,
    `Start the members that are down, and check the connections between their peer ports. If others still have a leader, name one in \`--endpoints\`. If most members are lost for good, ${rescueFrom(target)}`,
  );
}

/** How to save the data of a cluster that has lost its quorum for good. */
export function rescueFrom({
  address,
  credentials,
  flags = ['--endpoints', address],
}: EtcdTarget): string {
  // Tokens need a leader.
  if (credentials) return rescueFiles;
  const command = ['backup', '--from-survivor', ...flags, '--to', 'backups'].map(quoted).join(' ');
  return `take a backup with \`drill ${command}\`, and restore it`;
}
