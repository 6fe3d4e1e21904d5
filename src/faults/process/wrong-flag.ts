import { defineFault } from '../define-fault.ts';
import { membersDown } from './member-down.ts';
import { recreateCommand } from './recreate-command.ts';
import { verifyRecovered } from './restart-recovery.ts';

/** Every version of etcd knows this flag, and exits with code 2 because of the value. */
const flag = '--strict-reconfig-check=perhaps';

/** Restarts a member with a configuration mistake: etcd exits at once, however often it is started. */
export const wrongFlag = defineFault({
  name: 'wrong-flag',
  summary: 'Restart a member with an invalid flag, so that etcd exits at once.',
  undo: 'repaired',
  traits: ['may-end-etcd'],
  on: 'member',
  parameters: {},
  create: (member) => ({
    title: `Restart ${member.name} with the invalid flag ${flag}`,
    effect: `${member.name} was restarted with an invalid flag and stayed down`,
    parameters: { flag },
    ...membersDown(
      [member],
      {
        run: () => member.restart({ flags: [flag] }),
        byHand: ({ etcdContainer }) => recreateCommand(etcdContainer, { withFlag: flag }),
      },
      {
        // If etcd exits again, it may still have the flag.
        verifyUp: verifyRecovered,
        bringUp: {
          run: () => member.restart(),
          byHand: ({ etcdContainer }) => recreateCommand(etcdContainer, { withoutFlag: flag }),
        },
      },
    ),
  }),
});
