import { command } from '../command.ts';
import { refuseDirectCluster } from '../on/file-for-repairs.ts';
import { injectByHand } from './inject-by-hand.ts';
import { injectFlags, settleFault } from './settle-fault.ts';

export default command({
  flags: injectFlags,
  examples: {
    'fault inject partition --on RUN --for 10s': 'Cut off the leader for 10 s',
    'fault inject disk-stall --on RUN --target follower --dry-run':
      'Print the commands that stall the disk of a follower',
  },
  notes: [
    'MEMBERS is leader, follower, learner, minority, majority, all, random, zone:NAME, or names separated by commas.',
  ],
  exitCodes: {
    0: 'The fault was injected, verified, and reverted unless it is irreversible',
    1: 'The fault was reverted, but a member did not recover',
    2: 'The fault had no effect, or ended early',
    3: 'The fault could not be injected',
    4: 'The fault could not be reverted; the message says what to do',
    130: 'Interrupted; the fault was reverted',
  },
  checkWords: refuseDirectCluster,
  run: async (flags) => injectByHand(settleFault(flags)),
});
