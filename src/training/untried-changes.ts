import { flagsIn, flagValue } from '../etcd/flags.ts';
import { isSwitchedOn } from '../etcd/is-switched-on.ts';
import { listed } from '../lib/listed.ts';
import type { Start } from './member-files.ts';

/** A member with data ignores how it joined its cluster. The others change nothing that an exercise is about. */
const harmless = new Set([
  'force-new-cluster',
  'initial-advertise-peer-urls',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'log-level',
  'snapshot-count',
]);

/** What a restart changes, and a start without peers cannot judge; each completes `m1 …`. */
export function untriedChanges(now: Start, next: Start): string[] {
  const names = new Set(flagsIn([...now.flags, ...next.flags]).flatMap(({ name }) => name ?? []));
  const changed = [...names]
    .filter((name) => !harmless.has(name))
    .filter((name) => flagValue(now.flags, name) !== flagValue(next.flags, name))
    .map((name) => `\`--${name}\``);
  return [
    isSwitchedOn(flagValue(next.flags, 'force-new-cluster')) &&
      'leaves the cluster, because its flags have `--force-new-cluster`',
    now.version !== next.version && `changes from etcd ${now.version} to ${next.version}`,
    Boolean(flagValue(next.flags, 'config-file')) &&
      'starts from a configuration file, which `check` does not read: use flags',
    changed.length > 0 && `gets other flags than it runs with (${listed(changed)})`,
  ].filter((change) => change !== false);
}
