import { docker } from '../docker/docker-errors.ts';
import type { Announce } from '../docker/engine.ts';
import { ensureEngine } from '../docker/ensure-engine.ts';
import { ensureToolbox } from '../docker/images/ensure-toolbox.ts';
import { defaultEtcdVersion } from '../docker/images/etcd-versions.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { ensureTestTools, testedEtcdVersions } from '../docker/setup/test-tools.ts';
import { quoted } from '../lib/advice.ts';
import { command } from './command.ts';
import { flag } from './flag.ts';
import { prepareEngine } from './prepare-engine.ts';
import { say } from './screen.ts';

export default command({
  flags: {
    tests: flag.switch("Install what drill's own tests need, too"),
    toolbox: flag.text(
      'IMAGE',
      'Only build the image for ephemeral containers in pods, with this name',
    ),
  },
  notes: [
    'Every run does this by itself. Docker Engine is installed only on Debian and Ubuntu, as root.',
  ],
  run: async ({ tests, toolbox }) => {
    const announce = printSteps(process.stderr);
    if (toolbox !== undefined) return buildToolbox(toolbox, announce);
    const versions = [undefined, ...(tests ? testedEtcdVersions : [])];
    const runs = versions.map((version) => ({ etcd: [version], later: [] }) as const);
    const [{ engine, images }] = await Promise.all([
      prepareEngine(process.env, undefined, announce, runs),
      tests && ensureTestTools(announce),
    ]);
    const notice = images[0]?.images[0].notice;
    process.stdout.write(
      `${notice ?? `Ready: etcd ${defaultEtcdVersion} on Docker ${engine.version}`}\n`,
    );
  },
});

async function buildToolbox(name: string, announce: Announce): Promise<void> {
  const engine = await ensureEngine({ env: process.env, announce });
  const image = engine.docker.getImage(await ensureToolbox({ engine, announce }));
  const [, repo = name, tag = 'latest'] = /^(.+):([^:/]+)$/.exec(name) ?? [];
  await docker(engine, `name the image ${name}`, () => image.tag({ repo, tag }));
  say(`Built ${name} for ${engine.architecture}. Push it with \`docker push ${quoted(name)}\`.`);
}
