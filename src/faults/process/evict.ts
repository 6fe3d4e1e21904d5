import { nameList } from '../../lib/listed.ts';
import { defineFault, happenedTo } from '../define-fault.ts';
import { byHandWith, membersDown } from './member-down.ts';
import { arePods, podsReplaced } from './pods-replaced.ts';

/** Takes members away as `kubectl drain` does. */
export const evict = defineFault({
  name: 'evict',
  summary: 'Evict pods as soon as their disruption budget allows. Any other member is stopped.',
  undo: 'repaired',
  external: ['stop', 'eviction'],
  on: 'members',
  parameters: {},
  create: (members) => ({
    title: `Evict ${nameList(members)}`,
    effect: happenedTo(members, 'evicted'),
    ...(arePods(members)
      ? podsReplaced(members, 'eviction', (member) => member.evict?.())
      : membersDown(members, { run: (member) => member.stop(), byHand: byHandWith('stop') })),
  }),
});
