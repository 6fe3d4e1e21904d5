import { inTurn } from '../../diagnosis/down/repair-commands.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { bursts } from '../span-index.ts';
import { ended } from './ended.ts';

/** By the reason of a fatal error. */
export const damages: ReadonlyMap<string | undefined, string> = new Map([
  ['damaged-log', 'its write-ahead log is damaged'],
  ['damaged-database', 'its database is damaged'],
  ['lost-data', 'it has lost data'],
  ['different-data', 'its data differs from that of its peers'],
]);

export const damagedData = (facts: Facts): Finding[] => [...exits(facts), ...alarms(facts)];

export const rebuildWith = (commands: readonly string[]): string =>
  `Starting it again does not help. Check its disk, and rebuild it with ${inTurn(commands)}`;

const exits = ({ ends }: Facts): Finding[] =>
  ends
    .filter(({ reason }) => damages.has(reason))
    .map((end) =>
      ended(end, {
        cause: 'damaged-data',
        what: `exited because ${damages.get(end.reason)}`,
        why: 'Its fatal error says so',
        remedy: rebuildWith(['drill replace']),
      }),
    );

/** Some releases raise the alarm for the wrong member, so it is blamed on none. */
function alarms({ members, nameOf }: Facts): Finding[] {
  const raised = members
    .flatMap((log) => log.find('alarm'))
    .filter(({ alarm }) => alarm === 'CORRUPT');
  return bursts(raised, 3_600_000).map(({ startMs, endMs, parts: [first] }) => ({
    cause: 'damaged-data',
    members: [],
    startMs,
    endMs,
    what: 'The members had different data, and the cluster refused requests',
    why: `etcd raised the alarm CORRUPT${first.peer ? ` for ${nameOf(first.peer)}` : ''}`,
    evidence: [first],
    remedy: 'Restart no member yet. `drill diagnose` tells whose data is right',
  }));
}
