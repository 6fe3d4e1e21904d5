import { machineName } from '../cluster/external/identify-members.ts';
import { machinesIn } from '../cluster/external/machines.ts';
import { outageOf, readAttendance, showsOutage } from '../cluster/external/read-attendance.ts';
import { ifBroken } from '../etcd/broken-cluster.ts';
import {
  type Diagnosis,
  diagnose,
  diagnoseBroken,
  diagnoseOutage,
  onlyProblems,
} from '../diagnosis/diagnose.ts';
import { explainOutage } from '../diagnosis/down/explain-down.ts';
import { findExpiredPeers, usualPeerPort } from '../diagnosis/expired-peers.ts';
import { explainStranded } from '../diagnosis/explain-unserved.ts';
import { silent, unreadMachines } from '../diagnosis/members.ts';
import { readCluster } from '../diagnosis/read-cluster.ts';
import { readPrefixes } from '../diagnosis/read-prefixes.ts';
import type { ClusterState } from '../diagnosis/state.ts';
import { readDowngrade } from '../diagnosis/upgrade/read-downgrade.ts';
import { readV2Keys } from '../diagnosis/upgrade/read-v2-keys.ts';
import { DrillError, type ExitCode, exitCode, ifForUser } from '../lib/errors.ts';
import { nameList } from '../lib/listed.ts';
import { visible } from '../lib/format.ts';
import { beginRepairChecks } from '../repair/check-repairs.ts';
import { accessFlags } from './access.ts';
import { command, json } from './command.ts';
import { checkNames } from './diagnose/check-names.ts';
import { brokenText, diagnosisText } from './diagnose/diagnosis-text.ts';
import { loginOf } from './diagnose/login.ts';
import { lookAtDisks } from './diagnose/look-at-disks.ts';
import { peerPortsOf } from './diagnose/peer-ports.ts';
import { readBackups } from './diagnose/read-backups.ts';
import { readSavedState, saveState } from './diagnose/saved-state.ts';
import type { FlagTable, FlagValues } from './flags.ts';
import { directCluster } from './on/direct-cluster.ts';
import { fileForRepairs } from './on/file-for-repairs.ts';
import { clusterNote, on, podFlags } from './on/flags.ts';
import { type NamedCluster, readNamed } from './on/read-named.ts';
import { screen, warnings } from './screen.ts';

/** etcd measures the round trips between members every 30 s. */
const watchMs = 40_000;

const flags = {
  endpoints: {
    kind: 'text',
    value: 'HOST:PORT,...',
    help: 'Name one member; the cluster lists the others',
  },
  on,
  quick: { kind: 'switch', help: 'Skip the 40 s in which drill measures speed and growth' },
  backup: {
    kind: 'text',
    value: 'DIR',
    otherwise: 'backups',
    help: 'Look for backups of the cluster in DIR',
  },
  verbose: { kind: 'switch', help: 'Also print the checks that passed' },
  json,
  save: { kind: 'text', value: 'FILE', help: 'Write what was read to FILE, for `--from`' },
  from: {
    kind: 'text',
    value: 'FILE',
    help: 'Diagnose a file from `--save` instead of a live cluster',
  },
  ...podFlags,
  ...accessFlags,
} as const satisfies FlagTable;
type Flags = FlagValues<typeof flags>;

export default command({
  flags,
  examples: {
    'diagnose --on ssh:etcd-1,etcd-2,etcd-3':
      'Find out what is wrong, even if all members are down',
    'diagnose --endpoints 10.0.0.1:2379':
      'Check what the client ports show, without access to the hosts',
    'diagnose --endpoints 10.0.0.1:2379 --save state.json':
      'Save the state of the cluster for a second opinion',
  },
  notes: [
    clusterNote,
    'It only reads: status, members, alarms, metrics, certificates, a few keys of each prefix, and hashes of up to 256 MiB of data. A saved file has addresses and prefixes of keys, but no keys, values or passwords.',
  ],
  exitCodes: {
    0: 'No failure was found; there may be warnings and incomplete checks',
    1: 'Something is broken, or will be within a day',
    2: 'No failure was found, but a member or its machine could not be read',
    3: 'The cluster could not be read',
  },
  run: async (given) => {
    const state = given.from === undefined ? await examine(given) : readSavedState(given.from);
    if ('findings' in state) {
      if (given.save !== undefined)
        warnings.write(
          `drill: Warning: ${given.save} was not written: too little could be read.\n`,
        );
      return report(state, brokenText(state), given);
    }
    if (given.save !== undefined) saveState(given.save, state);
    const diagnosis = diagnose(state);
    const code = report(diagnosis, diagnosisText(state, diagnosis, given), given);
    const unread = [...silent(state), ...unreadMachines(state)];
    if (code !== exitCode.held || unread.length === 0) return code;
    warnings.write(`drill: Inconclusive: could not read all of ${visible(nameList(unread))}.\n`);
    return exitCode.inconclusive;
  },
});

