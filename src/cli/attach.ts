import { existsSync } from 'node:fs';
import type { Found } from '../cluster/external/find/found.ts';
import { isMisnamed } from '../cluster/external/find/misnamed.ts';
import { machineName, type MemberLocation } from '../cluster/external/identify-members.ts';
import { limitsOf } from '../cluster/external/limits.ts';
import {
  type Attendance,
  readAttendance,
  showsOutage,
  waitsForQuorum,
} from '../cluster/external/read-attendance.ts';
import { saveCluster } from '../cluster/external/save-cluster.ts';
import { votersAmong } from '../cluster/external/spec-of.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { whyNotWrite } from '../cluster/external/warnings.ts';
import type { Login } from '../diagnosis/commands.ts';
import type { RepairFile } from '../diagnosis/down/repair-commands.ts';
import { askForAccess } from '../etcd/read-access.ts';
import { faultKinds } from '../faults/registry.ts';
import { quoted } from '../lib/advice.ts';
import { amount, visible } from '../lib/format.ts';
import { beginRepairChecks, repairsFor } from '../repair/check-repairs.ts';
import { drillsFor } from '../run/external-drills.ts';
import { accessFlags } from './access.ts';
import { findAttached } from './attach/find-attached.ts';
import { outageLines } from './attach/outage-lines.ts';
import { repairLines } from './attach/repair-lines.ts';
import { roleLines } from './attach/role-lines.ts';
import { tableOf } from './attach/table.ts';
import { command } from './command.ts';
import { wordsFor } from './command-line.ts';
import { loginOf } from './diagnose/login.ts';
import { flag } from './flag.ts';
import type { FlagValues } from './flags.ts';
import { areEndpoints, directCluster } from './on/direct-cluster.ts';
import { fileToSave } from './on/file-for-repairs.ts';
import { clusterNote, podFlags } from './on/flags.ts';
import { withContext } from './on/read-named.ts';
import { program, say } from './screen.ts';
import { surveyPlaces } from './shared-cluster.ts';

const flags = {
  cluster: flag.argument('CLUSTER', 'Where the members run, or a cluster file'),
  hosts: flag.text('HOST,...', 'Find the members on these hosts, like ssh:HOST,…'),
  label: flag.text('KEY=VALUE', 'Find the containers, or pods in k8s:NAMESPACE, with this label'),
  endpoints: flag.text('HOST:PORT,...', 'Name the members by client port'),
  save: flag.text('FILE', 'Write a cluster file, which repairs and faults need'),
  ...podFlags,
  ...accessFlags,
} as const;
type Flags = FlagValues<typeof flags>;

export default command({
  flags,
  examples: {
    'attach compose:staging --save staging.yaml': 'Find the etcd containers of a Compose project',
    'attach ssh:etcd-1,etcd-2,etcd-3 --save staging.yaml': 'Find etcd on three hosts',
    'attach k8s:shop/etcd --save staging.yaml': 'Find the pods of a StatefulSet, with `kubectl`',
    'run partition --on staging.yaml': 'Then run a drill on them',
  },
  notes: [
    clusterNote,
    'It changes nothing. On hosts, it finds etcd and its certificates in systemd units, kubeadm, k3s and RKE2. It needs root there, or `sudo -n`.',
    'If a host runs several etcds, choose one by client port or unit: `ssh:etcd-1/2379,etcd-2/etcd-b`.',
    'If members are down, it says why and what to do, and `--save` writes a file for `replace`, `rescue` and `restore`.',
    'With client ports alone, drill can diagnose a cluster and take backups, but cannot inject faults or repair it.',
  ],
  exitCodes: {
    0: 'The cluster was found, even if members are down',
    3: 'The cluster was not found, or some of its members were not named',
  },
  run: async (given) => {
    const found = await findAttached(given, process.env);
    let attendance: Attendance | undefined;
    const examine = async (): Promise<Examined> => {
      attendance = await readAttendance(found.places);
      return showsOutage(attendance) || waitsForQuorum(attendance)
        ? printOutage(given, found, attendance)
        : printRunning(given, found);
    };
    const { places, next } = await examine().catch(async (error: unknown) => {
      const isFound = found.places.some(machineName) && !(attendance && isMisnamed(attendance));
      if (given.save !== undefined && isFound) await saveUnexamined(given.save, found);
      throw error;
    });
    if (given.save === undefined) return;
    await saveCluster(given.save, { ...found, places });
    print(['', ...next(given.save)]);
  },
});

