import { basename, extname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Application } from '../application/application.ts';
import { defaultEtcdVersion } from '../docker/images/etcd-versions.ts';
import { durationText } from '../lib/duration.ts';
import { type ParameterTable, readParameters, readValue } from '../lib/parameters.ts';
import type { BareScenario, Control, FromParameters, Scenario } from './scenario.ts';

/** One drill with all its parameters, on one cluster size: the unit that is run and judged. */
export interface Cell {
  /** The scenario's file name without its extension. */
  readonly drill: string;
  /** What it was loaded from, for the command that runs it again. */
  readonly source: string;
  readonly scenario: Scenario | BareScenario;
  readonly parameters: Readonly<Record<string, string | number | boolean>>;
  readonly members: number;
  /** How many power cuts during the drill are checked (`--power-cuts`). */
  readonly powerCuts?: number;
  /** With an API server for each member (`--kubernetes`). */
  readonly kubernetes?: true;
  /** What runs on etcd, and is probed (`--app`, `--probe`). */
  readonly application?: Application;
  /** On a cluster that drill did not start (`--on`). */
  readonly isExternal?: true;
  /** Set in a control run, which must fail. */
  readonly control?: Control<ParameterTable>;
}

/** A part of the drill's definition, with the cell's parameters applied. */
export function settled<T extends object>(
  part: FromParameters<T, ParameterTable>,
  { parameters }: Pick<Cell, 'parameters'>,
): T {
  return typeof part === 'function' ? part(parameters as never) : part;
}

interface CellFlags {
  readonly tls?: boolean;
  readonly auth?: boolean;
  /** Fields that `--cluster` sets: `snapshotCount=100000`. */
  readonly cluster?: readonly string[];
}

/**
 * Names a cell, the same in every release: `partition hold=5s members=3 etcd=3.7.3`. Parameters with
 * their default are left out; `etcd` is the version or source per member, or nothing if the drill chooses its own.
 * Whatever two sides of a comparison may differ in comes last: versions and fields of the cluster.
 */
export function cellId(
  cell: Omit<Cell, 'source'>,
  etcd: readonly (string | undefined)[],
  { tls = false, auth = false, cluster = [] }: CellFlags = {},
): string {
  const { drill, members, control, powerCuts, kubernetes } = cell;
  const file = cell.application?.file;
  const versions = etcd.map((version) => version ?? defaultEtcdVersion).join(',') || 'own';
  const size = [`members=${members}`, `etcd=${versions}`, ...cluster];
  const more = [
    ...(control ? ['control'] : []),
    ...(tls ? ['tls'] : []),
    ...(auth ? ['auth'] : []),
    ...(powerCuts === undefined ? [] : [`power-cuts=${powerCuts}`]),
    ...(kubernetes ? ['kubernetes'] : []),
    ...(file === undefined ? [] : [`app=${basename(file, extname(file)).replaceAll(/\s/g, '-')}`]),
  ];
  return [drill, ...more, ...changedSettings(cell), ...size].join(' ');
}

/** The parameters that differ from their default, and those in `always`, as for `--set`. */
export const changedSettings = (
  { scenario, parameters }: Pick<Cell, 'scenario' | 'parameters'>,
  always: readonly string[] = [],
): string[] =>
  Object.entries(scenario.definition.parameters ?? {}).flatMap(([name, each]) => {
    const value = parameters[name];
    if (!always.includes(name) && value === readValue('', each, String(each.default))) return [];
    return [`${name}=${each.kind === 'duration' ? durationText(Number(value)) : value}`];
  });

/** The changed parameters that configure etcd, which drill cannot do on a running cluster. Disks are not part of etcd. */
export function etcdSettings(cell: Pick<Cell, 'drill' | 'scenario' | 'parameters'>): string[] {
  const { cluster = {}, parameters: table = {} } = cell.scenario.definition;
  const usual = readParameters(cell.drill, table, []);
  const fieldsWith = (parameters: Cell['parameters']): object => ({
    ...settled(cluster, { parameters }),
    disks: undefined,
  });
  return changedSettings(cell).filter((setting) => {
    const [name = ''] = setting.split('=');
    const without = { ...cell.parameters, [name]: usual[name] ?? '' };
    return !isDeepStrictEqual(fieldsWith(without), fieldsWith(cell.parameters));
  });
}

const usualSize = 3;

/** The cluster sizes to run on: those `asked` for, else the drill's default, or all its sizes with `--matrix`. */
export function sizesOf(
  scenario: Scenario,
  asked: readonly number[],
  wholeMatrix: boolean,
): readonly number[] {
  if (asked.length > 0) return [...new Set(asked)];
  const documented = scenario.definition.matrix?.members ?? [usualSize];
  return wholeMatrix ? documented : documented.slice(0, 1);
}
