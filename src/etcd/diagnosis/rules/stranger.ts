import { startAdded } from '../../start-added.ts';
import { etcdctl } from '../commands.ts';
import { distributionOf } from '../distribution.ts';
import { judged, type Rule } from '../rule.ts';

/** A member that was removed does not start again, and its cluster does not miss it. */
export const stranger: Rule = (state) => {
  const { strangers } = state;
  if (strangers === undefined) return { unseen: 'the addresses that were named' };
  const distribution = distributionOf(state);
  return judged(
    strangers.map((address) => ({
      severity: 'warning',
      why: `nothing answers at ${address}, and no member announces this address: one may have been removed there`,
      remedy: `If it was removed for good, also remove the address from all clients. To get it back, ${distribution?.join ?? `add it, and start it ${startAdded}`}`,
      ...(!distribution && {
        commands: [etcdctl(state, ['member', 'add', 'NAME', '--peer-urls=URL'])],
      }),
    })),
    'every named address leads to a member',
  );
};
