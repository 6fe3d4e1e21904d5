import minorOf from 'semver/functions/minor.js';
import { etcdctl } from '../../commands.ts';
import type { Rule } from '../rule.ts';

/** While a downgrade is enabled, the cluster version follows it and no newer member may join. */
export const downgradeLeftEnabled: Rule = (state, to) => {
  const { downgradesTo } = state;
  if (downgradesTo === undefined || minorOf(to) <= minorOf(downgradesTo)) return [];
  // 3.5 does not tell the target. A member that is down blocks anyway, and may be the last one of a downgrade from 3.6.
  if (downgradesTo === '3.4.0' && state.members.some(({ version }) => version === '')) return [];
  return [
    {
      rule: 'downgrade-left-enabled',
      why: `a downgrade to ${downgradesTo} is still enabled`,
      first: `Run \`${etcdctl(state, ['downgrade', 'cancel'])}\`, with \`etcdctl\` 3.6 or later. It may time out although it worked, so check again.`,
    },
  ];
};
