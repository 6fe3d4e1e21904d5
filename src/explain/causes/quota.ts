import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { bursts } from '../span-index.ts';

export function quota({ members }: Facts): Finding[] {
  const raised = members
    .flatMap((log) => log.find('alarm'))
    .filter(({ alarm }) => alarm === 'NOSPACE');
  return bursts(raised, 600_000).map(({ startMs, endMs, parts: [first] }) => ({
    cause: 'quota',
    members: [],
    startMs,
    endMs,
    what: 'The database reached its quota, and the cluster refused writes',
    why: 'etcd raised the alarm NOSPACE',
    evidence: [first],
    remedy:
      'Compact, defragment every member, and then disarm the alarm. `drill diagnose` prints the commands, and says what takes the space',
  }));
}
