/** @module-tag long */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { followProgress } from '../../../src/docker/progress.ts';
import { buildImage } from '../../../src/docker/images/build-image.ts';
import { buildDebianImage } from '../../../src/docker/images/debian-image.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { runOnce } from '../../../src/docker/run-once.ts';
import { resolveEtcdImage } from '../../../src/docker/images/resolve-etcd-image.ts';
import { printSteps } from '../../../src/docker/setup/print-steps.ts';
import { freePort } from '../../fixtures/free-port.ts';

const engine = await connectEngine({ env: process.env });
const screen: string[] = [];
const announce = printSteps({ write: (text) => screen.push(text) });
const resolve = (request: string) => resolveEtcdImage({ engine, announce, request });
const folder = mkdtempSync(join(tmpdir(), 'etcd-drill-registry-'));
const port = await freePort();
const repository = `127.0.0.1:${port}/etcd`;
let registry: ChildProcess;

beforeAll(async () => {
  registry = startRegistry(port);
  await answers(`http://127.0.0.1:${port}/v2/`);
});
afterAll(async () => {
  await stop(registry);
  rmSync(folder, { recursive: true });
});

test('pulls an image without a shell once, and pins its digest', async () => {
  const digest = await push('v3.7.5', '3.7.5');
  const image = await resolve(`registry:${repository}:v3.7.5`);
  expect(image).toEqual({
    reference: `${repository}@${digest}`,
    version: '3.7.5',
    source: `registry:${repository}:v3.7.5`,
  });
  expect(screen.join('')).toMatch(
    new RegExp(`^ {2}Pulling ${repository}:v3\\.7\\.5 … \\d+\\.\\d s\\n$`),
  );
  screen.length = 0;
  expect(await resolve(`registry:${repository}:v3.7.5`)).toEqual(image);
  expect(screen).toEqual([]);
  await remove(image.reference);
}, 60_000);

test('pulls a private image only with the credentials of `docker login`', async () => {
  await push('private', '3.7.5');
  const privatePort = await freePort();
  const password = join(folder, 'htpasswd');
  // Of "ann" with the password "pass:word".
  writeFileSync(password, 'ann:$2b$05$abcdefghijklmnopqrstuuDIEddBSuRWBBEY6g5zv60IAP5bSSfki\n');
  const guarded = startRegistry(privatePort, { htpasswd: { realm: 'drill', path: password } });
  const reference = `127.0.0.1:${privatePort}/etcd:private`;
  vi.stubEnv('DOCKER_CONFIG', folder);
  try {
    await answers(`http://127.0.0.1:${privatePort}/v2/`, 401);
    await expect(resolve(`registry:${reference}`)).rejects.toThrow('no basic auth credentials');
    const auth = Buffer.from('ann:pass:word').toString('base64');
    const login = { auths: { [`127.0.0.1:${privatePort}`]: { auth } } };
    writeFileSync(join(folder, 'config.json'), JSON.stringify(login));
    const image = await resolve(`registry:${reference}`);
    expect(image.version).toBe('3.7.5');
    await engine.docker.getImage(reference).remove();
  } finally {
    vi.unstubAllEnvs();
    await stop(guarded);
  }
}, 60_000);

test('builds from a Dockerfile if a registry has the base image, with the proxy of the user', async () => {
  const base = `${repository}:base`;
  // This apt-get only records how it was called.
  const apt = `printf '#!/bin/sh\\necho "$1 through $http_proxy" >>/called\\n' >/usr/bin/apt-get && chmod +x /usr/bin/apt-get`;
  const toolbox = await ensureToolbox({ engine, announce });
  const labels = { 'io.etcd-drill.recipe': 'test' };
  await buildImage(engine, `FROM ${toolbox}\nRUN ${apt}\n`, { labels, tag: base });
  await followProgress(engine, await engine.docker.getImage(base).push({ authconfig: {} }));
  await engine.docker.getImage(base).remove();
  const tag = `${repository}:built`;
  vi.stubEnv('http_proxy', 'http://proxy.invalid');
  try {
    const image = await buildDebianImage(
      { engine, announce },
      { base, packages: ['a'], labels, tag },
      noMmdebstrap,
    );
    const { output } = await runOnce(engine, {
      image,
      command: ['sh', '-c', 'cat /called; echo "now: $http_proxy"'],
    });
    expect(output).toBe(
      'update through http://proxy.invalid\ninstall through http://proxy.invalid\nnow: \n',
    );
  } finally {
    vi.unstubAllEnvs();
    for (const name of [tag, base]) await engine.docker.getImage(name).remove();
  }
}, 60_000);

