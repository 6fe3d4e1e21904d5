import pTimeout from 'p-timeout';
import { pino } from 'pino';
import type { Member } from '../cluster/member.ts';
import { nameOf } from '../cluster/started/naming.ts';
import { removeRun } from '../cluster/started/remove-run.ts';
import { withNetwork } from '../cluster/started/network.ts';
import { startCluster } from '../cluster/started/start-cluster.ts';
import { type ClusterSpec, parseClusterSpec } from '../cluster/spec.ts';
import { ensureEngine } from '../docker/ensure-engine.ts';
import { ensureToolbox } from '../docker/images/ensure-toolbox.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { exitCode } from '../lib/errors.ts';
import { UndoStack } from '../lib/undo-stack.ts';
import { usageLines } from '../report/formats/terminal/kept-cluster.ts';
import { readClusterFields } from './cluster-fields.ts';
import { command } from './command.ts';
import type { FlagTable, FlagValues } from './flags.ts';
import { imagesFor } from './prepare-engine.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterFlags, etcdSources, runFlags } from './run-flags.ts';
import { runName } from '../run/run-name.ts';
import { etcdPerMember } from './settle-run.ts';
import { unwind } from '../lib/unwind.ts';
import { tellResult } from '../run/run-cell.ts';
import { program } from './screen.ts';
import { flag } from './flag.ts';

export const upFlags = {
  ...clusterFlags,
  tls: runFlags.tls,
  auth: runFlags.auth,
  disks: flag.switch('Give each member its own disk, for disk faults'),
  set: flag.list(
    'FIELD=VALUE',
    "Set any field of a drill's `cluster`, for example electionMs=5000",
  ),
  publish: runFlags.publish,
  subnet: runFlags.subnet,
} as const satisfies FlagTable;

export default command({
  flags: upFlags,
  examples: {
    'up --members 5 --disks --etcd 3.6.16': 'Start five members of etcd 3.6.16 with disks',
    'up --set preVote=false --set \'zones=["a","b","b"]\'':
      'Turn pre-vote off, and put the members into two zones',
  },
  notes: [etcdSources],
  exitCodes: {
    0: 'The cluster is running',
    3: 'The cluster could not start, and was removed',
    4: 'A container could not be removed; the message says what to do',
    130: 'Interrupted; the cluster was removed',
  },
  run: up,
});

const drill = 'up';
const diskBytes = 400 * 1024 * 1024;
/** How long an interrupted start may take to end. */
const endsWithinMs = 5000;

async function up(flags: FlagValues<typeof upFlags>): Promise<number> {
  const spec = specOf(flags);
  const etcd = etcdPerMember(flags.etcd?.split(',') ?? spec.etcd ?? [], spec.members);
  const announce = printSteps(process.stderr);
  const engine = withNetwork(await ensureEngine({ env: process.env, announce }), flags);
  const toolbox = await ensureToolbox({ engine, announce });
  const { images } = await imagesFor({ etcd, later: [] }, engine, announce);

  const run = runName(drill);
  const interrupt = interruptSignal({ doing: 'removing the cluster' });
  const lost = new AbortController();
  const signal = AbortSignal.any([interrupt, lost.signal]);
  const undo = new UndoStack();
  const start = async (): Promise<readonly Member[]> => {
    const identity = { run, drill };
    const place = { engine, identity, spec, images, toolbox };
    const starting = startCluster({
      ...place,
      log: pino({ level: 'silent' }),
      nowMs: () => performance.now(),
      write: () => undefined,
      undo,
      removal: undo,
      signal,
      fail: (error) => lost.abort(error),
    });
    try {
      const { cluster, keep } = await pTimeout(starting, { milliseconds: Infinity, signal });
      await keep();
      return cluster.members;
    } finally {
      // After an interrupt, containers without a run are still to be removed.
      await pTimeout(Promise.allSettled([starting]), {
        milliseconds: endsWithinMs,
        message: false,
      });
    }
  };
  let members: readonly Member[];
  try {
    members = await announce(`start ${run}`, start);
  } finally {
    await unwind(undo);
  }
  if (interrupt.aborted) {
    await removeRun(engine, run);
    return exitCode.interrupted;
  }
  await tellResult({ cluster: run });
  const endpoints = members.map((member) => member.clientAddress);
  const inside = `  or        docker exec ${nameOf({ run, drill }, 'm1')} etcdctl member list`;
  const lines = usageLines(run, endpoints, program(), spec);
  // Without client certificates, etcdctl would need the password there.
  if (spec.tls || !spec.auth) lines.splice(-3, 0, inside);
  process.stdout.write(`${lines.join('\n')}\n`);
  return exitCode.held;
}

/** The cluster that the flags describe; a wrong field or value is a `DrillError`. */
export function specOf({
  members,
  disks,
  set,
  tls,
  auth,
}: FlagValues<typeof upFlags>): ClusterSpec {
  const fields = readClusterFields('set', set);
  return parseClusterSpec({
    members,
    ...(tls && { tls }),
    ...(auth && { auth }),
    ...fields,
    ...(disks && { disks: { data: diskBytes, cloneable: !fields.disks?.mapper, ...fields.disks } }),
  });
}
