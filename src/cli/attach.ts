import { dirname, resolve } from 'node:path';
import { parseClusterFile, readClusterFile } from '../cluster/external/cluster-file.ts';
import { findContainers } from '../cluster/external/find-containers.ts';
import type { Place } from '../cluster/external/identify-members.ts';
import { limitsOf } from '../cluster/external/limits.ts';
import {
  type Attendance,
  readAttendance,
  showsOutage,
} from '../cluster/external/read-attendance.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { whyNotWrite } from '../cluster/external/warnings.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { fromHome } from '../docker/home-folder.ts';
import type { Login } from '../diagnosis/commands.ts';
import { askForAccess } from '../etcd/read-access.ts';
import { faultKinds } from '../faults/registry.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { readParameters } from '../lib/parameters.ts';
import { amount, visible } from '../lib/format.ts';
import { settled } from '../run/cells.ts';
import { everyBuiltIn, loadScenarios } from '../run/load-scenarios.ts';
import { accessFlags, readEndpoints, readTargets } from './access.ts';
import { findInPods, podLines } from './attach/find-in-pods.ts';
import { filesGiven, findOnHosts, type Found } from './attach/find-on-hosts.ts';
import { outageLines } from './attach/outage-lines.ts';
import { tableOf } from './attach/table.ts';
import { command } from './command.ts';
import { loginOf } from './diagnose/login.ts';
import { flag } from './flag.ts';
import { type FlagValues, inGroup } from './flags.ts';
import { saveCluster, withPaths } from './save-cluster.ts';
import { program, say } from './screen.ts';
import { surveyPlaces } from './shared-cluster.ts';

const flags = {
  cluster: flag.argument(
    'CLUSTER',
    'compose:PROJECT, k8s:NAMESPACE/STATEFULSET, or a file of `--save`',
  ),
  hosts: flag.text('HOST,...', 'Find the members on these hosts, with `ssh`'),
  label: flag.text('KEY=VALUE', 'Find the containers, or pods in k8s:NAMESPACE, with this label'),
  endpoints: flag.text('HOST:PORT,...', 'Name the members by client port'),
  save: flag.text('FILE', 'Write the cluster to FILE, for `--on FILE`'),
  ...inGroup('Pods', {
    context: flag.text('NAME', 'Use this context of the kubeconfig', {
      otherwise: 'the current one',
    }),
    toolbox: flag.text(
      'IMAGE',
      'Use this image of `drill setup --toolbox` for ephemeral containers',
    ),
    secret: flag.text('NAME', 'Take the client certificate or the password from this Secret'),
  }),
  ...accessFlags,
} as const;
type Flags = FlagValues<typeof flags>;

export default command({
  flags,
  examples: {
    'attach compose:staging --save staging.yaml': 'Find the etcd containers of a Compose project',
    'attach --hosts etcd-1,etcd-2,etcd-3 --save staging.yaml': 'Find etcd on three hosts',
    'attach k8s:shop/etcd --save staging.yaml': 'Find the pods of a StatefulSet, with `kubectl`',
    'run partition --on staging.yaml': 'Then run a drill on them',
  },
  notes: [
    'It changes nothing. On hosts it finds systemd units, kubeadm, k3s and RKE2, with their certificates. It needs root there, or `sudo -n`.',
    'If a host runs several etcds, choose one by client port or unit: `--hosts etcd-1/2379,etcd-2/etcd-b`.',
    'If members are down, it says why and what to do, and `--save` writes a file for `replace`, `rescue` and `restore`.',
    'With endpoints alone, drill can judge a cluster and take backups, but break nothing.',
  ],
  exitCodes: {
    0: 'The cluster was found, even if members are down',
    3: 'It was not found, or is incomplete',
  },
  run: async (given) => {
    const found = await find(given);
    const { places } = found;
    const attendance = await readAttendance(places);
    if (showsOutage(attendance)) return attachBroken(given, found, attendance);
    const members = await surveyPlaces(places, loginFor(given));
    const drills = await drillsFor(members);
    const obstacle = await whyNotWrite(members, loginFor(given));
    const { lacksRoot } = await askForAccess(members.map(({ target }) => target));
    print([
      ...describe(members),
      ...possible(members, drills),
      ...podLines(members),
      ...(lacksRoot ? ['', withoutRoot] : []),
      ...(obstacle === undefined ? [] : ['', `No drill runs at the moment. ${obstacle}`]),
    ]);
    if (given.save === undefined) return;
    await saveCluster(given.save, { ...found, places: members });
    print([
      '',
      `Saved to ${given.save}. ${lacksRoot ? 'As a user with the role root,' : 'Now'} take a backup, and run a drill:`,
      `  ${program()} backup --on ${quoted(given.save)} --to backups`,
      `  ${program()} run ${drills.includes('partition') ? 'partition' : 'steady-state'} --on ${quoted(given.save)}`,
    ]);
  },
});

async function attachBroken(given: Flags, found: Found, attendance: Attendance): Promise<void> {
  const { places } = found;
  const file = given.save ?? fileIn(given);
  print(outageLines(places, attendance, file ?? 'cluster.yaml'));
  if (file === undefined)
    print(['', 'For `--on`, first run this again with `--save cluster.yaml`.']);
  if (given.save === undefined) return;
  await saveCluster(given.save, found);
  print(['', `Saved to ${given.save}.`]);
}

