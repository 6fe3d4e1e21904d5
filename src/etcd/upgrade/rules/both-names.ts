import minorOf from 'semver/functions/minor.js';
import type { Rule } from '../rule.ts';
import { ignoredVariables } from './removed-flags.ts';

/** Only 3.6 knows a setting both with and without `experimental`. Other versions ignore one of them in variables and files. */
export const bothNames: Rule = ({ members }, to) =>
  members.flatMap((member) => {
    const { name, version, flags = [], settings = {} } = member;
    if (minorOf(to) !== 6 || version.startsWith('3.6.')) return [];
    // With a configuration file, etcd ignores flags and variables.
    const hasFile = flags.some((each) => /config.file$/i.test(each));
    const gates = settings['feature-gates']?.match(/\w+(?=\s*=)/g) ?? [];
    const names = [...flags.filter((each) => !hasFile || !/^(?:-|ETCD_)/.test(each)), ...gates];
    const ignored = ignoredVariables({ members: [member] }, to);
    return names
      .filter((each) => isExperimental(each) && !ignored.includes(each))
      .flatMap((old) => {
        // etcd also finds `LeaseCheckpoint` in `LeaseCheckpointPersist`.
        const twin = withoutFlag.test(stemOf(old))
          ? gates.find((each) => stemOf(each).startsWith(stemOf(old)))
          : names.find((each) => !isExperimental(each) && stemOf(each) === stemOf(old));
        if (twin === undefined) return [];
        return {
          rule: 'both-names',
          why: `${name} sets both \`${old}\` and \`${twin}\`, with which ${to} does not start`,
          first: `Remove the one that ${version || 'it'} ignores.`,
        };
      });
  });

/** These became feature gates, so 3.6 ignores their names without `experimental`. The last never had that prefix. */
const withoutFlag =
  /^(?:compacthashcheck|initialcorruptcheck|leasecheckpoint(?:persist)?|stopgrpcserviceondefrag|txnmodewritewithsharedbuffer|maxlearners)$/;

const isExperimental = (name: string): boolean => /experimental/i.test(name);

/** `--experimental-enable-lease-checkpoint` became the feature gate `LeaseCheckpoint`. */
const stemOf = (name: string): string =>
  name.toLowerCase().replaceAll(/^etcd_|experimental|enabled?|[-_]/g, '');
