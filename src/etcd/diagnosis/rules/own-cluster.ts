import { nameList } from '../../../lib/listed.ts';
import { isSwitchedOn } from '../../is-switched-on.ts';
import { withoutFlags } from '../compare-members.ts';
import { distributionOf } from '../distribution.ts';
import { hiddenNextStart, isAfterStart, withUnreadStart } from '../edited.ts';
import { judged, type Rule } from '../rule.ts';

/**
 * A member that starts without data creates the cluster in its flags: a separate one if they name no other member. With
 * `--force-new-cluster` it does so at every start.
 */
export const ownCluster: Rule = (state) => {
  const { members } = state;
  if (members.length === 1) return { passed: 'the cluster has one member' };
  const forced = members.filter(
    ({ isForced, settings }) => isForced === true || isSwitchedOn(settings?.['force-new-cluster']),
  );
  if (forced.length > 0)
    return {
      problems: forced.map(({ name, isForced, fileChangedAtMs, startedAtMs }) => ({
        severity: 'failure',
        member: name,
        why:
          !isForced && isAfterStart(fileChangedAtMs, startedAtMs)
            ? `the configuration file of ${name} sets \`force-new-cluster\`: at its next start, it forms a separate cluster`
            : `${name} runs with \`--force-new-cluster\`: if it starts like that again, it forms a separate cluster`,
        remedy: `Remove that setting from the flags, variables or configuration file of ${name}, and only then restart it`,
      })),
    };
  const edited = members.filter(({ isForcedNext }) => isForcedNext);
  if (edited.length > 0)
    return {
      problems: edited.map(({ name }) => ({
        severity: 'failure',
        member: name,
        why: `the unit of ${name} now sets \`force-new-cluster\`: if it starts like that, it forms a separate cluster`,
        remedy: `Remove that setting from the unit of ${name}, its variables or the configuration file that it names, and run \`systemctl daemon-reload\``,
      })),
    };
  if (members.some(({ settings }) => settings === undefined))
    return { unseen: withoutFlags(state) };
  const isRancher = distributionOf(state)?.bundle?.includes('RKE2') === true;
  const untold = members.filter(
    ({ joins, settings }) =>
      joins === 'unknown' || (!joins && isRancher && !settings?.['initial-cluster']),
  );
  const alone = members.filter((member) => {
    if (untold.includes(member)) return false;
    if (member.joins !== undefined) return member.joins === 'no';
    const { settings = {}, flags = [] } = member;
    const { 'initial-cluster': initial = '', 'initial-cluster-state': began } = settings;
    const isManaged =
      Boolean(settings['discovery'] || settings['discovery-srv']) ||
      flags.some((name) => /discovery.(?:endpoints|config)$/i.test(name));
    // A member with two addresses is there twice.
    const names = new Set(initial.split(',').map((entry) => entry.split('=')[0]?.trim()));
    // etcd skips empty entries.
    names.delete('');
    return !isManaged && began !== 'existing' && names.size <= 1;
  });
  return judged(
    alone.map(({ name, joins }) => ({
      severity: 'warning',
      member: name,
      why: `${name} would start a separate cluster if it lost its disk: ${joins ? 'its settings name no `server` to join' : 'its `--initial-cluster` names no other member'}`,
      remedy: joins
        ? 'In config.yaml on its host, set `server` to the address of another server, and remove `cluster-init` if it is there'
        : `Name all members in \`--initial-cluster\` of ${name}, with \`--initial-cluster-state existing\``,
    })),
    `no member would start a separate cluster${withUnreadStart(state).length > 0 ? ' with the flags that it runs with' : ''}`,
    untold.length > 0
      ? `whether ${nameList(untold)} would join again without data, which needs \`server\` in config.yaml, or a join token in k0s`
      : hiddenNextStart(state),
  );
};
