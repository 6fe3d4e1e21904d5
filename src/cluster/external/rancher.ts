import { flagValue } from '../../etcd/flags.ts';
import { quoted } from '../../lib/advice.ts';
import { readUnit, type Run } from './systemd-unit.ts';

export type Rancher = 'k3s' | 'rke2';

export const services = {
  k3s: { server: 'k3s', agent: 'k3s-agent' },
  rke2: { server: 'rke2-server', agent: 'rke2-agent' },
};

export const rancherFolder = (program: Rancher): string => `/var/lib/rancher/${program}`;

const usualConfig = (program: Rancher): string => `/etc/rancher/${program}/config.yaml`;

/** Prints everything that configures a server, without comments. */
export const printSettings = (program: Rancher, file = usualConfig(program)): string => {
  const { server } = services[program];
  const config = quoted(file);
  return `systemctl cat ${server} | grep -hsv '^ *#' - ${config} ${config}.d/*.y*ml $(systemctl cat ${server} | sed -n 's/%N/${server}/; s/^EnvironmentFile=-*//p')`;
};

/**
 * Succeeds on a server that joins another one when it starts without data. A template may leave the setting empty. The
 * flag counts before the last configuration file, and that before the variable.
 */
export const joins = (program: Rancher, config?: string): string =>
  [
    `${printSettings(program, config)} |`,
    String.raw`  sed -E ':a; /\\$/ { N; s/\\\n//; ba }; s/\s#.*//; s/(^|[{,]) *"?server"?:/ in-file /' |`,
    `  awk '/^ExecStart=/ { last = $0 } !/^Exec/; END { print last }' |`,
    String.raw`  tr -d '\042\047\r{}' | tr -s ' \t=' '\n' | grep -v '^[>|&!]' |`,
    `  awk '{ of[word == "-s" && /^http/ ? "--server" : word] = $0; word = $0 } END { of[word] = ""`,
    `    url = of["--server" in of ? "--server" : "in-file" in of ? "in-file" : "${program.toUpperCase()}_URL"]`,
    `    exit (url ~ /^[$]/ ? of[substr(url, 2)] : url) !~ /^https?:/ }'`,
  ].join('\n');

/** What a host says about its server of k3s or RKE2. */
interface RancherServer {
  /** Of its member. */
  readonly name?: string;
  readonly folder?: string;
  /** Its configuration file, if it is not the usual one. */
  readonly config?: string;
  /** Why there is no folder. */
  readonly doubt?: string;
  /** It joins another server if it has no data. */
  readonly joins: boolean;
}

/** Reads the unit, its variables and the configuration files. Flags override files, and the last file wins. */
export async function readRancher(program: Rancher, run: Run): Promise<RancherServer> {
  const { server } = services[program];
  const each = (files: string): Promise<string> =>
    run(`for file in ${files}; do [ ! -f "$file" ] || { cat "$file"; printf '\\n---\\n'; }; done`);
  const { command: words, variables } = await readUnit(server, run);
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
  const folder = given ?? variable('DATA_DIR') ?? rancherFolder(program);
  const active = configs.replaceAll(/(^|\s)#.*/gm, '');
  const doubts = {
    [`systemd does not start \`${program} server\` in a unit ${server}`]: !words.includes('server'),
    [`its settings are at ${config}, which drill cannot read`]: !config.startsWith('/'),
    'its settings name two folders': folder !== (variable('DATA_DIR') ?? folder),
    'drill cannot read its data-dir':
      !folder.startsWith('/') || (!given && /data-dir/.test(active)),
    'etcd-arg moves a folder of etcd':
      /wal-dir=|etcd-arg\W+data-dir=/.test(words.join(' ')) || /(data|wal)-dir=/.test(active),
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
