import { shortestGraceSeconds } from '../../cluster/external/pods/lifecycle.ts';
import type { Member } from '../../cluster/member.ts';
import { nameList } from '../../lib/listed.ts';
import { choice } from '../../lib/parameters.ts';
import { defineFault, happenedTo } from '../define-fault.ts';
import { byHandWith, membersDown } from './member-down.ts';
import { arePods, podsReplaced } from './pods-replaced.ts';

/** Kills members at the same time, as the kernel or a lost machine does. */
export const kill = defineFault({
  name: 'kill',
  summary:
    'Kill members with SIGKILL. A pod is deleted with the shortest grace instead, and returns at once.',
  undo: 'repaired',
  external: ['stop', 'deletion'],
  on: 'members',
  parameters: {
    back: choice(['together', 'in-turn'], 'together', 'restart them all at once, or one by one'),
  },
  create: (members, { back }) =>
    arePods(members)
      ? podsDeleted(members)
      : {
          title: `Kill ${nameList(members)}`,
          effect: happenedTo(members, 'killed and stayed down'),
          ...membersDown(
            members,
            {
              run: (member) => member.kill(),
              byHand: byHandWith('kill'),
            },
            { oneByOne: back === 'in-turn' },
          ),
        },
});

/** The nearest to a kill that Kubernetes offers: etcd gets SIGTERM first. */
const podsDeleted = (members: readonly Member[]) => ({
  title: `Delete the pod of ${nameList(members)}, with a grace of ${shortestGraceSeconds} s`,
  effect: happenedTo(members, 'deleted and started again by Kubernetes'),
  ...podsReplaced(members, 'deletion', (member) => member.kill()),
});
