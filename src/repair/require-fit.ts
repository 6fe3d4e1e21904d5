import type { MemberDescription } from '../cluster/external/describe/description.ts';
import { isSwitchedOn } from '../etcd/is-switched-on.ts';
import { settingOf } from '../etcd/settings.ts';
import { DrillError } from '../lib/errors.ts';

/** Throws a `DrillError` unless drill can tell how a member starts. `needed` are settings whose defaults will not do. */
export function requireFit(
  { name, invocation, peerUrls, dataFolder }: MemberDescription,
  needed: readonly string[] = [],
): void {
  if (isSwitchedOn(settingOf(invocation, 'force-new-cluster')))
    throw new DrillError(
      `${name} has \`--force-new-cluster\`, with which it would leave the cluster at its next start. Remove that setting.`,
    );
  const unknown = [...needed, ...(invocation.isGuess ? ['data-dir'] : [])].find(
    (setting) => !settingOf(invocation, setting),
  );
  const isUnexpanded = !invocation.isLiteral && /[$`]/.test([name, dataFolder, ...peerUrls].join());
  if (unknown === undefined && !isUnexpanded) return;
  throw new DrillError(
    `drill cannot tell ${unknown ? `the \`--${unknown}\`` : 'the name, folder and peer URL'} with which ${name} starts. Set that in its unit, manifest or container, and not in a script.`,
  );
}
