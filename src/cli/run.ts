import { join } from 'node:path';
import { ensureCompose } from '../application/compose-program.ts';
import { sidecarEngineFor } from '../cluster/external/sidecar-engine.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { DrillError } from '../lib/errors.ts';
import { loadConfig } from '../run/config.ts';
import { tellFaults } from '../run/run-cell.ts';
import { runDrill } from '../run/run-drill.ts';
import { engineOf } from '../run/start-event.ts';
import { withApiServers } from '../run/with-api-servers.ts';
import { withLongerElections } from '../run/with-longer-elections.ts';
import type { Announce } from '../docker/engine.ts';
import { machineOf } from '../docker/machine.ts';
import { contentDigest } from '../docker/images/from-directory.ts';
import { withImports } from '../run/import-file.ts';
import { ensureApiServer } from '../docker/images/ensure-api-server.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { createReporters, defaultReporters } from '../report/formats/create.ts';
import { drillVersion } from '../lib/version.ts';
import { warmUpMs } from '../alerts/hold.ts';
import { readRules } from '../alerts/read-rules.ts';
import { alertsPlan } from './alerts-plan.ts';
import { command } from './command.ts';
import { refuseDirectCluster } from './on/file-for-repairs.ts';
import { beforeInterruptSignal, interruptSignal } from './interrupt.ts';
import { prepareEngine } from './prepare-engine.ts';
import { reproduce } from './reproduce.ts';
import { etcdSources, type RunFlags, runFlags } from './run-flags.ts';
import { runName } from '../run/run-name.ts';
import {
  admit,
  clusterName,
  flagsAbout,
  imagesOf,
  membersIn,
  refuseOwnClusters,
} from './shared-cluster.ts';
import type { SettledCell, SettledRun } from '../run/settled-run.ts';
import { settleRun } from './settle-run.ts';
import { specOf } from '../cluster/external/spec-of.ts';
import { ignoredSettings } from '../run/external-drills.ts';
import { screen } from './screen.ts';

export default command({
  flags: runFlags,
  examples: {
    'run partition': 'Cut off the leader of three members for 10 s',
    'run partition --set target=majority --members 5': 'Cut off three of five members',
    'run rolling-upgrade --short': 'Upgrade a cluster under load, in half a minute',
    'run quorum-loss --app shop.yaml': 'Test your application while etcd has no quorum',
    "run 'disk-*' kill --members 3 --members 5 --etcd 3.6.16 --etcd 3.7.5":
      'Run several drills on two sizes and two versions, with one result',
  },
  notes: [etcdSources],
  exitCodes: {
    0: 'Every check passed',
    1: 'A check failed',
    2: 'Inconclusive: the fault had no effect, evidence is missing, or a control run did not fail as it must',
    3: 'The drill could not run',
    4: 'A fault or container could not be removed; the message says what to do',
    130: 'Interrupted; everything was reverted and removed',
  },
  checkWords: refuseDirectCluster,
  run: async (flags) => {
    try {
      return await beforeInterruptSignal(() => run(flags));
    } catch (error) {
      const { reported, reportFailure } = await import('./report-failure.ts');
      if (!flags.list && !reported.has(error)) await reportFailure(flags, error);
      throw error;
    }
  },
});

async function run(flags: RunFlags): Promise<number> {
  const config = await loadConfig(process.cwd());
  const shared =
    flags.on === undefined ? undefined : await membersIn(flags.on, flags['allow-stop']);
  if (shared) refuseOwnClusters(flags);
  const settled = await settleRun(shared ? { ...flags, ...flagsAbout(shared) } : flags, config);
  const reporters = flags.reporter.length > 0 ? flags.reporter : config.reporters;
  const chosen = { ...flags, reporter: reporters ?? defaultReporters(process.env) };
  const [only] = settled.cells;
  if (only === undefined || isMatrix(flags, settled)) {
    if (shared) throw new DrillError('`--on` runs one drill at a time. Name one.');
    // Imported lazily, because a single run need not wait for the reports of many.
    return (await import('./run-many.ts')).runMany(chosen, settled);
  }
  if (shared) await admit(flags, only.cell, shared);
  return runOne(chosen, settled, only, shared);
}

