import { posix } from 'node:path';
import { stringify } from 'yaml';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { flagsIn } from '../../etcd/flags.ts';
import { isShared } from '../../etcd/initial-cluster.ts';
import { dataFolderOf, nameIn, settingOf, wordsOf } from '../../etcd/settings.ts';
import { DrillError } from '../../lib/errors.ts';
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
  requireFit(member, ['name', 'initial-advertise-peer-urls', ...leftToScript(member)]);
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
  const flags = flagsOf(member);
  // Only the variables of a unit may come from its shell.
  refuseComputed(member, member.runner.kind === 'unit' ? [...flags, ...variables] : flags);
  return {
    command: [program, ...flags],
    environment: [
      ...variables,
      `ETCD_INITIAL_CLUSTER=${peers}`,
      'ETCD_INITIAL_CLUSTER_STATE=existing',
    ],
  };
}

/** The member joins without the script of its unit, so it would be out of reach if only the script had these settings. */
function leftToScript({ runner, invocation, peerUrls }: MemberDescription): string[] {
  if (runner.kind !== 'unit' || !invocation.isGuess) return [];
  const needsFiles =
    peerUrls.some((url) => url.startsWith('https:')) && !settingOf(invocation, 'peer-auto-tls');
  return ['listen-peer-urls', 'listen-client-urls', ...(needsFiles ? ['peer-cert-file'] : [])];
}

function refuseComputed({ name, invocation }: MemberDescription, settings: readonly string[]) {
  const computed = invocation.isLiteral ? undefined : settings.find((each) => /[$`]/.test(each));
  if (computed === undefined) return;
  const setting = `the \`--${nameIn(computed)}\``;
  throw new DrillError(
    `drill cannot tell ${setting} with which ${name} starts, because a shell computes it. Write its value into the unit, manifest or container.`,
  );
}

/** The flags after the program, or else after the options of a shell, which are not for etcd. */
function flagsOf({ invocation, program }: MemberDescription): string[] {
  const words = wordsOf(invocation);
  // A script may first run a temporary etcd, and other programs with their own flags.
  const executed = words.findLastIndex((word, at) => word === program && words[at - 1] === 'exec');
  const named =
    executed < 0 ? words.findIndex((word) => word.split(/\s+/).includes(program)) : executed;
  const last = named < 0 ? words.findIndex((word) => /^-[a-z]*c$/.test(word)) : named;
  return flagsIn(words.slice(last + 1)).flatMap(({ name, value }) => {
    if (name === undefined || isBootstrap(name)) return [];
    return value === undefined ? `--${name}` : `--${name}=${value}`;
  });
}
