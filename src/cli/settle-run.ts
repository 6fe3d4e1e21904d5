import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { type ClusterSpec, parseClusterSpec } from '../cluster/spec.ts';
import type { DrillConfig } from '../run/config.ts';
import { durationMs } from '../lib/duration.ts';
import { DrillError, messageOf } from '../lib/errors.ts';
import { loadSpec } from '../load/spec.ts';
import { combinations, readParameters } from '../lib/parameters.ts';
import { type Cell, cellId, settled, sizesOf } from '../run/cells.ts';
import { checkAssertions } from '../run/check-definition.ts';
import { everyBuiltIn, type LoadedScenario, loadScenarios } from '../run/load-scenarios.ts';
import { placeOf } from '../run/scenario-place.ts';
import type { SettledCell, SettledRun } from '../run/settled-run.ts';
import { needsCompose } from '../run/watch-application.ts';
import { applyFields, type ClusterFields, readRunFields } from './cluster-fields.ts';
import { type RunFlags, runFlags } from './run-flags.ts';
import { settleApplication } from './settle-application.ts';
import { writableFolder } from './writable-folder.ts';

/** `isCompared`: with the settings of each drill for `drill compare`. */
export async function settleRun(
  flags: RunFlags,
  config: DrillConfig,
  isCompared = false,
): Promise<SettledRun> {
  const scenarios = await chosen(flags, config);
  const versions = flags.etcd.length > 0 ? flags.etcd : [config.etcd];
  const cells = scenarios
    .flatMap((scenario) => cellsOf(scenario, flags, config, isCompared))
    .flatMap((cell) => versions.map((etcd) => settleCell(cell, etcd, flags)));
  if (cells.length === 0) throw needsCompose(scenarios[0]?.name ?? '');
  return {
    cells: distinct(cells),
    seed:
      flags.seed ?? config.seed ?? (flags.shard ? seedOfPipeline(process.env) : randomInt(2 ** 31)),
    timeoutMs: flags.timeout ?? durationMs(config.timeout ?? runFlags.timeout.otherwise),
    operations: flags.operations ?? 0,
    output: writableFolder(resolve(flags.output ?? config.output ?? runFlags.output.otherwise)),
  };
}

/** All shards need the same seeds, and the next pipeline other ones. */
export function seedOfPipeline(env: NodeJS.ProcessEnv): number {
  const ofJenkins = /^jenkins-.*-(\d+)$/.exec(env['BUILD_TAG'] ?? '')?.[1];
  const ofOthers = env['GITHUB_RUN_ID'] ?? env['CI_PIPELINE_ID'] ?? env['BUILDKITE_BUILD_NUMBER'];
  return Number(ofOthers ?? ofJenkins ?? 1) % 2 ** 31;
}

/** A drill that chooses its own versions runs once, whatever versions are asked for. */
function distinct(cells: readonly SettledCell[]): SettledCell[] {
  const byId = new Map<string, SettledCell>();
  for (const settledCell of cells) {
    const { id, cell } = settledCell;
    const other = byId.get(id)?.cell.source ?? cell.source;
    if (other !== cell.source)
      throw new DrillError(
        `${other} and ${cell.source} have the same name, which identifies their results. Rename one of them.`,
      );
    if (!byId.has(id)) byId.set(id, settledCell);
  }
  return [...byId.values()];
}

/** For drills that need no disks of their own; sparse. 1 GiB of writes needs about three times as much. */
const diskBytes = 4 * 2 ** 30;

const whyWithoutCuts = ({ kind, definition }: Cell['scenario']): string | undefined =>
  kind === 'bare-scenario' ? 'the drill has no load' : definition.withoutPowerCuts;

const whyWithoutKubernetes = ({ scenario }: Cell, { auth }: ClusterSpec): string | undefined =>
  auth ? 'API servers have no password for etcd' : scenario.definition.withoutKubernetes;

/** Throws for fields that would have no effect: Node.js strips types without checking them. */
function ownFields(
  cell: Cell,
  cluster: NonNullable<Cell['scenario']['definition']['cluster']>,
): ClusterFields {
  const fields: ClusterFields = settled(cluster, cell);
  if (fields.members !== undefined && fields.members !== cell.members)
    throw new DrillError(
      `cluster.members is ${fields.members}, but the size belongs to \`matrix: { members: [${fields.members}] }\`.`,
    );
  if (fields.kubernetes)
    throw new DrillError('cluster.kubernetes has no effect in a scenario: use `--kubernetes`.');
  return fields;
}

