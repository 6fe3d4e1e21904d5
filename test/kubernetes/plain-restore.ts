import { join } from 'node:path';
import { peekSnapshot } from '../../src/backup/snapshot/open-snapshot.ts';
import { backUpThenWrite, choice, scenario, sound } from '../../src/index.ts';
import { restoreMembers } from '../../src/repair/restore/restore-started.ts';
import { drill } from '../fixtures/drill.ts';

export default scenario(
  {
    summary: 'Restore as k3s, Talos and k0s do: without a flag that raises the revision.',
    parameters: { file: choice(['prepared', 'backup'], 'prepared', 'what the restore gets') },
    assertions: sound({ allowedLoss: { within: '5m' } }),
  },
  async (stage) => {
    const { cluster, load, folder, parameters, recovery, beginEpoch, nowMs } = stage;
    const { path, manifest } = await backUpThenWrite(stage, '5s');
    const prepared = join(folder, 'prepared.db');
    const { exitCode, stderr } = await drill(['restore', path, '--prepare', prepared]);
    if (exitCode !== 0) throw new Error(stderr);
    const snapshot = parameters.file === 'prepared' ? prepared : path;
    const { revision: restoredRevision, takenAt } = manifest;
    const bumpedTo = peekSnapshot({ path: snapshot })?.revision ?? 0;
    const bumped = bumpedTo > restoredRevision && { bumpedTo };
    await recovery('Restore every member', nowMs(), (phase) =>
      beginEpoch({ kind: 'restore', restoredRevision, takenAt, ...bumped }, () =>
        restoreMembers(cluster, { snapshot }, phase),
      ),
    );
    await load.run('2s');
  },
);
