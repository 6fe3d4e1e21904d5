import minorOf from 'semver/functions/minor.js';
import { listed } from '../../../lib/listed.ts';
import type { Rule } from '../rule.ts';

/** The first minor version that exits with `conflicting environment variable`. */
const refusedIn = 4;

/** Units of systemd often pass the variables in their file as flags, too. With a configuration file, etcd ignores both. */
export const shadowedVariables: Rule = ({ members }, to) =>
  members.flatMap(({ name, version, flags = [] }) => {
    if (version === '' || minorOf(version) >= refusedIn || minorOf(to) < refusedIn) return [];
    if (flags.some((each) => /config.file$/i.test(each))) return [];
    const twice = flags
      .filter((flag) => flag.startsWith('-'))
      .map((flag) => flag.replace(/^--?/, 'ETCD_').toUpperCase().replaceAll('-', '_'))
      .filter((variable) => flags.includes(variable));
    if (twice.length === 0) return [];
    return {
      rule: 'shadowed-variables',
      why: `${name} sets ${listed(twice.map((each) => `\`${each}\``))} both as a variable and as a flag, which ${to} refuses`,
      first: 'Remove the flag or the variable. The value of the flag is the one in use.',
    };
  });
