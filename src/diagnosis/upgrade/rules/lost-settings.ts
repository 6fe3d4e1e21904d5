import minorOf from 'semver/functions/minor.js';
import { hasSetting, settingOf } from '../../settings.ts';
import { isSwitchedOn } from '../../../etcd/is-switched-on.ts';
import { nameIn } from '../../../etcd/settings.ts';
import type { MemberFacts, Rule } from '../rule.ts';
import { isUnknownTo } from '../unknown-flags.ts';

interface Loss {
  readonly effect: string;
  readonly first: string;
}

/** `to` starts, but without a setting that the member depends on. No trial shows that. */
export const lostSettings: Rule = ({ members }, to) =>
  members.flatMap((member) => {
    const { name, version } = member;
    const ignored = ignoredSettings(member, to)
      // A member that ignores it already does not depend on it.
      .filter((each) => version === '' || !isUnknownTo(version, `--${nameIn(each)}`))
      .flatMap((each) => {
        const loss = lossWithout(nameIn(each), member);
        if (loss === undefined) return [];
        const why = `${name} is started with \`${each}\`, which ${to} ignores: ${loss.effect}`;
        return { why, first: loss.first };
      });
    const inFile = lossesInFile(member, to).map(({ effect, first }) => ({
      why: `with the configuration file of ${name}, ${to} ${effect}`,
      first,
    }));
    return [...ignored, ...inFile].map((refusal) => ({ rule: 'lost-settings', ...refusal }));
  });

/** The variables, and the keys in a file, that `to` does not know. It at most logs a warning. */
export const ignoredSettings = ({ flags = [] }: MemberFacts, to: string): string[] =>
  flags.filter((each) => !each.startsWith('-') && isUnknownTo(to, `--${nameIn(each)}`));

/** Whether it is known to listen without TLS. */
export const isPlain = (member: MemberFacts, side: 'client' | 'peer'): boolean =>
  !/s:/.test(settingOf(member, `listen-${side}-urls`)?.replaceAll(/\/\/[^,]*/g, '') ?? 'https:');

/** Undefined if nothing breaks. */
function lossWithout(setting: string, member: MemberFacts): Loss | undefined {
  const side = /^(?:experimental-)?peer-/.test(setting) ? 'peer-' : '';
  const has = (name: string): boolean => hasSetting(member, side + name);
  if (isPlain(member, side ? 'peer' : 'client')) return undefined;
  if (setting.endsWith('peer-skip-client-san-verification')) return lossOfAnyAddress(member);
  if (!has('cert-file')) return undefined;
  if (setting === `${side}ca-file` && !has('trusted-ca-file'))
    return {
      effect: side
        ? 'it then trusts only the authorities of the system'
        : 'it then no longer checks certificates of clients',
      first: `Set \`${side}trusted-ca-file\` to that file, and \`${side}client-cert-auth\` to \`true\`.`,
    };
  if (setting !== 'peer-client-cert-file') return undefined;
  return {
    effect: 'it then connects to other members with the certificate of its peer port',
    first: 'Make sure that they accept that certificate from a client, and remove the setting.',
  };
}

function lossOfAnyAddress(member: MemberFacts): Loss | undefined {
  const checksPeers =
    hasSetting(member, 'peer-trusted-ca-file') ||
    (hasSetting(member, 'peer-client-cert-auth') &&
      isSwitchedOn(settingOf(member, 'peer-client-cert-auth') ?? 'true'));
  if (!checksPeers) return undefined;
  return {
    effect: 'it then refuses members whose certificates lack the address from which they connect',
    first: member.keyTypes
      ? 'From 3.6 on, use `skip-client-san-verification` in the section `peer-transport-security`. 3.5 has it only as a flag or variable, and reads neither beside a file. If it is `false`, remove it.'
      : 'Rename it: 3.5 needs the name with `experimental`, 3.7 needs the one without, and 3.6 accepts either. If it is `false`, remove it.',
  };
}

const skipsAddress = 'experimental-peer-skip-client-san-verification';

/** `to` starts with the same configuration file, but reads it differently. */
function lossesInFile(member: MemberFacts, to: string): Loss[] {
  const { version, keyTypes } = member;
  if (keyTypes === undefined || version === '') return [];
  const losses: Loss[] = [];
  if (minorOf(to) === 4 && minorOf(version) !== 4 && !('enable-grpc-gateway' in keyTypes))
    losses.push({
      effect:
        'serves the API v3 only over gRPC, and no longer over HTTP, as Patroni and APISIX use it',
      first: 'Add `enable-grpc-gateway: true`, or `false` if no program needs it.',
    });
  if (minorOf(version) !== 6 || minorOf(to) >= 6) return losses;
  // With a unit, it does not start, which the trial shows.
  const isInHours = /^[1-9]\d*$/.test(settingOf(member, 'auto-compaction-retention') ?? '');
  if (isInHours && !settingOf(member, 'auto-compaction-mode'))
    losses.push({ effect: 'never compacts', first: 'Add `auto-compaction-mode: periodic`.' });
  const loss = skipsAddress in keyTypes ? lossWithout(skipsAddress, member) : undefined;
  if (loss) losses.push({ ...loss, effect: `ignores \`${skipsAddress}\`: ${loss.effect}` });
  return losses;
}
