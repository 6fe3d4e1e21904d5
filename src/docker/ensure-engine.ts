import { DrillError } from '../lib/errors.ts';
import { installEngine, startEngine } from './setup/docker-engine.ts';
import { connectEngine, findEngine } from './connect-engine.ts';
import type { Announce, Engine } from './engine.ts';

/**
 * Like `connectEngine`, but if no engine is configured or running, installs and starts one (Debian
 * and Ubuntu, as root) unless `DRILL_NO_SETUP` is set.
 */
export async function ensureEngine(options: {
  env: NodeJS.ProcessEnv;
  announce: Announce;
  /** Starts work that needs no engine. */
  whileInstalling?: () => void;
}): Promise<Engine> {
  const found = await findEngine(options);
  if (found.state === 'answered') return found.engine;
  if (options.env['DRILL_NO_SETUP'])
    throw new DrillError(
      found.slow ??
        'No Docker Engine is running on this machine, and DRILL_NO_SETUP is set. ' +
          'Start it (`sudo systemctl start docker`), set DOCKER_HOST, or unset DRILL_NO_SETUP.',
    );
  options.whileInstalling?.();
  if (!found.slow) await installEngine(options.announce);
  await startEngine(options);
  return connectEngine(options);
}
