import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { isRancher } from '../distribution.ts';
import { editedUnits, withUnreadStart } from '../edited.ts';
import { defineRule, gapFor, type Problem, unseenIn } from '../rule.ts';
import { settingOf } from '../settings.ts';
import type { ClusterState, MachineFacts, MemberState } from '../state.ts';

/**
 * A member that starts without data creates the cluster in its flags: a separate one if they name no other member. With
 * `--force-new-cluster` it does so at every start.
 */
export const ownCluster = defineRule({
  name: 'own-cluster',
  summary: 'No member would start a separate cluster after a restart',
  needs: [],
  judge(state, members) {
    if (members.length === 1) return { passed: 'the cluster has one member' };
    const forced = members.filter(isForced);
    if (forced.length > 0) return { problems: forced.map(forcedProblem) };
    const joining = (answer: MachineFacts['joins']) =>
      members.filter(({ machine }) => machine.value && joins(state, machine.value) === answer);
    const untold = gapFor(
      joining('unknown'),
      'joining',
      (names) =>
        `whether ${names} would join again without data, which needs \`server\` in config.yaml, or a join token in k0s`,
    );
    return {
      problems: joining('no').map(aloneProblem),
      gaps: [...unseenIn(state, ['machine']), ...untold, ...editedUnits(state)],
      passed: `no member would start a separate cluster${withUnreadStart(state).length > 0 ? ' with the flags that it runs with' : ''}`,
    };
  },
});

const isForced = (member: MemberState): boolean =>
  member.machine.value?.isForcedNext === true ||
  member.commandLine.value?.includes('--force-new-cluster=true') === true ||
  isSwitchedOn(settingOf(member, 'force-new-cluster'));

const forcedProblem = ({ name }: MemberState): Problem => ({
  code: 'forced',
  severity: 'failure',
  member: name,
  why: `${name} is set to \`--force-new-cluster\`: if it starts like that again, it forms a separate cluster`,
  remedy: `Remove that setting from the flags, variables, unit or configuration file of ${name}, and only then restart it. After an edit of a unit, run \`systemctl daemon-reload\``,
});

/** Whether it would join the others if it had no data. */
function joins(state: ClusterState, machine: MachineFacts): MachineFacts['joins'] {
  const { settings, flags } = machine;
  const initial = settings['initial-cluster'] ?? '';
  if (machine.joins !== undefined) return machine.joins;
  if (isRancher(state) && initial === '') return 'unknown';
  const discovers =
    Boolean(settings['discovery'] || settings['discovery-srv']) ||
    flags.some((name) => /discovery.(?:endpoints|config)$/i.test(name));
  // A member with two addresses is there twice, and etcd skips empty entries.
  const names = new Set(initial.split(',').flatMap((entry) => entry.split('=')[0]?.trim() || []));
  return discovers || settings['initial-cluster-state'] === 'existing' || names.size > 1
    ? 'yes'
    : 'no';
}

function aloneProblem({ name, machine }: MemberState): Problem {
  const isServer = machine.value?.joins !== undefined;
  return {
    code: 'would-start-alone',
    severity: 'warning',
    member: name,
    why: `${name} would start a separate cluster if it lost its disk: ${isServer ? 'its settings name no `server` to join' : 'its `--initial-cluster` names no other member'}`,
    remedy: isServer
      ? 'In config.yaml on its host, set `server` to the address of another server, and remove `cluster-init` if it is there'
      : `Name all members in \`--initial-cluster\` of ${name}, with \`--initial-cluster-state existing\``,
  };
}
