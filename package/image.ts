import { cpSync, createReadStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureEngine } from '../src/docker/ensure-engine.ts';
import { buildDebianImage, debianBase } from '../src/docker/images/debian-image.ts';
import { withDebianRootfs } from '../src/docker/images/debian-rootfs.ts';
import { importImage } from '../src/docker/images/import-image.ts';
import { withTemporaryFolder } from '../src/docker/images/temporary-folder.ts';
import { followProgress } from '../src/docker/progress.ts';
import { printSteps } from '../src/docker/setup/print-steps.ts';
import { drillVersion } from '../src/lib/version.ts';
import { fetchNode } from './fetch-node.ts';

/** `npm run image`: builds `etcd-drill:VERSION`, an image with the command `drill` for jobs that run in containers. */
const announce = printSteps(process.stderr);
const engine = await ensureEngine({ env: process.env, announce });
const { architecture } = engine;
const image = `etcd-drill:${drillVersion}`;
await announce(`Building ${image}`, async () => {
  const base = await buildBase();
  await withTemporaryFolder('image', async (context) => {
    const folder = join(context, 'package');
    await fetchNode(architecture === 'amd64' ? 'x64' : architecture, join(folder, 'node'));
    for (const part of ['dist', 'images', 'package.json', 'LICENSE'])
      cpSync(part, join(folder, part), { recursive: true });
    writeFileSync(
      join(context, 'Dockerfile'),
      `FROM ${base}
COPY package /usr/local/lib/etcd-drill
RUN ln -s ../lib/etcd-drill/node/bin/node /usr/local/bin/node && ln -s ../lib/etcd-drill/dist/cli/bin.js /usr/local/bin/drill
CMD ["drill"]
`,
    );
    const files = { context, src: ['Dockerfile', 'package'] };
    await followProgress(engine, await engine.docker.buildImage(files, { t: image }));
  });
});
process.stdout.write(`${image}\n`);

function buildBase(): Promise<string> {
  const suite = 'trixie';
  const packages = ['ca-certificates', 'git', 'libstdc++6', 'openssh-client'];
  const recipe = { base: debianBase(suite), packages, labels: {}, tag: 'etcd-drill/base:latest' };
  return buildDebianImage({ engine, announce }, recipe, () =>
    withDebianRootfs({ suite, packages, variant: 'essential', architecture }, announce, (file) =>
      importImage(engine, createReadStream(file), { labels: {} }),
    ),
  );
}
