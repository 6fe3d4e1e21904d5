import { Readable } from 'node:stream';
import { labels } from '../../docker/engine.ts';
import { quoted } from '../../lib/advice.ts';
import type { HostToCheck } from '../hosts/host.ts';
import { programShell } from '../shell.ts';
import { command, runCommand } from '../step.ts';

/** Ends the restore tool that writes to the folder `attempt`. In a pod it runs to its end, because nothing can stop one container. */
export async function endTool({ member, files }: HostToCheck, attempt: string): Promise<void> {
  const { kind } = member.runner;
  if (kind === 'stateful-pod') return;
  // In a variable, so that this shell does not find itself.
  const folder = `folder=${quoted(attempt)}`;
  await runCommand(
    kind === 'container'
      ? command(programShell(member.name, ['sh']), [folder, ...removeContainer])
      : // With an input, a command has a connection of its own, so it does not wait for the tool.
        command(files, [folder, ...killProcess], { input: Readable.from([]) }),
  );
}

const removeContainer = [
  `all=$(docker ps --no-trunc --filter label=${labels.kind}=repair --format '{{.ID}} {{.Command}}')`,
  'for id in $(echo "$all" | grep -F "/$folder/data" | cut -d " " -f 1); do',
  '  docker rm --force "$id" >/dev/null 2>&1 || true',
  'done',
];

const killProcess = [
  'for pid in $(grep -lsF "/$folder/data" /proc/[0-9]*/cmdline | cut -d / -f 3); do',
  '  kill "$pid" 2>/dev/null || true',
  'done',
];
