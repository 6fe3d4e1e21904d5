import { machineName } from '../../cluster/external/identify-members.ts';
import { describeExternal } from '../../cluster/external/limits.ts';
import { faultsOnAttached } from '../../cluster/external/list-faults.ts';
import { type RegisteredFault, registeredFaults } from '../../cluster/leases/revert-faults.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import type { FaultKind } from '../../faults/define-fault.ts';
import { faultKinds } from '../../faults/registry.ts';
import { command, json } from '../command.ts';
import { listRuns } from '../../cluster/started/list-runs.ts';
import { findRun, isClusterFile } from '../find-run.ts';
import { directCluster } from '../on/direct-cluster.ts';
import { type ClusterFlags, clusterNote, podFlags } from '../on/flags.ts';
import { readNamed } from '../on/read-named.ts';
import { listing } from '../listing.ts';
import { print, say, warnings } from '../screen.ts';
import { flag } from '../flag.ts';

export default command({
  flags: {
    on: flag.text('RUN|CLUSTER', 'List the active faults of this run or cluster'),
    json,
    context: podFlags.context,
  },
  notes: [clusterNote],
  run: async (given) => {
    const { on, json: asJson } = given;
    if (on === undefined) return void process.stdout.write(kinds(asJson));
    const faults = await activeFaults(on, given);
    if (asJson) print(JSON.stringify(faults, null, 2));
    else if (faults.length === 0) say(`no leased fault is active on ${on}`);
    else say(...faults.map(({ fault, owner, title }) => `${fault}  ${title}  (${by(owner)})`));
  },
});

function kinds(asJson: boolean): string {
  if (!asJson) return faultKinds.map(describe).join('\n');
  const listed = faultKinds.map(({ name, family, summary, undo, needs, external, parameters }) => {
    return { name, family, summary, undo, needs, external, parameters };
  });
  return `${JSON.stringify(listed, null, 2)}\n`;
}

const describe = (kind: FaultKind): string => {
  const { name, family, summary, undo, needs, parameters } = kind;
  const texts = [summary, `Needs ${needs}`, ...describeExternal(kind)];
  return listing(`${name} (${family}, ${undo})`, texts, parameters);
};

async function activeFaults(name: string, given: ClusterFlags): Promise<RegisteredFault[]> {
  const connect = () => connectEngine({ env: process.env });
  if (isClusterFile(name) || directCluster(name)) {
    const { places } = await readNamed(given, process.env);
    for (const { target } of places.filter((place) => !machineName(place)))
      warnings.write(`drill: Not checked: of ${target.address}, only the client port is known.\n`);
    return faultsOnAttached(places, connect);
  }
  const engine = await connect();
  return registeredFaults(engine, findRun(await listRuns(engine), name).run);
}

const by = (owner: string): string => (owner === 'runner' ? 'by the run' : 'by hand');
