import { joins, printSettings, type Rancher, services } from '../../../cluster/external/rancher.ts';
import { quoted } from '../../../lib/advice.ts';
import {
  asRoot,
  awaitEnd,
  hostEtcd,
  onEach,
  onWorkers,
  refuseMounted,
  requirePgrep,
  type Server,
  type Step,
  usualFolder,
} from './steps.ts';

/** Ends a step on a server that was not asked for its folder, if a setting may move it. */
const checkUsualFolder = (program: Rancher, { isRead }: Server): string[] =>
  isRead
    ? []
    : [
        `! ${printSettings(program)} |`,
        `  tr -d ",\\"'" | sed -E '/^Exec(StartP|Stop)/d; s,(data-dir|DATA_DIR)[=: ]+${usualFolder[program]}/?( |$),,' |`,
        `  grep -qE '(data|wal)-dir|DATA_DIR|CONFIG_FILE|(^|\\s)(-d|-c|--config)([= ]|$)' ||`,
        `  { echo 'This server may keep its data elsewhere: print the steps with --on, or restore as the ${program} manual says' >&2; exit 1; }`,
      ];

/**
 * Runs the command of the unit, with its variables and more flags. With another node address, a reset never ends.
 * The host reads them itself, because they may contain the token. `xargs` splits words as systemd does.
 */
function asItsUnit(program: Rancher, flags: string): string[] {
  const { server } = services[program];
  return [
    String.raw`unit=$({ systemctl cat ${server}; echo; } | grep -v '^ *[#;]' | sed -E ':a; /\\$/ { N; s/\\\n/ /; ba }; s/%N/${server}/')`,
    String.raw`values() { printf '%s\n' "$unit" | sed -n "s/^ *$1=-*//p"; }`,
    String.raw`eval "export PATH=\"\$PATH:/usr/local/bin\" $(values Environment | tr '\n' ' ')"`,
    'set -a; for file in $(values EnvironmentFile); do [ ! -f "$file" ] || . "$file"; done',
    // systemd expands only `${NAME}`, and `$NAME` as a word.
    String.raw`eval "start=\"$(values ExecStart | sed -E '$!d; s/["\\\x60]/\\&/g; s/(\S)[$]([^{])/\1\\$\2/g')\""`,
    String.raw`echo "$start" | grep -qE '^(\S*/)?${program}\s' ||`,
    `  { echo 'The unit does not start ${program} itself: restore as the ${program} manual says, with the usual flags of this server' >&2; exit 1; }`,
    `printf %s "$start" | xargs sh -c ${quoted(`exec "$@" ${flags}`)} sh`,
  ];
}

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
            ? [
                requirePgrep,
                'pkill -x kube-apiserver || true',
                `${hostEtcd} | xargs -r kill || true`,
                awaitEnd,
              ]
            : []),
        ],
      ),
    },
    {
      title: `Restore the backup on ${first.host}:`,
      notes: [
        `If ${program} refuses because this server joins another, comment \`server:\` out in its ${file} for this step.`,
        // A new installation generates another token, which cannot decrypt the backup.
        'If this host was replaced, first write the token of the old cluster (not the path of its file)',
        `into ${file} (\`token: …\`), and into the unit if that has one.`,
      ],
      lines: [
        `ssh ${ssh} sudo install -D -m 600 /dev/stdin ${quoted(quoted(copy))} <${quoted(backup)} &&`,
        ...asRoot(ssh, [
          `export copy=${quoted(copy)}`,
          `trap 'rm "$copy"' EXIT`,
          ...checkUsualFolder(program, first),
          ...asItsUnit(
            program,
            // An empty `--server` overrides that of the unit, with which a reset is refused.
            '--server= --cluster-reset --etcd-s3=false --cluster-reset-restore-path="$copy"',
          ),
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
      lines: onWorkers(agent, ['control-plane', 'etcd']),
    },
  ];
}
