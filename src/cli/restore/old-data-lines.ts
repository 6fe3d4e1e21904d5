import { quoted } from '../../lib/advice.ts';
import { hasSeparateLog, workFolderOf } from '../../repair/data-folder.ts';
import type { Planned } from '../../repair/restore/shared-steps.ts';
import { suffixes } from '../../repair/restore/state.ts';
import type { Site } from '../../repair/restore/survey.ts';
import { program } from '../screen.ts';
import { asideText } from './short-plan.ts';

/** Where a restore has left the old data, and how to save it. Clients may have written until the members stopped. */
export function oldDataLines({ plan, survey }: Pick<Planned, 'plan' | 'survey'>): string[] {
  const { old } = suffixes(plan);
  const sites = survey.sites.filter(({ name }) => plan.old.withData.includes(name));
  if (sites.length === 0) return [];
  const withLog = sites.filter(({ host }) => hasSeparateLog(host.member));
  const copyOf = ({ name }: Site): string => `${name}/member.${old}`;
  const words = [
    ...sites.map(copyOf),
    ...withLog.flatMap((site) => ['--wal-dir', `${copyOf(site)}=${site.name}/log`]),
  ];
  return [
    asideText('old', sites, old),
    ...withLog.map(
      ({ name, host: { member } }) =>
        `The old log of ${name} is in ${member.logFolder}.${old}, or in ${member.logFolder}/${old} if a disk is mounted there.`,
    ),
    'Writes during this restore are only there, and so are all since the backup unless a step above has saved them. To get them back, copy these folders to this machine, rescue them, and pass the result to `drill recover --from`:',
    ...sites.flatMap((site) => copyCommand(site, `member.${old}`)),
    `  ${program()} rescue ${words.map(quoted).join(' ')} --to rescued`,
  ];
}

/** A pod has no shell or `tar` of its own to copy with. */
function copyCommand({ name, host: { member } }: Site, folder: string): string[] {
  const { runner } = member;
  const from = workFolderOf(member);
  const to = quoted(name);
  if (runner.kind === 'stateful-pod') return [];
  const copy =
    runner.kind === 'container'
      ? `docker cp ${quoted(`${runner.container}:${from}/${folder}`)} ${to}/`
      : `ssh ${quoted(runner.host)} ${quoted(`sudo tar -C ${quoted(from)} -c ${folder}`)} | tar -x -C ${to}`;
  return [`  mkdir -p -m 700 ${to} && ${copy}`];
}
