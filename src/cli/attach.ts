import { dirname, resolve } from 'node:path';
import { type ClusterFile, parseClusterFile, readTls } from '../cluster/external/cluster-file.ts';
import { findContainers } from '../cluster/external/find-containers.ts';
import {
  chooseEtcd,
  clientFilesOf,
  clientUrlsOf,
  findHostEtcds,
} from '../cluster/external/host-etcd.ts';
import type { Place } from '../cluster/external/identify-members.ts';
import { limitsOf } from '../cluster/external/limits.ts';
import { addressOfHost, hostPattern, openHostShell } from '../cluster/external/ssh.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { whyNotWrite } from '../cluster/external/warnings.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { fromHome } from '../docker/home-folder.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import type { Login } from '../diagnosis/commands.ts';
import { askForAccess } from '../etcd/read-access.ts';
import { firstToAnswer } from '../etcd/find-members.ts';
import { faultKinds } from '../faults/registry.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { readParameters } from '../lib/parameters.ts';
import { amount, visible } from '../lib/format.ts';
import { settled } from '../run/cells.ts';
import { everyBuiltIn, loadScenarios } from '../run/load-scenarios.ts';
import { type AccessFlags, accessFlags, readEndpoints, readTargets } from './access.ts';
import { command } from './command.ts';
import { loginOf } from './diagnose/login.ts';
import { flag } from './flag.ts';
import type { FlagValues } from './flags.ts';
import { saveCluster, withPaths } from './save-cluster.ts';
import { program, say } from './screen.ts';
import { membersIn, surveyPlaces } from './shared-cluster.ts';

const flags = {
  cluster: flag.argument('CLUSTER', 'compose:PROJECT, or a file that `--save` wrote'),
  hosts: flag.text('HOST,...', 'Find the members on these hosts, with `ssh`'),
  label: flag.text('KEY=VALUE', 'Find the containers with this label'),
  endpoints: flag.text('HOST:PORT,...', 'Name the members by client port'),
  save: flag.text('FILE', 'Write the cluster to FILE, for `--on FILE`'),
  ...accessFlags,
} as const;
type Flags = FlagValues<typeof flags>;

export default command({
  flags,
  examples: {
    'attach compose:staging --save staging.yaml': 'Find the etcd containers of a Compose project',
    'attach --hosts etcd-1,etcd-2,etcd-3 --save staging.yaml': 'Find etcd on three hosts',
    'run partition --on staging.yaml': 'Then run a drill on them',
  },
  notes: [
    'It changes nothing. On hosts it finds systemd units, kubeadm, k3s and RKE2, with their certificates. It needs root there, or `sudo -n`.',
    'If a host runs several etcds, choose one by client port or unit: `--hosts etcd-1/2379,etcd-2/etcd-b`.',
    'With endpoints alone, drill can judge a cluster and take backups, but break nothing.',
  ],
  exitCodes: { 0: 'The cluster was found', 3: 'It was not found, or is incomplete' },
  run: async (given) => {
    const { members, tls } = await find(given);
    const drills = await drillsFor(members);
    const obstacle = await whyNotWrite(members, loginFor(given));
    const { lacksRoot } = await askForAccess(members.map(({ target }) => target));
    print([
      ...describe(members),
      ...possible(members, drills),
      ...(lacksRoot ? ['', withoutRoot] : []),
      ...(obstacle === undefined ? [] : ['', `No drill runs at the moment. ${obstacle}`]),
    ]);
    if (given.save === undefined) return;
    await saveCluster(given.save, members, tls);
    print([
      '',
      `Saved to ${given.save}. ${lacksRoot ? 'As a user with the role root,' : 'Now'} take a backup, and run a drill:`,
      `  ${program()} backup --on ${quoted(given.save)} --to backups`,
      `  ${program()} run ${drills.includes('partition') ? 'partition' : 'steady-state'} --on ${quoted(given.save)}`,
    ]);
  },
});

const withoutRoot =
  'drill is not logged in with the role root, so it cannot take backups. Drills need write access to the prefix `drill/`, which was not checked.';

function loginFor(given: Flags): Login {
  const isFile = given.cluster !== undefined && !given.cluster.startsWith('compose:');
  return loginOf({ ...given, ...(isFile && { on: given.cluster }) }, process.env);
}

/** The members, and where their certificates are. */
interface Found {
  readonly members: readonly SurveyedMember[];
  readonly tls?: ClusterFile['tls'];
}

