import minorOf from 'semver/functions/minor.js';
import { listed as list } from '../../../lib/listed.ts';
import { bestRelease, flawsOf, isKnownRelease } from '../../releases/releases.ts';
import { drillCommand, etcdctl } from '../commands.ts';
import { distributionOf } from '../distribution.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';
import { unreached } from '../unreached.ts';

/** Flaws of the running releases that another release of the same minor version does not have. */
export const knownFlaws: Rule = (state) => {
  const versions = [...new Set(state.members.map(({ version }) => version).filter(Boolean))];
  const { bundle } = distributionOf(state) ?? {};
  const unknown = versions.filter((version) => !isKnownRelease(version));
  const problems = versions
    .filter((version) => !unknown.includes(version))
    .flatMap((version): Problem | [] => {
      const { release = version } = bestRelease(minorOf(version), state) ?? {};
      const left = new Set(flawsOf(release, state).map(({ id }) => id));
      const fixed = flawsOf(version, state).filter(
        // A member that runs has read its whole log.
        ({ id }) => !left.has(id) && id !== 'log entries of 3.5',
      );
      const [worst] = fixed;
      if (worst === undefined) return [];
      const more = fixed.length === 1 ? '' : ` (and ${fixed.length - 1} more known flaws)`;
      return {
        severity: 'warning',
        why: `members run etcd ${version}, which ${worst.what}${more}`,
        remedy: bundle
          ? `Upgrade ${bundle}, which contains etcd. First check the change to the etcd of the new release, for example ${release}`
          : `Upgrade to ${release}, if this says that it is safe`,
        commands: [drillCommand(state, ['upgrade', 'check', '--to', release])],
      };
    });
  return judged(
    [...enabledDowngrade(state), ...problems],
    `no patch release has fewer known flaws that concern members on ${list(versions)}`,
    [
      ...(unknown.length > 0 ? [`the flaws of etcd ${list(unknown)}: update drill`] : []),
      ...unreached(state).map(({ name }) => `the release of ${name}`),
      ...(state.isDowngradeUnknown ? [hiddenDowngrade(state)] : []),
    ].join('; ') || false,
  );
};

export const hiddenDowngrade = ({ lacksRoot }: Pick<ClusterState, 'lacksRoot'>): string =>
  `whether a downgrade to 3.4 is still enabled, with which no member of 3.5 starts again${lacksRoot ? '. That needs the role root' : ''}`;

function enabledDowngrade(state: ClusterState): Problem[] {
  const { downgradesTo, members } = state;
  if (downgradesTo !== '3.4.0') return [];
  // 3.5 does not tell the target, so a member that is down may be the last one of a downgrade from 3.6.
  const isSure = members.every(({ version }) => version.startsWith('3.5.'));
  return [
    {
      severity: isSure ? 'failure' : 'warning',
      why: `a downgrade is enabled: ${isSure ? '' : 'unless it is one from 3.6, '}a member that stops does not start again with 3.5`,
      remedy: `${isSure ? 'Cancel it' : 'If it is one to 3.4, cancel it'} before any member restarts, with \`etcdctl\` 3.6 or later. The command may time out although it worked, so run \`drill diagnose\` again`,
      commands: [etcdctl(state, ['downgrade', 'cancel'])],
    },
  ];
}
