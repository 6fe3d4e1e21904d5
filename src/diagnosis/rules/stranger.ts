import { startAdded } from '../../etcd/start-added.ts';
import { etcdctl } from '../commands.ts';
import { distributionOf } from '../distribution.ts';
import { explainDown } from '../down/explain-down.ts';
import { replaceCommands } from '../down/repair-commands.ts';
import { answering } from '../members.ts';
import { fileForReplace } from '../replacement.ts';
import { defineRule, type Problem } from '../rule.ts';
import type { ClusterState } from '../state.ts';

/** A member that was removed does not start again, and its cluster does not miss it. */
export const stranger = defineRule({
  name: 'stranger',
  summary: 'Every address that you named leads to a member of the cluster',
  needs: [],
  judge: (state) => ({
    problems: [
      ...state.unlisted.map(stillRunning),
      ...state.strangers.map((address) => removed(state, address)),
    ],
    passed: 'every named address leads to a member',
  }),
});

function removed(state: ClusterState, address: string): Problem {
  const silent = state.silentMembers?.find((each) => each.address === address);
  const file = fileForReplace(state);
  if (silent?.machine.value && file !== undefined) {
    const { name } = silent;
    return {
      code: 'removed',
      severity: 'warning',
      member: name,
      why: `${name} is not in the member list. ${explainDown(silent, { remedy: '' }).why}`,
      remedy: `If it was removed for good, also remove it from ${file.saveCommands ? '`--on`' : file.clusterFile} and from all clients. Otherwise add it again, which keeps its old data aside`,
      commands: replaceCommands(name, file),
    };
  }
  const distribution = distributionOf(state);
  // A new voter would cost a single one its quorum. 3.3 has no learners.
  const learns = answering(state).every(({ version }) => !version.startsWith('3.3.'));
  const join = `add it, start it ${startAdded} and the \`--initial-cluster\` that this prints${learns ? ', and promote it' : ''}`;
  const add = ['member', 'add', 'NAME', '--peer-urls=URL', ...(learns ? ['--learner'] : [])];
  return {
    code: 'removed',
    severity: 'warning',
    why: `nothing answers at ${address}, and no member announces this address: one may have been removed there`,
    remedy: `If it was removed for good, also remove the address from all clients. To get it back, first copy its data directory: after \`--force-new-cluster\` or a restore, it may have writes that this cluster lacks. Then ${distribution?.join ?? join}`,
    ...(!distribution && { commands: [etcdctl(state, add)] }),
  };
}

/** It stops once it hears of its removal, so it is cut off from the members in the list. */
const stillRunning = ({ address, id }: ClusterState['unlisted'][number]): Problem => ({
  code: 'unlisted',
  severity: 'failure',
  why: `${address} answers as the member ${id}, which is not in the member list: it was removed, \`--force-new-cluster\` has split the cluster, or the first member has started alone without its data. Its clients see other data`,
  remedy:
    'Compare their revisions, and decide which members to keep. Back up the others, because clients may have written there. Then stop them, and remove their addresses from all clients',
});
