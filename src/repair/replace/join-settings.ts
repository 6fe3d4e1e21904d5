import { posix } from 'node:path';
import { stringify } from 'yaml';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { flagsIn } from '../../etcd/flags.ts';
import { isShared } from '../../etcd/initial-cluster.ts';
import { dataFolderOf, nameIn, wordsOf } from '../../etcd/settings.ts';
import { requireFit } from '../require-fit.ts';

/** How to start a member once, so that it joins. etcd ignores what differs from its own settings as soon as it has data. */
export interface JoinSettings {
  readonly command: readonly [string, ...string[]];
  /** `NAME=value` each. They replace those of the member. */
  readonly environment: readonly string[];
  /** The content of `joinFile`, if the member has a configuration file. */
  readonly file?: string;
}

/** In the data folder, because etcd sees that wherever it runs. */
export const joinFile = 'drill-join.yaml';

const isBootstrap = (setting: string): boolean =>
  /^(?:initial-cluster(?:-state|-token)?$|discovery)/.test(setting);

/** Throws if drill does not know the settings, or if they would harm the cluster afterwards. */
export function joinSettingsOf(
  member: MemberDescription,
  others: readonly MemberInfo[],
): JoinSettings {
  requireFit(member, ['name', 'initial-advertise-peer-urls']);
  const { name, peerUrls, program, invocation } = member;
  const peers = [
    ...others.flatMap((each) => {
      const isUnique = each.name !== name && !isShared(each, others);
      return each.peerUrls.map((url) => `${(isUnique && each.name) || each.id}=${url}`);
    }),
    ...peerUrls.map((url) => `${name}=${url}`),
  ].join(',');
  if (invocation.file) {
    const kept = Object.entries(invocation.file).filter(([key]) => !isBootstrap(key));
    const joining = { 'initial-cluster': peers, 'initial-cluster-state': 'existing' };
    return {
      command: [program],
      environment: [`ETCD_CONFIG_FILE=${posix.join(dataFolderOf(invocation), joinFile)}`],
      file: stringify({ ...Object.fromEntries(kept), ...joining }, { lineWidth: 0 }),
    };
  }
  // etcd ignores an empty variable, and refuses a setting that is both a flag and a variable.
  const variables = invocation.environment
    .filter((each) => each.startsWith('ETCD_') && !/^[^=]*(?:PASSWORD|SECRET)/.test(each))
    .filter((each) => !/^ETCD_INITIAL_CLUSTER(?:_STATE)?=/.test(each))
    .map((each) => (isBootstrap(nameIn(each)) ? each.replace(/=.*/s, '=') : each));
  return {
    command: [program, ...flagsOf(member)],
    environment: [
      ...variables,
      `ETCD_INITIAL_CLUSTER=${peers}`,
      'ETCD_INITIAL_CLUSTER_STATE=existing',
    ],
  };
}

function flagsOf({ invocation, program }: MemberDescription): string[] {
  const words = wordsOf(invocation);
  return flagsIn(words.slice(words.indexOf(program) + 1)).flatMap(({ name, value }) => {
    if (name === undefined || isBootstrap(name)) return [];
    return value === undefined ? `--${name}` : `--${name}=${value}`;
  });
}