const withoutRoot =
  'drill is not logged in with the role root, so it cannot take backups. Drills need write access to the prefix `drill/`, which was not checked.';

const fileIn = ({ cluster }: Flags): string | undefined =>
  /^(?:compose|k8s):/.test(cluster ?? '') ? undefined : cluster;

const loginFor = (given: Flags): Login => loginOf({ ...given, on: fileIn(given) }, process.env);

async function find(given: Flags): Promise<Found> {
  const { cluster, hosts, context, toolbox, secret } = given;
  if (cluster?.startsWith('k8s:') && (hosts ?? given.endpoints) === undefined)
    return findInPods(cluster, given);
  if ((context ?? toolbox ?? secret) !== undefined)
    throw new DrillError(
      '`--context`, `--toolbox` and `--secret` need `k8s:NAMESPACE/STATEFULSET`.',
    );
  return findElsewhere(given);
}

async function findElsewhere(given: Flags): Promise<Found> {
  const { cluster, label, hosts } = given;
  const isNamed = (cluster ?? label ?? hosts) !== undefined;
  const endpoints =
    given.endpoints ??
    given['discovery-srv'] ??
    (isNamed ? undefined : process.env['ETCDCTL_ENDPOINTS']);
  const [, project] = /^compose:(.+)$/.exec(cluster ?? '') ?? [];
  if ([cluster, label, endpoints, hosts].filter((way) => way !== undefined).length !== 1)
    throw new DrillError(
      'Name one cluster: `compose:PROJECT`, `k8s:NAMESPACE/STATEFULSET`, a cluster file, `--hosts HOST,…`, `--label KEY=VALUE` or `--endpoints HOST:PORT,…`.',
    );
  if (cluster !== undefined && project === undefined) return findInFile(cluster);
  if (hosts !== undefined) return findOnHosts(hosts.split(/[\s,]+/).filter(Boolean), given);
  const places =
    endpoints === undefined
      ? await findInContainers(given, label ?? `com.docker.compose.project=${project}`)
      : (await readTargets(given, process.env)).map((target) => ({ target }));
  return { places, tls: filesGiven(given) };
}

async function findInFile(path: string): Promise<Found> {
  const places = await readClusterFile(path, process.env);
  const { tls, user } = parseClusterFile(path);
  return {
    places,
    user,
    tls: tls && withPaths(tls, (file) => resolve(dirname(path), fromHome(file))),
  };
}

async function findInContainers(given: Flags, label: string): Promise<Place[]> {
  const engine = await connectEngine({ env: process.env });
  const found = await findContainers(engine, label);
  return found.flatMap(({ name, address, scheme, isLasting }) =>
    readEndpoints(`${scheme}://${address}`, given, process.env).map((target): Place => ({
      target,
      container: name,
      isMoving: !isLasting,
    })),
  );
}

function describe(members: readonly SurveyedMember[]): string[] {
  const [first] = members;
  const rows = members.map((member) => [
    nameWithRole(member),
    member.target.address,
    `etcd ${member.status.version}`,
    member.runsAs,
  ]);
  return [
    `Cluster ${first?.status.clusterId} with ${amount(members.length, 'member')}`,
    '',
    ...tableOf(rows),
    ...members.flatMap(({ notice }) => (notice === undefined ? [] : ['', notice])),
  ];
}

const countVoters = (members: readonly SurveyedMember[]): number =>
  members.filter(({ info }) => !info.isLearner).length;

/** The drills that work there. */
export const drillsFor = async (members: readonly SurveyedMember[]): Promise<string[]> =>
  (await loadScenarios([everyBuiltIn])).flatMap(({ name, scenario }) => {
    const { external, harmless = false, parameters: table = {} } = scenario.definition;
    const parameters = readParameters(name, table, []);
    const faults = external && settled(external, { parameters }).map(({ kind }) => kind);
    // Drills with faults expect that the cluster can spare a member.
    const isFit = harmless || countVoters(members) >= (faults?.length === 0 ? 2 : 3);
    return faults && isFit && limitsOf(members, faults).length === 0 ? [name] : [];
  });

/** Which drills and faults work there, and why others do not. */
function possible(members: readonly SurveyedMember[], drills: readonly string[]): string[] {
  const external = faultKinds.filter((kind) => kind.external !== undefined);
  const faults = external.filter((kind) => limitsOf(members, [kind]).length === 0);
  return [
    '',
    `Drills  ${drills.join(', ')}`,
    ...(countVoters(members) >= 3 ? [] : ['        All others need more voting members.']),
    `Faults  ${faults.map(({ name }) => name).join(', ') || 'none'}`,
    ...limitsOf(members, external).map((limit) => `        ${limit}.`),
    '        All others need a cluster that drill starts.',
  ];
}

const print = (lines: readonly string[]): void => say(...lines.map(visible));

function nameWithRole({ name, info, status }: SurveyedMember): string {
  if (status.leader === info.id) return `${name} (leader)`;
  return info.isLearner ? `${name} (learner)` : name;
}
