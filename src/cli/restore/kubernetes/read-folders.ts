import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { flagValue } from '../../../etcd/flag-value.ts';
import { checksumOf, manifests, stopped } from './kubeadm.ts';
import { joins, type Rancher, services, usualConfig } from './rancher.ts';
import { quoted } from '../../../lib/advice.ts';
import { type Server, usualFolder } from './steps.ts';

/** What a host says about its server. */
export interface Settings extends Partial<
  Pick<Server, 'name' | 'folder' | 'config' | 'checksum' | 'peerUrls'>
> {
  /** Why there is no folder. */
  readonly doubt?: string;
  readonly wal?: string;
  /** It joins another server of k3s or RKE2 if it has no data. */
  readonly joins?: boolean;
}

/** Returns the output of a script on the host. */
type Run = (script: string) => Promise<string>;

const listOf = <Item extends z.ZodType>(item: Item) => z.array(item).catch([]);
const optional = z.string().optional();
const podSchema = z.object({
  spec: z.object({
    containers: listOf(
      z.object({
        name: optional,
        command: listOf(z.coerce.string()),
        args: listOf(z.coerce.string()),
        env: listOf(z.object({ name: z.string(), value: optional })),
        volumeMounts: listOf(
          z.object({
            name: z.string(),
            mountPath: z.string(),
            subPath: optional,
            subPathExpr: optional,
          }),
        ),
      }),
    ),
    volumes: listOf(
      z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() }),
    ),
  }),
});

const isWithin = (path: string, folder: string): boolean =>
  !posix.relative(folder, path).startsWith('..');

/** The flags of etcd name paths in its container; the volumes say where these are on the host. */
export async function readKubeadm(run: Run): Promise<Settings> {
  // The first step of a restore moves the manifest over a stopped one.
  const said = await run(
    `for file in ${manifests}/etcd.yaml ${stopped}/etcd.yaml; do [ ! -e $file ] || { ${checksumOf('$file')}; cat $file; break; }; done`,
  );
  const [checksum = '', ...lines] = said.split('\n');
  const spec = podSchema.safeParse(parseDocument(lines.join('\n')).toJS()).data?.spec;
  const etcd = spec?.containers.find(({ name }) => name === 'etcd') ?? spec?.containers[0];
  if (!spec || !etcd) return { doubt: `${manifests}/etcd.yaml is missing, or is not a pod` };
  const valueOf = (flag: string): string | undefined =>
    flagValue([...etcd.command, ...etcd.args], flag) ??
    etcd.env.find(({ name }) => name === `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`)?.value;
  const [name, data = '', wal] = ['name', 'data-dir', 'wal-dir'].map(valueOf);
  const urls = valueOf('initial-advertise-peer-urls');
  const known = {
    ...(name && { name }),
    ...(wal && { wal }),
    ...(urls && !urls.includes('$') && { peerUrls: urls.split(',') }),
  };
  if (valueOf('config-file') || !/^\/[^$]*$/.test(data))
    return { ...known, doubt: 'etcd.yaml has --config-file, or no absolute --data-dir' };
  const mount = etcd.volumeMounts
    .filter(({ mountPath }) => isWithin(data, mountPath))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length)[0];
  const hostPath = spec.volumes.find((volume) => volume.name === mount?.name)?.hostPath;
  const isSplit = etcd.volumeMounts.some(({ mountPath }) => isWithin(mountPath, `${data}/member`));
  if (!mount || !hostPath || mount.subPathExpr || isSplit)
    return { ...known, doubt: `${data} in its pod is not in a single, fixed hostPath` };
  const below = posix.relative(mount.mountPath, data);
  return { ...known, folder: posix.resolve(hostPath.path, mount.subPath ?? '', below), checksum };
}

/** Splits at spaces outside of quotes, as systemd does. */
const wordsOf = (text: string): string[] =>
  (text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );

/** The values of a directive in a unit and its drop-ins. An empty value discards those before it. */
function directive(unit: string, name: string): string[] {
  const values = [
    ...unit
      .replaceAll(/^\s*[#;].*\n?/gm, (comment) => (/^\s*\n/.test(comment) ? '\n' : ''))
      .replaceAll(/\\(\n|$)/g, ' ')
      .matchAll(new RegExp(String.raw`^[ \t]*${name} *=(.*)`, 'gm')),
  ].map(([, value = '']) => value.trim());
  return values.slice(values.lastIndexOf('') + 1);
}

/** Reads the unit, its variables and the configuration files. Flags override files, and the last file wins. */
export async function readRancher(program: Rancher, run: Run): Promise<Settings> {
  const { server } = services[program];
  const each = (files: string): Promise<string> =>
    run(`for file in ${files}; do [ ! -f "$file" ] || { cat "$file"; printf '\\n---\\n'; }; done`);
  const unit = await run(`systemctl cat ${server} 2>/dev/null || true`);
  const files = directive(unit, 'EnvironmentFile').map((file) =>
    quoted(file.replace(/^-/, '').replace('%N', server)),
  );
  const variables = new Map(
    [
      ...directive(unit, 'Environment').flatMap(wordsOf),
      ...(await each(files.join(' '))).split('\n'),
    ]
      .map((line) => /^\s*(\w+)=(["']?)(.*)\2\s*$/.exec(line) ?? [])
      .map(([, name, , value]) => [name, value]),
  );
  const start = (directive(unit, 'ExecStart').at(-1) ?? '').replaceAll(
    /\$\{?(\w+)\}?/g,
    (_, name: string) => variables.get(name) ?? '',
  );
  const words = wordsOf(start);
  const variable = (name: string) => variables.get(`${program.toUpperCase()}_${name}`) || undefined;
  // Unlike other variables, this one overrides its flag.
  const config =
    variable('CONFIG_FILE') ??
    flagValue(words, 'config') ??
    flagValue(words, 'c') ??
    usualConfig(program);
  const configs = await each(`${quoted(config)} ${quoted(config)}.d/*.y*ml`);
  const inFile = [
    ...configs.matchAll(/^ *["']?data-dir["']?: +(?:"(.*?)"|'(.*?)'|(.*?)),?\s*(?: #.*)?$/gm),
  ]
    .at(-1)
    ?.slice(1)
    .join('');
  const given = flagValue(words, 'data-dir') ?? flagValue(words, 'd') ?? inFile;
  const folder = given ?? variable('DATA_DIR') ?? usualFolder[program];
  const active = configs.replaceAll(/(^|\s)#.*/gm, '');
  const doubts = {
    [`systemd does not start \`${program} server\` in a unit ${server}`]: !words.includes('server'),
    [`its settings are at ${config}, which drill cannot read`]: !config.startsWith('/'),
    'its settings name two folders': folder !== (variable('DATA_DIR') ?? folder),
    'drill cannot read its data-dir':
      !folder.startsWith('/') || (!given && /data-dir/.test(active)),
    'etcd-arg moves a folder of etcd':
      /wal-dir=|etcd-arg\W+data-dir=/.test(start) || /(data|wal)-dir=/.test(active),
  };
  const doubt = Object.keys(doubts).find((reason) => doubts[reason]);
  const [name, joining] = (
    await run(
      `echo "$(cat ${quoted(folder)}/server/db/etcd/name 2>/dev/null)"; ${joins(program, config)} && echo yes || true`,
    )
  ).split('\n');
  const found = { folder, ...(config !== usualConfig(program) && { config }) };
  return { ...(name && { name }), ...(doubt ? { doubt } : found), joins: joining === 'yes' };
}