test('bootstraps an image if no registry has the base image, and names both reasons if that fails too', async () => {
  const image = { base: `${repository}:nosuch`, packages: ['a'], labels: {}, tag: 'tools' };
  expect(await buildDebianImage({ engine, announce }, image, async () => 'id')).toBe('id');
  await expect(buildDebianImage({ engine, announce }, image, noMmdebstrap)).rejects.toThrow(
    /^Cannot build tools\. Fix one of the two ways:\n {2}from \S+:nosuch: manifest for .*\n {2}with mmdebstrap: not root$/,
  );
});

test('names the packages for a bootstrap where it may not install them', async () => {
  const image = { base: `${repository}:nosuch`, packages: ['a'], labels: {}, tag: 'tools' };
  vi.stubEnv('PATH', folder);
  try {
    await expect(
      buildDebianImage({ engine, announce, mayInstall: false }, image, async () => 'id'),
    ).rejects.toThrow('Fix that, or build without a registry by installing mmdebstrap');
  } finally {
    vi.unstubAllEnvs();
  }
});

const noMmdebstrap = () => Promise.reject(new Error('not root'));

test('keeps the pinned digest if the tag moves', { tags: ['long'] }, async () => {
  const first = await push('moving', '3.7.5');
  const image = await resolve(`registry:${repository}:moving`);
  const second = await push('moving', '3.4.23');
  expect(second).not.toBe(first);
  const { RepoDigests: digests } = await engine.docker.getImage(image.reference).inspect();
  expect(digests).toContain(`${repository}@${first}`);
  await remove(image.reference);
});

test('rejects an unknown tag and an unreachable registry', async () => {
  await expect(resolve(`registry:${repository}:nosuch`)).rejects.toThrow(
    `etcd \`registry:${repository}:nosuch\`: manifest for ${repository}:nosuch not found`,
  );
  await expect(resolve('registry:127.0.0.1:1/etcd:v3.7.5')).rejects.toThrow(
    'etcd `registry:127.0.0.1:1/etcd:v3.7.5`: Get "http://127.0.0.1:1/v2/": dial tcp 127.0.0.1:1: ',
  );
}, 30_000);

test(
  'gives up after 10 s if the registry does not answer',
  { tags: ['long'], timeout: 20_000 },
  async () => {
    const silent = createServer(() => {}).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const { port: silentPort } = silent.address() as AddressInfo;
    try {
      const reference = `127.0.0.1:${silentPort}/etcd:v3.7.5`;
      await expect(resolve(`registry:${reference}`)).rejects.toThrow(
        `etcd \`registry:${reference}\`: no answer from the registry within 10 s`,
      );
    } finally {
      silent.close();
    }
  },
);

/** Pushes the engine's image of a version, removes the local tag, and returns the digest. */
async function push(tag: string, version: string): Promise<string> {
  const { reference } = await resolve(version);
  screen.length = 0;
  await engine.docker.getImage(reference).tag({ repo: repository, tag });
  const named = engine.docker.getImage(`${repository}:${tag}`);
  await followProgress(engine, await named.push({ authconfig: {} }));
  const { RepoDigests: digests } = await named.inspect();
  await named.remove();
  const accept = 'application/vnd.docker.distribution.manifest.v2+json';
  const url = `http://127.0.0.1:${port}/v2/etcd/manifests/${tag}`;
  const response = await fetch(url, { method: 'HEAD', headers: { accept } });
  const digest = response.headers.get('docker-content-digest') ?? '';
  expect(digests).toContain(`${repository}@${digest}`);
  return digest;
}

async function remove(reference: string): Promise<void> {
  const { RepoTags: tags } = await engine.docker.getImage(reference).inspect();
  const ours = tags.filter((tag) => tag.startsWith(repository));
  for (const name of [...ours, reference]) {
    await engine.docker
      .getImage(name)
      .remove()
      .catch(() => {}); // Removing the last tag also removes the image.
  }
}

function startRegistry(at: number, auth?: object): ChildProcess {
  const config = {
    version: 0.1,
    log: { level: 'error' },
    storage: { filesystem: { rootdirectory: folder } },
    http: { addr: `127.0.0.1:${at}` },
    ...(auth && { auth }),
  };
  const file = join(folder, `${at}.yml`);
  writeFileSync(file, JSON.stringify(config));
  return spawn('docker-registry', ['serve', file], { stdio: 'ignore' });
}

async function stop(server: ChildProcess): Promise<void> {
  server.kill();
  await once(server, 'exit');
}

async function answers(url: string, status = 200): Promise<void> {
  const deadlineMs = performance.now() + 10_000;
  while (performance.now() < deadlineMs) {
    const response = await fetch(url).catch(() => undefined);
    if (response?.status === status) return;
    await sleep(50);
  }
  throw new Error(`${url} does not answer after 10 s`);
}
