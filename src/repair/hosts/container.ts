import type { Container, MemberDescription } from '../../cluster/external/describe/description.ts';
import { labels } from '../../docker/engine.ts';
import { quoted } from '../../lib/advice.ts';
import { openProgramShell, programShell, refuse, type Shell } from '../shell.ts';
import { type Command, command } from '../step.ts';
import { withWorkFolder } from '../work-folder.ts';
import { graceSeconds, type Host, toolWithinMs } from './host.ts';

/** A member in a container of Docker or Compose. `shellImage` has `sh`, which the member's own image may lack. */
export async function containerHost(
  member: MemberDescription,
  { container: name, image, hasScript }: Container,
  shellImage: string,
  opened: AsyncDisposableStack,
): Promise<Host> {
  const here = programShell(name, ['sh']);
  const container = quoted(name);
  const beside = (program: string, of: string): [string, ...string[]] => [
    'docker',
    'run',
    '--rm',
    '--network=none',
    '--user=0:0',
    // SELinux would keep it from the volumes of another container.
    '--security-opt=label=disable',
    `--label=${labels.kind}=repair`,
    `--volumes-from=${name}`,
    ...(program === 'sh' ? ['--interactive'] : []),
    `--entrypoint=${program}`,
    of,
  ];
  const files = await openProgramShell(name, beside('sh', shellImage), opened);
  return {
    member: hasScript ? await withWorkFolder(member, files) : member,
    files,
    checks: [volumeCheckOf(member, files)],
    // After `docker stop`, no restart policy applies.
    stop: command(here, [`docker stop -t ${graceSeconds} ${container} >/dev/null`]),
    start: command(here, [`docker start ${container} >/dev/null`]),
    tool: ([program, ...rest]) =>
      command(here, [[...beside(program, image), ...rest].map(quoted).join(' ')], {
        withinMs: toolWithinMs,
      }),
  };
}

export const whyNoVolume = ({ dataFolder }: MemberDescription, runner: Container) =>
  runner.hasVolume
    ? undefined
    : `${runner.container} keeps ${dataFolder} in no volume, so drill cannot reach those files while it is stopped. Give it a volume there.`;

export const volumeCheckOf = ({ logFolder }: MemberDescription, files: Shell): Command =>
  command(files, [
    `folder=${quoted(logFolder)}`,
    'while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done',
    '[ "$(stat -Lc %d "$folder")" != "$(stat -c %d /)" ] ||',
    `  ${refuse(`Its log, ${logFolder}, is in no volume, so drill cannot reach it. Give it a volume there.`)}`,
  ]);
