import { listed as list } from '../../lib/listed.ts';
import { drillCommand } from './commands.ts';
import type { Problem } from './rule.ts';
import type { ClusterState } from './state.ts';

/** A single member that was started to be one of several. It is healthy, and so may be the cluster that misses it. */
export function restoredAlone({ login, members, listed = [] }: ClusterState): Problem | undefined {
  const [member] = members;
  if (member === undefined) return undefined;
  const { name, endpoint = '', settings } = member;
  const initial = settings?.['initial-cluster'] ?? member.initialCluster ?? '';
  const own = listed.flatMap(({ peerUrls }) => peerUrls);
  const others = initial.split(',').flatMap((entry) => {
    const [other = '', url = ''] = entry.split(/=(.*)/);
    return other === name || own.includes(url) || !URL.canParse(url) ? [] : [{ other, url }];
  });
  if (others.length === 0) return undefined;
  const names = list(others.map(({ other }) => other));
  // They probably serve clients at the same port, unless they share its host.
  const elsewhere = others
    .map(({ url }) => new URL(url).hostname)
    .filter((host) => own.every((url) => new URL(url).hostname !== host))
    .map((host) => endpoint.replace(/^(https:\/\/)?.*(:\d+)$/, `$1${host}$2`));
  const there = { login, members: [{ ...member, id: '', endpoint: elsewhere.join(',') }] };
  return {
    severity: 'warning',
    member: name,
    why: `${name} is alone in its cluster, but its \`--initial-cluster\` also names ${names}: it may have been restored alone`,
    remedy: `If ${name} was meant to go on alone, add new members, or correct the flag. Otherwise the old cluster may still run, with other data: look at ${names} before you change this one`,
    commands: elsewhere.length === 0 ? [] : [drillCommand(there, ['diagnose'])],
  };
}
