import { join, resolve } from 'node:path';
import { chooseImage } from '../rehearse/choose-image.ts';
import { findNextMinor } from '../rehearse/next-minor.ts';
import { hasOnlyOwnKeys, onlyOwnKeys } from '../rehearse/only-own-keys.ts';
import { rehearsalDrill, rehearsalSpec } from '../rehearse/rehearsal-drill.ts';
import { proveChanges } from '../backup/continuous/moment/prove-changes.ts';
import { backupPath } from '../backup/packed/snapshot-source.ts';
import { openWorkFolder, removeAbandoned } from '../backup/rescue/work-folder.ts';
import { releaseOf } from '../backup/restore/release-of.ts';
import { openSnapshot } from '../backup/snapshot/open-snapshot.ts';
import { refuseNewer } from '../backup/snapshot/refuse-newer.ts';
import { openBackup } from '../backup/take/open-backup.ts';
import { withNetwork } from '../cluster/started/network.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import type { Announce } from '../docker/engine.ts';
import { ensureEngine } from '../docker/ensure-engine.ts';
import { ensureToolbox } from '../docker/images/ensure-toolbox.ts';
import type { ImageContext } from '../docker/images/etcd-image.ts';
import { resolveEtcdImage } from '../docker/images/resolve-etcd-image.ts';
import { machineOf } from '../docker/machine.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { privateFolder } from '../lib/private-folder.ts';
import { drillVersion } from '../lib/version.ts';
import { createReporters, defaultReporters } from '../report/formats/create.ts';
import { readResult } from '../report/matrix/results.ts';
import { runDrill } from '../run/run-drill.ts';
import { kubernetesLines } from './backup/kubernetes-lines.ts';
import { ageCheck, manifestAt } from './backup/name-backup.ts';
import { type NamedMoment, namedMoment } from './backup/name-moment.ts';
import { surroundingsOf, takeMoment } from './backup/take-moment.ts';
import { type JobResult, reportBadFlags, unattended } from './backup/unattended.ts';
import { command } from './command.ts';
import { clusterNote } from './on/flags.ts';
import { commandLine } from './command-line.ts';
import { interruptSignal, interruptWhile } from './interrupt.ts';
import { etcdSources } from './run-flags.ts';
import { runName } from '../run/run-name.ts';
import {
  commandOf,
  type RehearseFlags,
  rehearseFlags,
  settleRehearsal,
} from './settle-rehearsal.ts';
import { screen } from './screen.ts';
import { writableFolder } from './writable-folder.ts';

export default command({
  flags: rehearseFlags,
  examples: {
    'rehearse backup.db --etcd 3.5.35': 'Restore on three members of etcd 3.5.35',
    'rehearse /backups --max-age 26h':
      'Restore the newest backup, and fail if it is older than 26 hours',
  },
  notes: [clusterNote, etcdSources],
  exitCodes: {
    0: 'The backup restores',
    1: 'The restored cluster differs from the backup, saved changes do not lead to the next full backup, or the backup is older than `--max-age`',
    2: 'Inconclusive: for example, the backup has no keys, its etcd version is not available, or its age is unknown despite `--max-age`',
    3: 'The backup was rejected, or the rehearsal could not run',
  },
  onBadFlags: (words, error) => reportBadFlags('rehearsal', words, error),
  run: async (flags) => {
    try {
      return await unattended('rehearsal', flags, () => run(flags));
    } catch (error) {
      const { reportUnstarted } = await import('./report-failure.ts');
      const { reporter, output, etcd } = flags;
      const unstarted = {
        drill: 'rehearse',
        command: commandLine('rehearse', rehearseFlags, flags),
        etcd,
        output,
        reporter: reporter.length > 0 ? reporter : undefined,
      };
      await reportUnstarted(unstarted, error);
      throw error;
    }
  },
});

