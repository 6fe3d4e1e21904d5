import { quoted } from '../../../lib/advice.ts';
import {
  asRoot,
  awaitEnd,
  onEach,
  onWorkers,
  refuseMounted,
  requirePgrep,
  type Server,
  type Step,
  usualFolder,
} from './steps.ts';

export type Rancher = 'k3s' | 'rke2';

export const services = {
  k3s: { server: 'k3s', agent: 'k3s-agent' },
  rke2: { server: 'rke2-server', agent: 'rke2-agent' },
};

export const usualConfig = (program: Rancher): string => `/etc/rancher/${program}/config.yaml`;

/** Prints everything that configures a server, without comments. */
const settings = (program: Rancher, file = usualConfig(program)): string => {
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
    `${settings(program, config)} |`,
    String.raw`  sed -E ':a; /\\$/ { N; s/\\\n//; ba }; s/\s#.*//; s/(^|[{,]) *"?server"?:/ in-file /' |`,
    `  awk '/^ExecStart=/ { last = $0 } !/^Exec/; END { print last }' |`,
    String.raw`  tr -d '\042\047\r{}' | tr -s ' \t=' '\n' | grep -v '^[>|&!]' |`,
    `  awk '{ of[word == "-s" && /^http/ ? "--server" : word] = $0; word = $0 } END { of[word] = ""`,
    `    url = of["--server" in of ? "--server" : "in-file" in of ? "in-file" : "${program.toUpperCase()}_URL"]`,
    `    exit (url ~ /^[$]/ ? of[substr(url, 2)] : url) !~ /^https?:/ }'`,
  ].join('\n');

/** Ends a step on a server that was not asked for its folder, if a setting may move it. */
const checkUsualFolder = (program: Rancher, { isRead }: Server): string[] =>
  isRead
    ? []
    : [
        `! ${settings(program)} |`,
        `  tr -d ",\\"'" | sed -E '/^Exec(StartP|Stop)/d; s,(data-dir|DATA_DIR)[=: ]+${usualFolder[program]}/?( |$),,' |`,
        `  grep -qE '(data|wal)-dir|DATA_DIR|CONFIG_FILE|(^|\\s)(-d|-c|--config)([= ]|$)' ||`,
        `  { echo 'This server may keep its data elsewhere: print the steps with --on, or restore as the ${program} manual says' >&2; exit 1; }`,
      ];

/**
 * How to restore a cluster of k3s or RKE2, which do it themselves: one server restores the backup and forgets the
 * others, and these join it again.
 */
export function rancherSteps(
  program: Rancher,
  [first, ...others]: readonly Server[],
  { id, backup }: { readonly id: string; readonly backup: string },
): Step[] {
  if (first === undefined) return [];
  const { server, agent } = services[program];
  const ssh = quoted(first.host);
  const copy = `${first.folder}/drill-${id}.db`;
  const config = first.config === undefined ? '' : ` --config=${quoted(first.config)}`;
  const file = first.config ?? 'config.yaml';
  return [
    {
      title: 'Stop all servers. Pods keep running, but the API is down until they start again:',
      lines: onEach(
        [first, ...others],
        [
          `systemctl stop ${server}`,
          // The service leaves its static pods running, without a kubelet that would start them again.
          ...(program === 'rke2'
            ? [requirePgrep, 'pkill -x kube-apiserver || true', 'pkill -x etcd || true', awaitEnd]
            : []),
        ],
      ),
    },
    {
      title: `Restore the backup on ${first.host}:`,
      notes: [
        `${program} refuses this on a server that joins another one (\`server:\` in its ${file}).`,
        'If all servers do, comment that line out here until the restore is done.',
        // A new installation generates another token, which cannot decrypt the backup.
        'If this host was replaced, first write the token of the old cluster (not the path of its file)',
        `into ${file}: \`token: …\`.`,
      ],
      lines: [
        `ssh ${ssh} sudo install -m 600 /dev/stdin ${quoted(quoted(copy))} <${quoted(backup)} &&`,
        ...asRoot(ssh, [
          'PATH=$PATH:/usr/local/bin',
          `copy=${quoted(copy)}`,
          `trap 'rm "$copy"' EXIT`,
          ...checkUsualFolder(program, first),
          `${program} server --cluster-reset --etcd-s3=false --cluster-reset-restore-path="$copy" --data-dir=${quoted(first.folder)}${config} </dev/null`,
          `systemctl start ${server}`,
        ]),
      ],
    },
    ...others.map((other) => ({
      title: `Let ${other.host} join again:`,
      lines: asRoot(quoted(other.host), [
        ...checkUsualFolder(program, other),
        ...`${joins(program, other.config)} ||`.split('\n'),
        `  { echo 'This server joins no other: restore the backup here instead' >&2; exit 1; }`,
        `db=${quoted(`${other.folder}/server/db`)}`,
        ...refuseMounted(
          '{ readlink -f "$db" || echo "$db"; }',
          `A disk is mounted at or in server/db: move the files away by hand, then start ${server}`,
        ),
        // A replaced host has no data.
        `[ ! -e "$db" ] || mv "$db" "$db.before-${id}"`,
        `systemctl start ${server}`,
      ]),
    })),
    {
      title: 'When kubectl answers, restart the agents:',
      notes: [
        `${program} does not raise the revision. Also restart your operators and other pods that watch`,
        'Kubernetes: they remember later revisions, and miss changes without an error.',
      ],
      lines: onWorkers(agent),
    },
  ];
}