async function runOne(
  flags: RunFlags,
  { seed, timeoutMs, operations, output }: SettledRun,
  settledCell: SettledCell,
  members?: readonly SurveyedMember[],
): Promise<number> {
  const { id, notices } = settledCell;
  const external = members && (await withApiServers(settledCell.cell, members));
  const { cell } = external ?? settledCell;
  const reporter = createReporters(flags.reporter, {
    screen,
    environment: process.env,
    verbose: flags.verbose,
  });
  const scenarioSha256 =
    cell.source !== cell.drill && (await contentDigest(withImports(cell.source)));
  const announce = printSteps(process.stderr);
  const rules =
    flags.alerts === undefined ? undefined : readRules(flags.alerts, flags['only-alert']);
  const cluster = members
    ? await prepareExternal(members, flags, announce)
    : await prepareNew(settledCell, flags, announce);
  const { spec, images, laterImages } = cluster;
  const engine = engineOf(cluster);
  const alerts = rules && (await alertsPlan(rules, flags, engine, announce));
  const name = runName(cell.drill);
  const folder = join(output, name);
  // A matrix reads the result there, unless it was killed meanwhile.
  process.send?.(folder, undefined, undefined, () => undefined);
  const { exitCode } = await runDrill({
    run: name,
    folder,
    cell: withLongerElections(cell, spec),
    ...cluster,
    timeoutMs: timeoutMs + warmUpMs(rules?.alerts ?? []),
    operations,
    ...(alerts && { alerts }),
    keep: flags.keep,
    invocation: {
      command: reproduce(flags, {
        cell,
        seed,
        timeoutMs,
        images: laterImages.length > 0 ? [] : images,
      }),
      seed,
      cell: id,
      machine: machineOf(engine),
      ...(scenarioSha256 && { scenarioSha256 }),
    },
    notices: members
      ? [
          `On the cluster ${clusterName(flags.on ?? '')}: ${members.map(({ target }) => target.address).join(', ')}`,
          ...ignoredSettings(cell),
          ...(external?.notices ?? []),
          ...notices,
        ]
      : notices,
    drillVersion,
    reporter: {
      ...reporter,
      onEvent(event) {
        tellFaults(event);
        reporter.onEvent?.(event);
      },
    },
    interrupt: interruptSignal(members && onExternal),
  });
  reporter.onDone?.();
  return exitCode;
}

const onExternal = {
  doing: 'reverting faults, and waiting until the members are back',
  left: '`drill fault heal --all --on FILE` reverts what is left',
};

/** Installs and starts nothing: this machine may be a member of the cluster. */
async function prepareExternal(
  members: readonly SurveyedMember[],
  flags: RunFlags,
  announce: Announce,
) {
  const docker = await sidecarEngineFor(members, announce);
  const rules = { allowQuorumLoss: flags['allow-quorum-loss'] };
  return { spec: specOf(members), ...imagesOf(members), shared: { members, rules, docker } };
}

async function prepareNew(
  { cell, spec, ...versions }: SettledCell,
  flags: RunFlags,
  announce: Announce,
) {
  const {
    engine,
    toolbox,
    images: [images],
  } = await prepareEngine(process.env, flags, announce, [versions]);
  if (images === undefined) throw new Error('the images of the run are missing');
  const apiServer = cell.kubernetes && (await ensureApiServer({ engine, announce }));
  const compose = cell.application?.compose && (await ensureCompose(announce));
  const keepData = flags['keep-data'] || cell.scenario.definition.keepsData === true;
  return {
    spec,
    ...images,
    engine,
    toolbox,
    keepData,
    ...(apiServer && { apiServer }),
    ...(compose && { compose }),
  };
}

/** Whether there is more than one run, or a flag that needs a plan. */
const isMatrix = (flags: RunFlags, { cells }: SettledRun): boolean =>
  cells.length > 1 ||
  flags.list ||
  flags.json ||
  flags.engine.length > 0 ||
  [flags.repeat, flags.shard, flags['retry-inconclusive'], flags.accepted, flags.resume].some(
    (value) => value !== undefined,
  );
