import { timerFaults } from '../alerts/timers.ts';
import { defaultEtcdVersion } from '../docker/images/etcd-versions.ts';
import { type FlagTable, type FlagValues, inGroup } from './flags.ts';
import { flag } from './flag.ts';

/** Of the commands that start one cluster. */
export const clusterFlags = {
  members: flag.integer({ min: 1, max: 9 }, 'Set the number of members, 1 to 9', { default: '3' }),
  etcd: flag.text('VERSION', 'Choose the etcd version, or one per member with commas', {
    otherwise: `etcd ${defaultEtcdVersion}`,
  }),
} as const satisfies FlagTable;

const shared = 'A cluster that others use';

/** What the owner of a running cluster has to agree to before something breaks there. */
export const guestFlags = inGroup(shared, {
  backup: flag.text('DIR', 'Require a backup from the last 24 hours in DIR', {
    otherwise: 'backups',
  }),
  'without-backup': flag.switch('Break the cluster without a backup'),
  'allow-quorum-loss': flag.switch('Allow faults that cost the cluster its quorum'),
  'allow-stop': flag.switch('Allow stopping pods, which stay stopped if drill dies'),
  yes: flag.switch('Do not ask for confirmation', { reproduce: false }),
});

export type GuestFlags = FlagValues<typeof guestFlags>;

/** How `drill run` and `drill alerts` evaluate alert rules. */
export const prometheusFlags = {
  prometheus: flag.text('PATH', 'Use this Prometheus binary', {
    otherwise: 'from the PATH, a container image or a Debian package',
  }),
  'clear-within': {
    kind: 'duration',
    help: 'Wait at most this long until alerts clear',
    otherwise: '2m plus the longest range in the rules, which counts up to 15m',
  },
} as const satisfies FlagTable;

const alertFlags = {
  alerts: flag.text('FILE', 'Evaluate these alert rules, and show when they fired'),
  'only-alert': flag.list('NAME', 'Evaluate only the alert with this name'),
  'backup-timers': {
    kind: 'choice',
    choices: timerFaults,
    help: 'Simulate stopped or missing backup timers',
  },
  ...prometheusFlags,
} as const satisfies FlagTable;

/** The flags of `drill run`; all but those with `reproduce: false` are part of the reproduce line. */
export const runFlags = {
  drills: flag.arguments('DRILL', 'Name of a drill, scenario file, or glob'),
  set: flag.list('KEY=VALUE', 'Set a parameter from `drill list`; each value gets its own run'),
  short: flag.switch('Use the shortest settings that still show the effect'),
  control: flag.switch('Test the checks: apply a setting that must make the drill fail'),
  'power-cuts': flag.integer(
    { min: 1, max: 1000 },
    'Cut the power N times, and start a cluster from each cut',
  ),
  grep: {
    kind: 'text',
    help: 'Run only drills whose name or summary contains TEXT',
    reproduce: false,
  },
  ...inGroup('Cluster', {
    members: { kind: 'integers', min: 1, max: 9, help: clusterFlags.members.help },
    etcd: { ...clusterFlags.etcd, kind: 'list' },
    cluster: flag.list(
      'FIELD=VALUE',
      "Set any field of the drill's `cluster`, for example electionMs=5000",
    ),
    tls: flag.switch('Use TLS with client certificates for clients and peers'),
    auth: flag.switch('Enable authentication; clients may only use their own keys'),
    kubernetes: flag.switch('Connect a Kubernetes API server to each member'),
    publish: flag.text('ADDRESS', 'Publish client ports on this address of a remote Docker host'),
    subnet: flag.text('CIDR', "Choose the cluster's subnet, if Docker's own collides with a VPN"),
    keep: flag.switch('Keep the cluster running after the drill', { reproduce: false }),
    'keep-data': flag.switch('Save the databases and logs of all members if the drill fails'),
  }),
  ...inGroup(shared, {
    on: flag.text('FILE', 'Use the cluster in this file from `drill attach --save`'),
  }),
  ...guestFlags,
  ...inGroup('Your application', {
    app: flag.text('FILE', 'Start and probe the application in this file'),
    probe: flag.list('URL|COMMAND', 'Probe this five times a second, and measure its outages', {
      secret: true,
    }),
    'probe-gap': { kind: 'duration', help: 'Fail if a `--probe` is down for longer than TIME' },
  }),
  ...inGroup('Load', {
    seed: flag.integer({ min: 0, max: 2 ** 31 - 1 }, 'Repeat the random choices of a run'),
    operations: flag.integer(
      { min: 0, max: 9_999_999 },
      'Keep the load running until N operations have been sent',
    ),
    timeout: {
      kind: 'duration',
      help: 'Abort a drill that takes longer than TIME',
      otherwise: '10m',
    },
  }),
  ...inGroup('Alerts', alertFlags),
  ...inGroup('Several runs', {
    matrix: flag.switch('Run on every cluster size that `drill list` shows', { reproduce: false }),
    repeat: flag.integer(
      { min: 1, max: 1000 },
      'Run everything N times, each time with another seed',
      { otherwise: '1', reproduce: false },
    ),
    workers: flag.integer({ min: 1, max: 100 }, 'Run N clusters at a time on each Docker host', {
      otherwise: 'by cores and memory',
      reproduce: false,
    }),
    engine: {
      kind: 'list',
      value: 'URL',
      help: 'Use this Docker host, for example ssh://ci-1',
      reproduce: false,
    },
    shard: flag.text('I/N', 'Run part I of N, split by measured duration', { reproduce: false }),
    'retry-inconclusive': flag.integer(
      { min: 0, max: 10 },
      'Repeat an inconclusive run up to N times',
      { otherwise: '0', reproduce: false },
    ),
    accepted: flag.text('FILE', 'Accept the known etcd bugs in this YAML file', {
      reproduce: false,
    }),
    bail: flag.switch('Start no more runs after one that did not pass', { reproduce: false }),
    resume: flag.text('DIR', 'Continue the results in DIR with the runs that they lack', {
      reproduce: false,
    }),
    list: flag.switch('Print the planned runs and stop', { reproduce: false }),
    json: flag.switch('With `--list`: print the planned runs as JSON', { reproduce: false }),
  }),
  ...inGroup('Output', {
    verbose: flag.switch('Show leader changes, fault details, every check and all figures', {
      reproduce: false,
    }),
    reporter: flag.list('NAME', 'Choose a report: terminal, html, json, junit or github', {
      otherwise: 'all that apply',
      reproduce: false,
    }),
    output: flag.text('DIR', 'Write the results to a new folder in DIR', {
      otherwise: 'reports',
      reproduce: false,
    }),
  }),
} as const satisfies FlagTable;

export type RunFlags = FlagValues<typeof runFlags>;

export const etcdSources =
  'VERSION is a release of etcd (3.5.16) or its source: an image (registry:REF), etcd built from Go modules (go:VERSION), a Debian package (deb:SUITE), or local binaries (dir:PATH).';
