import minorOf from 'semver/functions/minor.js';
import { settingOf } from '../../diagnosis/settings.ts';
import type { Rule } from '../rule.ts';

const origin = /^(?:http|unix)s?:\/\/[^/]*:\d*$/;

/** From 3.4 on, `--cors` is `*`, or a list of URLs with a port and without a path. */
export const corsOrigins: Rule = ({ members }, to) =>
  members.flatMap((member) => {
    const { name, version, commandLine } = member;
    if (!version.startsWith('3.3.') || minorOf(to) < 4) return [];
    // An empty variable or key counts as not set.
    const value = settingOf(member, 'cors') || (commandLine.value?.includes('--cors=') ? '' : '*');
    if (value === '*' || value.split(',').every((each) => origin.test(each.trim()))) return [];
    return {
      rule: 'cors-origins',
      why: `${name} has \`--cors=${value}\`, with which ${to} does not start`,
      first: 'Give each origin a port and no path, or remove the setting.',
    };
  });
