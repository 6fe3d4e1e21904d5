import { createHash } from 'node:crypto';
import { createReadStream, globSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { quoted } from '../../lib/advice.ts';
import { type Host, toolWithinMs } from '../hosts/host.ts';
import type { Limits } from '../run-child.ts';
import { refuse } from '../shell.ts';
import { type Command, command, runCommand } from '../step.ts';
import { type RestoreHere, withRestoredHere } from './restore-here.ts';

/** One member at a time, so that this machine needs room for only one. */
let turn: Promise<unknown> = Promise.resolve();

/**
 * Runs the tool of this machine, and copies its result to the folder `to` of the host. Unlike the tool, the result suits
 * any system and processor. It cannot be printed.
 */
export function restoringFromHere(
  { files }: Host,
  restore: Omit<RestoreHere, 'workIn' | 'signal'>,
  to: string,
): Command {
  const run = async ({ signal = new AbortController().signal }: Limits): Promise<string> => {
    const send = async (folder: string): Promise<void> => {
      for (const file of globSync('*/*', { cwd: folder })) {
        const target = posix.join(to, file);
        const input = { path: join(folder, file) };
        const lines = [
          'umask 077',
          `mkdir -p ${quoted(posix.dirname(target))}`,
          `cat >${quoted(target)}`,
          `sha256sum <${quoted(target)} | grep -q ^${await hashOf(input.path)} ||`,
          `  ${refuse(`${target} was damaged on its way to this host. Run the command again.`)}`,
        ];
        await runCommand(command(files, lines, { input, withinMs: toolWithinMs }), { signal });
      }
    };
    const sent = turn.then(() => withRestoredHere({ ...restore, workIn: tmpdir(), signal }, send));
    turn = Promise.allSettled([sent]);
    await sent;
    return '';
  };
  const print = (): never => {
    throw new Error('A script cannot use a tool of this machine');
  };
  return {
    shell: { run, print },
    script: '',
    doing: `running ${restore.tool.program} on this machine`,
  };
}

async function hashOf(path: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return hash.digest('hex');
}
