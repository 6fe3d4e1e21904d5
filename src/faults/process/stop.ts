import { nameList } from '../../lib/listed.ts';
import { defineFault, happenedTo } from '../define-fault.ts';
import { byHandWith, membersDown } from './member-down.ts';

/** Stops members as an operator does: etcd hands over its leadership and closes its files first. */
export const stop = defineFault({
  name: 'stop',
  summary: 'Stop members with SIGTERM.',
  undo: 'repaired',
  external: ['stop', 'hold'],
  on: 'members',
  parameters: {},
  create: (members) => ({
    title: `Stop ${nameList(members)}`,
    effect: happenedTo(members, 'stopped and stayed down'),
    ...membersDown(members, {
      run: (member) => member.stop(),
      byHand: byHandWith('stop'),
    }),
  }),
});