/** `version` is the value of `--etcd` or of the configuration. */
function settleCell(cell: Cell, version: string | undefined, flags: RunFlags): SettledCell {
  const { assertions, cluster = {}, load = {}, images = [] } = cell.scenario.definition;
  made(cell, 'assertions', () => checkAssertions(settled(assertions, cell)));
  made(cell, 'load', () => loadSpec(settled(load, cell)));
  const {
    cluster: own,
    applied,
    ignored,
  } = applyFields(
    made(cell, 'cluster', () => ownFields(cell, cluster)),
    readRunFields(flags.cluster),
  );
  const spec = made(cell, 'cluster', () =>
    parseClusterSpec({
      ...own,
      members: cell.members,
      ...(cell.powerCuts && { disks: { data: diskBytes, ...own.disks, cloneable: true } }),
      ...(flags.tls && { tls: true }),
      ...(flags.auth && { auth: true }),
      ...(cell.kubernetes && { kubernetes: true }),
    }),
  );
  const refusal = cell.kubernetes && whyWithoutKubernetes(cell, spec);
  if (refusal)
    throw new DrillError(`${cell.drill} does not work with \`--kubernetes\`: ${refusal}.`);
  const later = made(cell, 'images', () => settled(images, cell));
  // A drill that changes versions also chooses those it starts with.
  const choosesVersions = later.length > 0;
  const requested = choosesVersions ? undefined : version?.split(',');
  const etcd = etcdPerMember(requested ?? spec.etcd ?? [], spec.members);
  const withoutCuts = whyWithoutCuts(cell.scenario);
  const notices = [
    ...ignored.map(
      (field) => `\`--cluster ${field}\` is ignored: ${cell.drill} sets this field itself.`,
    ),
    ...(choosesVersions && flags.etcd.length > 0
      ? [`\`--etcd ${version}\` is ignored: ${cell.drill} chooses its own versions.`]
      : []),
    ...(requested && spec.etcd && flags.etcd.length === 0 && version !== spec.etcd.join()
      ? [
          `The configuration replaces etcd ${spec.etcd.join(',')} of ${cell.drill} with ${version}. Use \`--etcd\` to choose.`,
        ]
      : []),
    ...(flags['power-cuts'] !== undefined && withoutCuts !== undefined
      ? [`\`--power-cuts\` is ignored: ${withoutCuts}.`]
      : []),
  ];
  const id = cellId(cell, choosesVersions ? [] : etcd, { ...flags, cluster: applied });
  return { id, cell, spec, etcd, later, notices, fields: flags.cluster };
}

/** One request per member, as far as `versions` go. */
export function etcdPerMember(versions: readonly string[], members: number): SettledCell['etcd'] {
  if (versions.length > members)
    throw new DrillError(
      `${versions.length} etcd versions (${versions.join(', ')}) for ${members} members: give at most one per member.`,
    );
  const [first, ...others] = versions;
  return [first, ...others];
}

async function chosen(flags: RunFlags, config: DrillConfig): Promise<LoadedScenario[]> {
  const { drills, grep } = flags;
  if (drills.length === 0 && grep === undefined)
    throw new DrillError(
      'Name a drill to run, for example `drill run partition`; see `drill list`.',
    );
  const patterns = drills.length > 0 ? drills : [everyBuiltIn, ...(config.scenarios ?? [])];
  const all = await loadScenarios(patterns, config.scenarios);
  const matching = all.filter(
    ({ name, scenario }) =>
      grep === undefined || `${name} ${scenario.definition.summary}`.includes(grep),
  );
  if (matching.length > 0) return matching;
  throw new DrillError(`No drill matches \`--grep ${grep}\`: see \`drill list\`.`);
}

function cellsOf(
  loaded: LoadedScenario,
  flags: RunFlags,
  config: DrillConfig,
  isCompared: boolean,
): Cell[] {
  const { name, source, scenario } = loaded;
  const application = settleApplication(loaded, flags);
  if (scenario.definition.breaksClients && application?.compose === undefined) {
    if (flags.drills.includes(source)) throw needsCompose(name);
    return [];
  }
  const { control } = scenario.definition;
  const variants = parametersOf(loaded, flags, isCompared);
  const cuts = flags['power-cuts'];
  const usual = flags.matrix ? [] : [config.members ?? []].flat();
  const asked = flags.members.length > 0 ? flags.members : usual;
  const shared = {
    drill: name,
    source,
    scenario,
    ...(application && { application }),
    ...(cuts !== undefined && whyWithoutCuts(scenario) === undefined && { powerCuts: cuts }),
    ...(flags.kubernetes && { kubernetes: true as const }),
    ...(flags.control && control ? { control } : {}),
  };
  return sizesOf(scenario, asked, flags.matrix).flatMap((members) =>
    variants.map((parameters) => ({ ...shared, parameters, members })),
  );
}

/** The parameters of each run: several if `--set` names one twice. */
function parametersOf({ name, scenario }: LoadedScenario, flags: RunFlags, isCompared: boolean) {
  const table = scenario.definition.parameters ?? {};
  const { control, short, compared = short } = scenario.definition;
  if (flags.control && control === undefined)
    throw new DrillError(
      `${name} has no control. docs/reference/drills.md shows which drills have one.`,
    );
  const presets = {
    ...(flags.short ? short : {}),
    ...(isCompared ? compared : {}),
    ...(flags.control ? control?.set : {}),
  };
  // Each side of a comparison has one value of a parameter.
  return (isCompared ? [flags.set] : combinations(flags.set)).map((settings) =>
    readParameters(name, table, settings, presets),
  );
}

/** Makes a part of the drill from the parameters; an error names its place in the scenario file. */
function made<T>({ source }: Cell, part: keyof Cell['scenario']['definition'], make: () => T): T {
  try {
    return make();
  } catch (error) {
    throw new DrillError(
      `Cannot run ${placeOf(source, error, part)}: ${messageOf(error)}`,
      undefined,
      error,
    );
  }
}
