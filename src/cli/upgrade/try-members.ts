import { trialStart } from '../../cluster/trial/trial-start.ts';
import { findEngine } from '../../docker/connect-engine.ts';
import { engineErrorText } from '../../docker/docker-errors.ts';
import type { Announce } from '../../docker/engine.ts';
import { findPublishedImage } from '../../docker/images/resolve-etcd-image.ts';
import type { EtcdInvocation } from '../../etcd/settings.ts';
import type { Trial } from '../../etcd/trial.ts';
import { DrillError } from '../../lib/errors.ts';
import { warnings } from '../screen.ts';

/** Tries the settings of each member, by its id, on a release. It never installs or starts Docker, and builds nothing. */
export async function tryMembers(
  settings: ReadonlyMap<string, EtcdInvocation>,
  version: string,
  env: NodeJS.ProcessEnv,
): Promise<Record<string, Trial>> {
  if (settings.size === 0) return {};
  const tryOne = await trialsOn(version, env).catch((error: unknown) => () => notTried(error));
  const tried = [...settings].map(async ([id, each]) => [id, await tryOne(each)] as const);
  return Object.fromEntries(await Promise.all(tried));
}

async function trialsOn(version: string, env: NodeJS.ProcessEnv) {
  const found = await findEngine({ env });
  if (found.state === 'none')
    throw new DrillError(found.slow ?? 'that needs Docker, which is not running on this machine');
  const { engine } = found;
  const image = await findPublishedImage({ engine, announce }, version);
  return (settings: EtcdInvocation) => trialStart(engine, settings, image);
}

const notTried = (error: unknown): Trial => ({
  state: 'unknown',
  reason: engineErrorText(error)
    .replaceAll(/\s*\n\s*/g, ' ')
    .replace(/\.$/, ''),
});

const announce: Announce = (title, task) => {
  warnings.write(`${title} …\n`);
  return task();
};
