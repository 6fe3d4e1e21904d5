import { spawn } from 'node:child_process';
import { openSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { findEngine } from '../connect-engine.ts';
import type { Announce } from '../engine.ts';
import { hasSystemd, installPackages, whyNoInstall } from './debian.ts';
import { withLock } from './lock.ts';
import { hasProgram, runProgram } from './run-program.ts';

/** Installs Docker Engine unless `dockerd` exists. */
export async function installEngine(announce: Announce): Promise<void> {
  await withLock('install engine', async () => {
    if (hasProgram('dockerd')) return;
    const refusal = whyNoInstall();
    if (refusal !== undefined)
      throw new DrillError(
        `No Docker Engine is running on this machine, and drill cannot install one: ${refusal}. ` +
          'Install Docker Engine 20.10 or newer (https://docs.docker.com/engine/install/), or set DOCKER_HOST.',
      );
    // With the program that builds the first image: a second installation would take 10 s.
    await installPackages(['docker.io', 'iptables', 'mmdebstrap'], announce);
  });
}

/** Starts the installed engine, with systemd if it is running, and waits until it answers. */
export async function startEngine({
  env,
  announce,
}: {
  env: NodeJS.ProcessEnv;
  announce: Announce;
}): Promise<void> {
  await withLock('start engine', async () => {
    const found = await findEngine({ env });
    if (found.state === 'answered') return;
    // systemd waits for an engine that is still starting.
    if (found.slow && !(hasSystemd() && process.getuid?.() === 0)) throw new DrillError(found.slow);
    if (process.getuid?.() !== 0)
      throw new DrillError(
        'Docker Engine is installed but not running, and only root can start it. ' +
          'Run `sudo systemctl start docker` or `sudo dockerd`.',
      );
    await announce('Starting the Docker Engine', async () => {
      if (hasSystemd()) await runProgram('systemctl', ['start', 'docker']);
      else await startDaemon(env);
    });
  });
}

const logFile = '/var/log/etcd-drill-dockerd.log';

async function startDaemon(env: NodeJS.ProcessEnv): Promise<void> {
  const log = openSync(logFile, 'a');
  // Detached: the engine outlives this command and its terminal.
  const dockerd = spawn('dockerd', { detached: true, stdio: ['ignore', log, log] });
  dockerd.unref();
  let ended: string | undefined;
  dockerd.on('error', (error) => (ended = error.message));
  dockerd.on('exit', (status, signal) => (ended = signal ?? `exit code ${status}`));
  const subject = `an answer from dockerd (log: ${logFile})`;
  const wait = { subject, withinMs: 60_000, everyMs: 100, code: exitCode.couldNotRun };
  await eventually(wait, async () => {
    if (ended !== undefined)
      throw new DrillError(
        `dockerd ended (${ended}). Last lines of ${logFile}:\n${await tail(logFile)}`,
      );
    return (await findEngine({ env })).state === 'answered' || undefined;
  });
}

const tail = async (file: string): Promise<string> =>
  (await readFile(file, 'utf8')).trim().split('\n').slice(-15).join('\n');
