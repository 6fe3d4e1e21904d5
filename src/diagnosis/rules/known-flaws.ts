import minorOf from 'semver/functions/minor.js';
import { amount } from '../../lib/format.ts';
import { listed as list, nameList } from '../../lib/listed.ts';
import { bestRelease, flawsOf, isKnownRelease } from '../../etcd/releases/releases.ts';
import { drillCommand, etcdctl } from '../commands.ts';
import { distributionOf } from '../distribution.ts';
import { answering, silent } from '../members.ts';
import { defineRule, type Problem } from '../rule.ts';
import type { ClusterState } from '../state.ts';

/** Flaws of the running releases that another release of the same minor version does not have. */
export const knownFlaws = defineRule({
  name: 'known-flaws',
  summary:
    'The releases work together, no patch release has fewer known flaws, and no downgrade was left enabled',
  needs: ['status'],
  judge(state, members) {
    const versions = [...new Set(members.map(({ status }) => status.value.version))];
    const unknown = versions.filter((version) => !isKnownRelease(version));
    const tooNew = {
      code: 'unknown-release',
      what: `the flaws of etcd ${list(unknown)}: update drill`,
    };
    const downgrade = { code: 'downgrade', what: hiddenDowngrade(state) };
    return {
      problems: [
        ...skippedMinor(state),
        ...enabledDowngrade(state),
        ...versions.filter(isKnownRelease).flatMap((version) => fixedFlaws(state, version)),
      ],
      gaps: [
        ...(unknown.length > 0 ? [tooNew] : []),
        ...(state.isDowngradeUnknown ? [downgrade] : []),
      ],
      passed: `no patch release has fewer known flaws that concern members on ${list(versions)}`,
    };
  },
});

/** etcd supports two neighboring minor versions in one cluster, for the time of an upgrade. */
function skippedMinor(state: ClusterState): Problem[] {
  const members = answering(state);
  const minors = members.map(({ version }) => minorOf(version));
  const [oldest, newest] = [Math.min(...minors), Math.max(...minors)];
  if (newest - oldest < 2) return [];
  const on = (minor: number): string =>
    nameList(members.filter(({ version }) => minorOf(version) === minor));
  return [
    {
      code: 'skipped-minor',
      severity: 'failure',
      why: `members run etcd 3.${oldest} (${on(oldest)}) and 3.${newest} (${on(newest)}) at once: etcd supports only neighboring minor versions, and a member may crash or not start again`,
      remedy: `Take a backup. Then bring every member to 3.${oldest + 1}, one at a time and ${on(newest)} first, before any goes further`,
    },
  ];
}

function fixedFlaws(state: ClusterState, version: string): Problem[] {
  const { release = version } = bestRelease(minorOf(version), state) ?? {};
  const left = new Set(flawsOf(release, state).map(({ id }) => id));
  // A member that runs has read its whole log.
  const [worst, ...more] = flawsOf(version, state).filter(
    ({ id }) => !left.has(id) && id !== 'log entries of 3.5',
  );
  if (worst === undefined) return [];
  const bundle = distributionOf(state)?.bundle;
  return [
    {
      code: 'fixed-flaws',
      severity: 'warning',
      why: `members run etcd ${version}, which ${worst.what}${more.length === 0 ? '' : ` (and ${amount(more.length, 'more known flaw')})`}`,
      remedy: bundle
        ? `Upgrade ${bundle}, which contains etcd. First check the change to the etcd of the new release, for example ${release}`
        : `Upgrade to ${release}, if this says that it is safe`,
      commands: [drillCommand(state, ['upgrade', 'check', '--to', release])],
    },
  ];
}

export const hiddenDowngrade = ({ lacksRoot }: Pick<ClusterState, 'lacksRoot'>): string =>
  `whether a downgrade to 3.4 is still enabled, with which no member of 3.5 starts again${lacksRoot ? '. That needs the role root' : ''}`;

function enabledDowngrade(state: ClusterState): Problem[] {
  if (state.downgradesTo !== '3.4.0') return [];
  // 3.5 does not tell the target, so a member that is down may be the last one of a downgrade from 3.6.
  const isSure =
    silent(state).length === 0 &&
    answering(state).every(({ version }) => version.startsWith('3.5.'));
  return [
    {
      code: 'downgrade-enabled',
      severity: isSure ? 'failure' : 'warning',
      why: `a downgrade is enabled: ${isSure ? '' : 'unless it is one from 3.6, '}a member that stops does not start again with 3.5`,
      remedy: `${isSure ? 'Cancel it' : 'If it is one to 3.4, cancel it'} before any member restarts, with \`etcdctl\` 3.6 or later. The command may time out although it worked, so run \`drill diagnose\` again`,
      commands: [etcdctl(state, ['downgrade', 'cancel'])],
    },
  ];
}
