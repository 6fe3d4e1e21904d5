import {
  chmodSync,
  cpSync,
  globSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { type OutputChunk, type Plugin, build } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';

/**
 * `npm run build`: writes `dist/`, which is what the npm package contains. All dependencies are part of it, so that
 * it installs and starts in a second, with the versions that were tested. With another folder, writes only the programs
 * there: `./drill` does so in a clone.
 */
const [target = 'dist'] = process.argv.slice(2);
const entries = [
  'cli/main',
  'index',
  'run/history-checker-thread',
  'backup/snapshot/hash-thread',
  'cluster/guardian-process',
  ...filesOf('scenarios/**/*.ts'),
];
/** Read at run time, beside the module that needs them. */
const assets = filesOf('**/*.{pl,css,mts,yml,json,js,sh}');

/** Packages without a licence file: the standard text from another package, with their own copyright. */
const withoutFile: Readonly<Record<string, () => string>> = {
  '@bufbuild/protobuf': () => {
    const source = readFileSync('node_modules/@bufbuild/protobuf/dist/esm/wire/varint.js', 'utf8');
    const header = source.slice(0, source.search(/^(?!\/\/)/m)).replaceAll(/^\/\/ ?/gm, '');
    return `${readFileSync('node_modules/@grpc/grpc-js/LICENSE', 'utf8')}\n${header}`;
  },
  'split-ca': () =>
    readFileSync('node_modules/semver/LICENSE', 'utf8').replace(
      /^Copyright .*$/m,
      'Copyright (c) Charles Bushong',
    ),
};

rmSync(target, { recursive: true, force: true });
const { output } = await build({
  input: Object.fromEntries(
    entries.map((name) => [name.replace('.ts', ''), `src/${name.replace('.ts', '')}.ts`]),
  ),
  platform: 'node',
  // Optional native parts of ssh2.
  external: ['cpu-features', /\.node$/],
  plugins: [ownPlaces()],
  output: {
    dir: target,
    chunkFileNames: 'chunks/[name]-[hash].js',
    // Node.js reports deprecations only outside of packages, but here they are part of the program.
    intro: ({ name }) => (name === 'cli/main' ? 'process.noDeprecation = true;' : ''),
    minify: { compress: true, mangle: false },
  },
});
for (const file of assets) cpSync(`src/${file}`, join(target, file));
chmodSync(join(target, 'cli/bin.js'), 0o755);
cpSync('node_modules/etcd3/proto', join(target, 'node_modules/etcd3/proto'), { recursive: true });
writeFileSync(
  join(target, 'LICENSES.txt'),
  licenses(output.filter((file) => file.type === 'chunk')),
);
if (target === 'dist') await buildTypes();

async function buildTypes(): Promise<void> {
  await build({
    input: { index: './src/index.ts' },
    platform: 'node',
    // Both are only part of types that are not exported.
    external: [/^node:/, 'dockerode', 'pino'],
    plugins: [dts({ dtsOnly: true, tsconfig: 'tsconfig.package.json' })],
    // `npm ci` runs this build, so its output is the first thing that users see. No type of drill uses zod's translations.
    checks: { bundlerTimings: false },
    onLog: (level, log, print) => {
      if (!log.message.includes('/zod/v4/locales/')) print(level, log);
    },
    output: {
      dir: target,
      // Otherwise index.d.ts begins with thousands of lines of zod and others.
      codeSplitting: { groups: [{ test: /node_modules/, name: 'dependencies.d' }] },
      chunkFileNames: '[name].ts',
    },
  });
}

function filesOf(pattern: string): string[] {
  return globSync(pattern, { cwd: 'src' });
}

/** Modules find files relative to themselves, as they did before they were bundled. */
function ownPlaces(): Plugin {
  const place = /"source of (.*?)"/g;
  return {
    name: 'own-places',
    transform(code, id) {
      const file = relative(id.includes('node_modules') ? '.' : 'src', id).replace(/\.ts$/, '.js');
      const own = `new URL("source of ${file}", import.meta.url)`;
      return code
        .replaceAll('import.meta.url', `${own}.href`)
        .replaceAll(
          /\b__dirname\b(?! =)/g,
          `process.getBuiltinModule('url').fileURLToPath(new URL('.', ${own}))`,
        );
    },
    renderChunk: (code, chunk) =>
      code.replace(place, (_, file: string) =>
        JSON.stringify(relative(dirname(chunk.fileName), file)),
      ),
  };
}

/** The licences of all packages in the bundle, which they ask to be passed on. */
function licenses(chunks: readonly OutputChunk[]): string {
  const folders = chunks
    .flatMap(({ moduleIds }) => moduleIds)
    .flatMap((id) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []);
  return [...new Set(folders)]
    .toSorted()
    .map((folder) => {
      const { name, version, license } = JSON.parse(
        readFileSync(join(folder, 'package.json'), 'utf8'),
      );
      return `${name} ${version} (${license})\n\n${licenseText(folder, name)}`;
    })
    .join(`\n${'-'.repeat(80)}\n`);
}

function licenseText(folder: string, name: string): string {
  const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
  const text = file ? readFileSync(join(folder, file), 'utf8') : withoutFile[name]?.();
  if (!text) throw new Error(`${name} has no licence file: add its text to package/build.ts`);
  return text;
}