interface Examined {
  readonly places: readonly MemberLocation[];
  /** What to say once they are saved. */
  readonly next: (file: string) => string[];
}

async function printRunning(given: Flags, { places }: Found): Promise<Examined> {
  const repairChecks = places.some(machineName) ? beginRepairChecks(places) : undefined;
  const members = await surveyPlaces(places, loginFor(given));
  const drills = await drillsFor(members);
  const obstacle = await whyNotWrite(members, loginFor(given));
  const { lacksRoot } = await askForAccess(members.map(({ target }) => target));
  const repairs = repairsFor(places).filter((name) => name !== 'replace' || !lacksRoot);
  print([
    ...describe(members),
    ...possible(members, drills),
    ...repairLines(repairs, await repairChecks?.()),
    ...roleLines(members),
    ...(lacksRoot ? ['', withoutRoot] : []),
    ...(obstacle === undefined ? [] : ['', `No drill runs at the moment. ${obstacle}`]),
  ]);
  // `replace` needs the machine of a member that keeps restarting, even if the cluster does not list it.
  const surveyed = new Set(members.map(({ target }) => target.address));
  const others = places.filter(
    (place) => machineName(place) && !surveyed.has(place.target.address),
  );
  return {
    places: [...members, ...others],
    next: (file) => [
      `Saved to ${file}. ${lacksRoot ? 'As a user with the role root,' : 'Now'} take a backup, and run a drill:`,
      `  ${program()} backup --on ${quoted(file)} --to backups`,
      `  ${program()} run ${drills.includes('partition') ? 'partition' : 'steady-state'} --on ${quoted(file)}`,
    ],
  };
}

function printOutage(given: Flags, found: Found, attendance: Attendance): Examined {
  const { places } = found;
  print(outageLines(places, attendance, repairFile(given, found)));
  return { places, next: (saved) => [`Saved to ${saved}.`] };
}

function repairFile(given: Flags, found: Found): RepairFile {
  const { cluster, hosts, label } = given;
  const clusterFile = given.save ?? fileIn(given);
  if (clusterFile !== undefined) return { clusterFile };
  const naming = wordsFor(flags, {
    ...(cluster && { cluster }),
    ...(hosts && { hosts }),
    ...(label && { label }),
  });
  return fileToSave(naming, withContext(cluster, given, found), process.env);
}

/** Repairs need the file even if etcd cannot be asked. The cause may be a missing flag, so no file is replaced. */
async function saveUnexamined(file: string, found: Found): Promise<void> {
  const count = found.places.length;
  const members = `the ${count === 1 ? 'member that was' : `${count} members that were`} found`;
  if (existsSync(file))
    return print([
      `${file} exists, and was left as it is. To save ${members}, choose another name.`,
    ]);
  await saveCluster(file, found);
  print([`Saved ${members} to ${file}.`]);
}

const withoutRoot =
  'drill is not logged in with the role root, so it cannot take backups or replace members. Drills need write access to the prefix `drill/`, which was not checked.';

const fileIn = ({ cluster }: Flags): string | undefined =>
  directCluster(cluster) || areEndpoints(cluster ?? '') ? undefined : cluster;

const loginFor = (given: Flags): Login => loginOf({ ...given, on: fileIn(given) }, process.env);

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

/** Which drills and faults work there, and why others do not. */
function possible(members: readonly SurveyedMember[], drills: readonly string[]): string[] {
  const external = faultKinds.filter((kind) => kind.external !== undefined);
  const faults = external.filter((kind) => limitsOf(members, [kind]).length === 0);
  return [
    '',
    `Drills  ${drills.join(', ')}`,
    ...(votersAmong(members).length >= 3 ? [] : ['        All others need more voting members.']),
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
