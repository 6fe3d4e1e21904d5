import { copyFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar-stream';
import { afterAll, describe, expect, test } from 'vitest';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { type Engine, labels } from '../../../src/docker/engine.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { defaultEtcdVersion } from '../../../src/docker/images/etcd-versions.ts';
import { resolveEtcdImage, standIn } from '../../../src/docker/images/resolve-etcd-image.ts';
import { runOnce } from '../../../src/docker/run-once.ts';
import { printSteps } from '../../../src/docker/setup/print-steps.ts';

const engine = await connectEngine({ env: process.env });
const screen: string[] = [];
const announce = printSteps({ write: (text) => screen.push(text) });
const resolve = (request?: string) => resolveEtcdImage({ engine, announce, request });
const advice =
  `etcd must be on PATH, built for linux/${engine.architecture}, ` +
  'and static (CGO_ENABLED=0) if the image has no libc.';
const folder = mkdtempSync(join(tmpdir(), 'etcd-drill-images-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('uses the newest stable version by default', async () => {
  expect(await resolve()).toMatchObject({ version: defaultEtcdVersion });
});

describe('if the default version is not available', () => {
  const why = 'etcd 3.7.5 is not available:\n  Go: none here';

  test('uses the newest version from Debian, with a notice', async () => {
    const image = { reference: 'sha256:ab', version: '3.5.16', source: 'deb:trixie' };
    expect(await standIn(why, Promise.resolve(image))).toEqual({
      ...image,
      notice: `Using etcd 3.5.16 (deb:trixie) instead of the default ${defaultEtcdVersion}: ${why}`,
    });
  });

  test('lists every reason if Debian fails too', async () => {
    await expect(standIn(why, Promise.reject(new Error('no apt-get here')))).rejects.toThrow(
      `${why}\n  Debian trixie: no apt-get here`,
    );
  });
});

describe('a plain version', () => {
  test('is reused without output if the engine has it', async () => {
    await resolve('3.5.16');
    screen.length = 0;
    const image = await resolve('3.5.16');
    expect(image.version).toBe('3.5.16');
    expect(screen).toEqual([]);
    const { output } = await runOnce(engine, {
      image: image.reference,
      command: ['etcdutl', 'version'],
    });
    expect(output).toContain('etcdutl version: 3.5.16');
  });

  test('without a source is rejected with every reason, and not replaced', async () => {
    const failure = await resolve('3.4.99').then(
      () => '',
      (error: Error) => error.message,
    );
    const [first, gcr, quay, go, ...rest] = failure.split('\n');
    expect(first).toBe('etcd 3.4.99 is not available:');
    expect(gcr).toMatch(/^ {2}registry gcr\.io\/etcd-development\/etcd:v3\.4\.99: \S/);
    expect(quay).toMatch(/^ {2}registry quay\.io\/coreos\/etcd:v3\.4\.99: \S/);
    expect(go).toBe('  Go: only etcd 3.5.0 and newer can be built with Go');
    expect(rest).toEqual([]);
  });
});

describe('a folder with binaries', () => {
  test('becomes one image per content, which is never used for a plain version', async () => {
    const bin = join(folder, 'bin');
    mkdirSync(bin);
    const { reference } = await resolve(defaultEtcdVersion);
    await copyOut(engine, reference, '/usr/local/bin', ['etcd', 'etcdctl', 'etcdutl'], bin);
    const image = await resolve(`dir:${bin}`);
    try {
      expect(image).toMatchObject({ version: defaultEtcdVersion, source: `dir:${bin}` });
      const copy = join(folder, 'copy');
      cpSync(bin, copy, { recursive: true });
      expect(await resolve(`dir:${copy}`)).toEqual({ ...image, source: `dir:${copy}` });
      expect((await resolve(defaultEtcdVersion)).source).not.toContain('dir:');
      const withoutShell = runOnce(engine, {
        image: image.reference,
        command: ['sh', '-c', 'true'],
      });
      await expect(withoutShell).rejects.toThrow('executable file not found');
    } finally {
      await engine.docker.getImage(image.reference).remove();
    }
  }, 60_000);

  test('is rejected without etcd', async () => {
    await expect(resolve(`dir:${folder}`)).rejects.toThrow(
      `etcd \`dir:${folder}\`: ${folder} has no etcd and no etcdctl`,
    );
  });

  test('is rejected if etcd does not start, and leaves no image', async () => {
    const filters = { label: [`${labels.kind}=image`] };
    const unfinished = async (): Promise<string[]> =>
      (await engine.docker.listImages({ filters }))
        .filter(({ Labels }) => Labels[labels.recipe] === undefined)
        .map(({ Id }) => Id);
    const before = await unfinished();
    const broken = join(folder, 'broken');
    mkdirSync(broken);
    for (const name of ['etcd', 'etcdctl']) writeFileSync(join(broken, name), 'no program');
    await expect(resolve(`dir:${broken}`)).rejects.toThrow(
      `etcd \`dir:${broken}\`: \`etcd --version\` in the image printed ` +
        `"exec /usr/local/bin/etcd: exec format error". ${advice}`,
    );
    expect((await unfinished()).filter((id) => !before.includes(id))).toEqual([]);
  });

  test('is rejected with a hint if etcd needs a libc', async () => {
    const dynamic = join(folder, 'dynamic');
    mkdirSync(dynamic);
    await copyOut(
      engine,
      await ensureToolbox({ engine, announce }),
      '/usr/sbin',
      ['losetup'],
      dynamic,
    );
    for (const name of ['etcd', 'etcdctl'])
      copyFileSync(join(dynamic, 'losetup'), join(dynamic, name));
    await expect(resolve(`dir:${dynamic}`)).rejects.toThrow(
      `etcd \`dir:${dynamic}\`: \`etcd --version\` in the image printed ` +
        `"exec /usr/local/bin/etcd: no such file or directory". ${advice}`,
    );
  });
});

test('rejects an unknown Debian suite, with the error from apt', async () => {
  await expect(resolve('deb:nosuch')).rejects.toThrow(/^etcd `deb:nosuch`: .*nosuch/s);
}, 30_000);

async function copyOut(
  from: Engine,
  image: string,
  path: string,
  names: readonly string[],
  target: string,
): Promise<void> {
  const container = await from.docker.createContainer({ Image: image, Cmd: ['none'] });
  try {
    const tar = extract();
    (await container.getArchive({ path })).pipe(tar);
    for await (const entry of tar) {
      const name = entry.header.name.split('/').at(-1) ?? '';
      const content: Buffer[] = [];
      for await (const chunk of entry) content.push(chunk as Buffer);
      if (names.includes(name)) {
        writeFileSync(join(target, name), Buffer.concat(content), { mode: 0o755 });
      }
    }
  } finally {
    await container.remove();
  }
}