function report(diagnosis: Diagnosis, lines: readonly string[], given: Flags): ExitCode {
  if (given.json) process.stdout.write(`${JSON.stringify(diagnosis, null, 2)}\n`);
  else screen.write(`${lines.map(visible).join('\n')}\n`);
  const isBroken = diagnosis.findings.some(({ severity }) => severity === 'failure');
  return isBroken ? exitCode.violated : exitCode.held;
}

/** The state of the cluster, or a diagnosis if it is too broken to be read. */
async function examine(given: Flags): Promise<ClusterState | Diagnosis> {
  const named = await readNamed(given, process.env);
  if (given.on !== undefined) return examineMachines(given.on, named, given);
  const state = await read(named, given).catch(ifForUser);
  if (!(state instanceof DrillError)) return state;
  const expired = await findExpiredPeers(named.targets.flatMap(usualPeerPort));
  return expired.length > 0 ? onlyProblems(expired) : diagnoseBroken(ifBroken(state));
}

/** The same with what hosts, containers or pods show. */
async function examineMachines(
  cluster: string,
  named: NamedCluster,
  given: Flags,
): Promise<ClusterState | Diagnosis> {
  const { places } = named;
  const file = fileForRepairs(cluster, named.flags, process.env);
  const repairChecks = places.some(machineName) ? beginRepairChecks(places) : undefined;
  const [state, attendance, disks] = await Promise.all([
    read(named, given).catch(ifForUser),
    readAttendance(places),
    lookAtDisks(places),
  ]);
  const warning = directCluster(cluster) && checkNames(attendance, places.length);
  if (warning) warnings.write(`drill: Warning: ${warning}\n`);
  // Every rule would take the empty cluster for the right one.
  const stranded = explainStranded(disks, file);
  if (stranded.length > 0) return onlyProblems(stranded);
  const outage = outageOf(attendance, file, places.length);
  if (state instanceof DrillError) {
    const expired = outage.hasQuorum ? [] : await findExpiredPeers(await peerPortsOf(places));
    const down = showsOutage(attendance) ? explainOutage(outage) : [];
    if (expired.length > 0) return onlyProblems([...expired, ...down]);
    if (down.length === 0) return diagnoseBroken(ifBroken(state), outage.silent);
    if (outage.hasQuorum) warnings.write(`drill: Warning: ${state.message}\n`);
    return diagnoseOutage(outage);
  }
  // Then that is the state of the member that runs alone.
  if (outage.alone.length > 0 && !outage.hasQuorum) return diagnoseOutage(outage);
  return {
    ...state,
    ...(repairChecks && { repairs: { value: await repairChecks() } }),
    ...(disks.length > 0 && { disks }),
    ...(outage.silent.length > 0 && { silentMembers: outage.silent }),
  };
}

async function read(named: NamedCluster, given: Flags): Promise<ClusterState> {
  const beganMs = Date.now();
  if (!given.quick && process.stderr.isTTY)
    warnings.write(`Watching the cluster for ${watchMs / 1000} s …\n`);
  const cluster = await readCluster(named.targets, {
    watchMs: given.quick ? 0 : watchMs,
    comparesValues: true,
    machineOf: machinesIn(named.places),
  });
  const { state, voter, answering } = cluster;
  const backups = await readBackups(cluster, given.backup, beganMs);
  // A sample may include a lost key, which ends the member that reads it.
  const maySample = voter && !backups.finds?.lostKeys;
  return {
    ...state,
    ...loginOf(named.flags, process.env, named.tls),
    ...(await readDowngrade(state, voter)),
    ...(maySample && { prefixes: await readPrefixes(voter) }),
    ...((await readV2Keys(answering)) === 'some' && { v2Keys: 'some' as const }),
    backups: { value: backups },
  };
}
