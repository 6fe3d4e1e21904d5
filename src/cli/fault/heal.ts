import { readClusterFile } from '../../cluster/external/cluster-file.ts';
import { healAttached } from '../../cluster/external/heal-attached.ts';
import { revertRun } from '../../cluster/started/revert-run.ts';
import { registeredFaults } from '../../cluster/leases/revert-faults.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import type { Engine } from '../../docker/engine.ts';
import { DrillError } from '../../lib/errors.ts';
import { command } from '../command.ts';
import { refuseDirectCluster } from '../on/file-for-repairs.ts';
import { listRuns } from '../../cluster/started/list-runs.ts';
import { findRun, isClusterFile } from '../find-run.ts';
import { say, warnings } from '../screen.ts';
import { flag } from '../flag.ts';

const byHand =
  'faults that drill did not inject, such as pasted commands of `--dry-run`. Revert those with the commands that it printed for that';

export default command({
  flags: {
    fault: flag.argument('ID', 'Id of a fault; see `drill fault list --on RUN`'),
    on: flag.text('RUN', 'Choose a live run, or a file from `drill attach --save`', {
      required: true,
    }),
    all: flag.switch('Revert all faults, and start the members that drill stopped'),
  },
  checkWords: refuseDirectCluster,
  run: async ({ fault, on, all }) => {
    if ((fault === undefined) !== all)
      throw new DrillError(
        'Name one fault or `--all`. To list the faults: `drill fault list --on RUN`.',
      );
    if (isClusterFile(on)) {
      if (!all)
        throw new DrillError('On an external cluster, faults are reverted together: add `--all`.');
      const connect = () => connectEngine({ env: process.env });
      for (const line of await healAttached(await readClusterFile(on, process.env), connect))
        say(line);
      return;
    }
    const engine = await connectEngine({ env: process.env });
    const { run } = findRun(await listRuns(engine), on);
    if (fault !== undefined) await refuseUnknown(engine, run, fault);
    const { faults, members } = await revertRun(engine, run, fault);
    for (const each of faults) say(`reverted ${each.fault}: ${each.title}`);
    for (const { member, done } of members) say(`${member}: ${done}`);
    if (faults.length + members.length > 0) return;
    say(`nothing to revert on ${run}`);
    warnings.write(`Not checked: ${byHand}.\n`);
  },
});

async function refuseUnknown(engine: Engine, run: string, fault: string): Promise<void> {
  const ids = (await registeredFaults(engine, run)).map((each) => each.fault);
  if (ids.includes(fault)) return;
  const others = ids.length > 0 ? `only ${ids.join(', ')}` : 'and no other fault';
  throw new DrillError(
    `There is no fault \`${fault}\` on ${run}, ${others}. To start stopped members, use \`--all\`.`,
  );
}
