import { queryBy } from './prometheus.ts';

/**
 * The `instance` of every member, those with the most failed scrapes first. It leaves out the other targets, such as
 * the node exporter with the metrics of backups.
 */
export async function scrapedMembers(prometheus: string): Promise<string[]> {
  const upShare = 'avg_over_time(up[7d]) and last_over_time(etcd_server_has_leader[7d])';
  const shares = await queryBy('instance', prometheus, upShare);
  return [...shares].toSorted(([, a], [, b]) => a - b).map(([instance]) => instance);
}
