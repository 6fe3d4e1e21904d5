import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { promisify } from 'node:util';
import type { Logger } from 'pino';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Session } from '../session.ts';
import { openChildShell } from './child-shell.ts';

/** What `ssh` takes: `etcd-1`, `root@etcd-1`, `ssh://root@etcd-1:2222`, or a name in its configuration. */
export const hostPattern = /^(ssh:\/\/)?([\w.-]+@)?(\w[\w.-]*|\[[\da-fA-F:]+\])(:\d+)?$/;

/** Its configuration, agent, jump hosts and known hosts are the user's. Nobody can answer questions. */
const options = ['BatchMode=yes', 'ConnectTimeout=10', 'ServerAliveInterval=2'];

/** As root, whatever the login shell is. */
const asRoot = (command: string): string =>
  `sh -c ${quoted(`[ "$(id -u)" = 0 ] || exec sudo -n ${command}; exec ${command}`)}`;

/** Runs a program on a host as root. It gets the end of its input when drill ends, unless that is an open file. */
export const runOnHost = (
  host: string,
  command: string,
  input: number | 'pipe' = 'pipe',
): ChildProcess =>
  // In a session of its own, so that Ctrl-C does not reach it: faults must be reverted first.
  spawn(
    'ssh',
    ['-T', ...options.flatMap((option) => ['-o', option]), '--', host, asRoot(command)],
    {
      detached: true,
      stdio: [input, 'pipe', 'pipe'],
    },
  );

/** The address of a host in the configuration of `ssh`. */
export async function addressOfHost(host: string): Promise<string> {
  const asked = promisify(execFile)('ssh', ['-G', '--', host], { timeout: 10_000 });
  const { stdout } = await asked.catch(() => ({ stdout: '' }));
  return /^hostname (.+)$/m.exec(stdout)?.[1] ?? host.replace(/^(ssh:\/\/)?([^@]*@)?|:\d+$/g, '');
}

/** drill cannot log in on a host as root, or has lost the connection. */
export class Unreachable extends DrillError {}

/** Opens a shell of root on a host. */
export function openHostShell(host: string, log?: Logger): Promise<Session> {
  const child = runOnHost(host, 'sh');
  // sudo may keep the PATH of a user, without `iptables` and `tc`. ssh may pass on a locale in which 0.5 is no number.
  child.stdin?.write('export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin" LC_ALL=C\n');
  return openChildShell(child, host, log, {
    unstarted: (reason) => new Unreachable(`Cannot start ssh: ${reason}. Install an SSH client.`),
    ended: (said) => refused(host, said),
  });
}

const remedies: readonly [said: RegExp, remedy: (host: string, reason: string) => string][] = [
  [
    /host key verification failed|remote host identification has changed/i,
    (host) =>
      `The host key of ${host} is unknown or has changed. Compare it with the key of the host, and accept it with \`ssh ${host}\`.`,
  ],
  [
    /permission denied(?: \(|,)/i,
    (host) =>
      `${host} refuses the login. drill uses your SSH configuration and agent: make \`ssh ${host} true\` work without a question.`,
  ],
  [
    // Not a banner, or a warning of a sudo that works.
    /\bsudo(?:-rs)?: (?!unable to resolve).*\s*$|sudoers|not allowed to (?:execute|run sudo)/i,
    (host, reason) =>
      `drill needs root on ${host}, but sudo fails there (${reason}). Log in as root, or allow \`sudo -n\`.`,
  ],
];

function refused(host: string, said: string): DrillError {
  const remedy = remedies.find(([pattern]) => pattern.test(said))?.[1];
  const reason = said.trim().split('\n').at(-1) ?? '';
  return new Unreachable(
    remedy?.(host, reason) ??
      `The SSH connection to ${host} has ended${reason ? `: ${reason}` : ''}. Try \`ssh ${host} true\`.`,
  );
}
