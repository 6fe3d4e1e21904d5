import type { Cluster } from '../cluster/cluster.ts';
import { faultNamed } from '../faults/registry.ts';
import { type OperationName, type Use, operations } from './operations.ts';

const down: Use = { takesMember: true, stopsProcess: true };

/** Faults that can be reverted and combined, and what they use. */
const faults = {
  partition: {
    takesMember: true,
    alone: 'cut',
    settings: [{ direction: 'inbound' }, { direction: 'outbound' }],
  },
  reset: { alone: 'cut', isMomentary: true },
  delay: { alone: 'shape' },
  loss: { alone: 'shape' },
  pause: down,
  kill: down,
  stop: down,
  'cpu-quota': { needsProcess: true },
  'disk-stall': { takesMember: true, needsProcess: true, needs: 'disks' },
} as const satisfies Readonly<Record<string, Use>>;

/** Every action by its name, as in `drill fault list` and `operations`. */
export const repertoire: Readonly<Record<string, Use>> = { ...faults, ...operations };

export const isOperation = (name: string): name is OperationName => Object.hasOwn(operations, name);

/** What works on this cluster: on one that drill did not start, only what reverts itself if drill dies. */
export function possibleOn(cluster: Pick<Cluster, 'isShared' | 'members' | 'supports'>): string[] {
  const { isShared, members, supports = () => true } = cluster;
  const has = {
    disks: members.every(({ disk }) => disk !== undefined),
    'newer-version': new Set(members.map(({ image }) => image.version)).size > 1,
  };
  return Object.entries(repertoire).flatMap(([name, { needs, alone }]) => {
    if (members.length === 1 && (alone === 'cut' || alone === 'shape')) return [];
    if (needs && !has[needs]) return [];
    if (!isShared) return [name];
    if (isOperation(name)) return [];
    const { undo, external } = faultNamed(name);
    return undo === 'leased' && external !== undefined && supports({ name, external })
      ? [name]
      : [];
  });
}