async function run(flags: RehearseFlags): Promise<JobResult> {
  const requireRecent = ageCheck(flags);
  const moment = await namedMoment(backupPath(flags.file), flags);
  if (moment) requireRecent(moment.catalog.folder, manifestAt(moment));
  await using opened = new AsyncDisposableStack();
  const replayed = moment && (await replayAndProve(moment, flags, opened));
  const settled = await settleRehearsal(
    { ...flags, file: replayed?.path ?? flags.file },
    process.env,
  );
  const { path, prefixDepth, members, output } = settled;
  const reporter = createReporters(
    flags.reporter.length > 0 ? flags.reporter : defaultReporters(process.env),
    {
      screen,
      environment: process.env,
      verbose: flags.verbose,
    },
  );
  const announce = printSteps(process.stderr);
  const { snapshot, manifest } = await announce('read the file', async () => {
    const backup = opened.use(await openBackup(path, flags.manifest));
    const options = { prefixDepth, skipHashCheck: flags['skip-hash-check'] };
    return { snapshot: await openSnapshot(backup, options), manifest: backup.manifest };
  });
  if (!moment) requireRecent(path, manifest);
  const context = await imageContextFor(flags, announce);
  const engine = withNetwork(context.engine, flags);
  const toolbox = await ensureToolbox(context);
  const release = releaseOf({ summary: snapshot, ...(manifest && { manifest }) }, snapshot.members);
  const image =
    flags.etcd === undefined
      ? await chooseImage(context, release)
      : await resolveEtcdImage({ ...context, request: flags.etcd });
  refuseNewer(snapshot, image.version);

  const nextMinor = await findNextMinor(context, image.version);
  const plan = { ...settled, snapshot, manifest, nextMinor, changes: replayed?.proof };
  const name = runName('rehearse');
  // The report contains facts about the backup, so only its owner may read it.
  const folder = privateFolder(join(output, name));
  // A game day links to it.
  process.send?.(folder, undefined, undefined, () => undefined);
  const { exitCode } = await runDrill({
    run: name,
    folder,
    cell: {
      drill: 'rehearse',
      source: 'rehearse',
      scenario: rehearsalDrill(plan),
      parameters: {},
      members,
    },
    spec: rehearsalSpec(members, plan, image.version),
    engine,
    images: [image],
    laterImages: [],
    toolbox,
    timeoutMs: settled.timeoutMs,
    operations: 0,
    keep: settled.keep,
    invocation: {
      command: commandOf({ ...flags, ...replayed?.pinned }, image),
      seed: 0,
      machine: machineOf(engine),
    },
    notices: [
      ...(hasOnlyOwnKeys(snapshot.prefixes) ? [onlyOwnKeys] : []),
      ...kubernetesLines(snapshot.kubernetes).map((line) => line.trim()),
    ],
    drillVersion,
    reporter,
    interrupt: interruptSignal(),
  });
  reporter.onDone?.();
  if (exitCode === 0) return { exitCode, snapshot };
  const headline = (await readResult(folder))?.json.headline ?? 'It has no result.';
  return { exitCode, cause: `${headline} See ${join(folder, 'report.html')}` };
}

/** With `--on`, this machine may be a member of the cluster, so nothing is installed or started on it. */
async function imageContextFor({ on }: RehearseFlags, announce: Announce): Promise<ImageContext> {
  const { env } = process;
  if (on === undefined) return { engine: await ensureEngine({ env, announce }), announce };
  return { engine: await connectEngine({ env }), announce, mayInstall: false };
}

/** The result of the replay lasts only as long as `opened`: a timer would fill the disk with them. */
async function replayAndProve(
  moment: NamedMoment,
  flags: RehearseFlags,
  opened: AsyncDisposableStack,
) {
  const output = writableFolder(resolve(flags.output));
  await removeAbandoned(output);
  const to = await openWorkFolder(output, opened);
  const path = await takeMoment(moment, flags, { to });
  const proof = await interruptWhile((signal) =>
    proveChanges(moment, { ...surroundingsOf(flags, to), signal }),
  );
  return { path, proof, pinned: { until: flags.until ?? String(moment.position.revision) } };
}