async function find(given: Flags): Promise<Found> {
  const { cluster, label, hosts } = given;
  const isNamed = (cluster ?? label ?? hosts) !== undefined;
  const endpoints =
    given.endpoints ??
    given['discovery-srv'] ??
    (isNamed ? undefined : process.env['ETCDCTL_ENDPOINTS']);
  const [, project] = /^compose:(.+)$/.exec(cluster ?? '') ?? [];
  if ([cluster, label, endpoints, hosts].filter((way) => way !== undefined).length !== 1)
    throw new DrillError(
      'Name one cluster: `compose:PROJECT`, a cluster file, `--hosts HOST,…`, `--label KEY=VALUE` or `--endpoints HOST:PORT,…`.',
    );
  if (cluster !== undefined && project === undefined) return findInFile(cluster);
  const found =
    hosts === undefined
      ? {
          places:
            endpoints === undefined
              ? await findInContainers(given, label ?? `com.docker.compose.project=${project}`)
              : (await readTargets(given, process.env)).map((target) => ({ target })),
        }
      : await findOnHosts(hosts.split(/[\s,]+/).filter(Boolean), given);
  const { places, tls = filesGiven(given) }: Awaited<ReturnType<typeof findOnHosts>> = found;
  const members = await surveyPlaces(places, loginFor(given));
  return { members, ...(tls && { tls }) };
}

async function findInFile(path: string): Promise<Found> {
  const members = await membersIn(path);
  const { tls } = parseClusterFile(path);
  return { members, tls: tls && withPaths(tls, (file) => resolve(dirname(path), fromHome(file))) };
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

/** Uses the certificates of the first host, unless others are given. */
async function findOnHosts(
  hosts: readonly string[],
  given: Flags,
): Promise<{ places: Place[]; tls?: ClusterFile['tls'] }> {
  const found = await Promise.all(
    hosts.map(async (text) => {
      const [host = '', which] = text.replace('ssh://', '').split('/');
      if (!hostPattern.test(host))
        throw new DrillError(
          `\`--hosts ${text}\`: expected names for \`ssh\`, separated by commas.`,
        );
      const name = text.startsWith('ssh://') ? `ssh://${host}` : host;
      await using session = await openHostShell(name);
      const etcd = chooseEtcd(await findHostEtcds(session, name), name, which);
      const urls = clientUrlsOf(etcd, await addressOfHost(name));
      return { host: name, urls, files: clientFilesOf(etcd) };
    }),
  );
  const [first] = found;
  const isSecured = found.some(({ urls }) => urls.some((url) => url.startsWith('https:')));
  const own = filesGiven(given);
  const tls = own ?? (isSecured && first ? { host: first.host, ...first.files } : undefined);
  const access = tls && !own ? await readTls(tls) : undefined;
  const places = await Promise.all(
    found.map(async ({ host, urls }): Promise<Place> => {
      const targets = urls
        .flatMap((url) => readEndpoints(url, given, process.env))
        .map((target) => ({ ...target, ...(access && target.tls && { tls: access }) }));
      return { target: await reach(host, targets), host };
    }),
  );
  return { places, ...(tls && { tls }) };
}

function reach(host: string, targets: readonly EtcdTarget[]): Promise<EtcdTarget> {
  if (targets.length > 0) return firstToAnswer(targets);
  throw new DrillError(
    `The etcd on ${host} listens only on loopback. Forward its client port, for example with \`ssh -N -L 2379:127.0.0.1:2379 ${host}\`, and write a cluster file with \`endpoint: 127.0.0.1:2379\` and \`host: ${host}\` for this member.`,
  );
}

function filesGiven({ cacert: ca, cert, key }: AccessFlags): ClusterFile['tls'] {
  return (ca ?? cert)
    ? { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) }
    : undefined;
}

function describe(members: readonly SurveyedMember[]): string[] {
  const [first] = members;
  const rows = members.map((member) => [
    nameWithRole(member),
    member.target.address,
    `etcd ${member.status.version}`,
    member.runsAs,
  ]);
  const widths = [0, 1, 2].map((column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  return [
    `Cluster ${first?.status.clusterId} with ${amount(members.length, 'member')}`,
    '',
    ...rows.map((row) => `  ${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ')}`),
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
    '        All others need a cluster that drill starts.',
    ...limitsOf(members, external).map((limit) => `        ${limit}.`),
  ];
}

const print = (lines: readonly string[]): void => say(...lines.map(visible));

function nameWithRole({ name, info, status }: SurveyedMember): string {
  if (status.leader === info.id) return `${name} (leader)`;
  return info.isLearner ? `${name} (learner)` : name;
}
