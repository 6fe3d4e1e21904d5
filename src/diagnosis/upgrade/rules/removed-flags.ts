import minorOf from 'semver/functions/minor.js';
import type { Rule } from '../rule.ts';
import { isUnknownTo } from '../unknown-flags.ts';

/** Also works without `--on` and without Docker, because etcd reports its command line. */
export const removedFlags: Rule = ({ members }, to) =>
  members.flatMap(({ name, commandLine, flags = [], trial }) => {
    if (trial?.state === 'refused') return [];
    return (commandLine.value ?? flags)
      .filter((flag) => flag.startsWith('-') && isUnknownTo(to, flag))
      .map((flag) => ({
        rule: 'removed-flags',
        why: `${name} is started with \`${flag}\`, which ${to} does not support`,
        first: remedyFor(flag, to),
      }));
  });

function remedyFor(flag: string, to: string): string {
  if (flag.includes('experimental') && minorOf(to) >= 7)
    return 'Remove the flag, or replace it: most keep their name without `experimental-`, and some became `--feature-gates`.';
  return /^--?enable-v2/.test(flag)
    ? 'Remove the flag, once no program uses the v2 API, as Patroni does with `etcd:`.'
    : `Remove the flag, or replace it with one that \`etcd --help\` of ${to} lists.`;
}
