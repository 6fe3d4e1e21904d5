import { parseClusterFile } from '../cluster/external/cluster-file.ts';
import { durationMs, durationText } from '../lib/duration.ts';
import { DrillError, messageOf } from '../lib/errors.ts';
import { type ParameterTable, readParameters, readValue } from '../lib/parameters.ts';
import { etcdSettings, settled } from '../run/cells.ts';
import { loadConfig } from '../run/config.ts';
import { loadScenarios } from '../run/load-scenarios.ts';
import type { ExternalFaults } from '../run/scenario.ts';
import type { Condition, Plan, Stage } from './plan.ts';
import type { Fields } from '../lib/read-yaml.ts';

/** What is wrong with a field, and what to do. */
export interface Mistake {
  readonly at: Fields;
  readonly problem: string;
}

/** What a stage passes to its drill, as for `--set`, and what cannot be passed. */
export interface Settings {
  readonly settings: readonly string[];
  readonly mistakes: readonly Mistake[];
}

/** A drill with its settings. */
export interface ResolvedDrill extends Settings {
  /** All its parameters; durations in milliseconds. Undefined if the drill or a setting does not exist. */
  readonly values?: Readonly<Record<string, string | number | boolean>>;
  /** The faults that it injects into a running cluster; undefined if it needs its own. */
  readonly external?: ExternalFaults | undefined;
  /** Its settings that would configure etcd, as for `--set`. */
  readonly forEtcd?: readonly string[];
  /** The names of its parameters that are durations. */
  readonly durations?: readonly string[];
  /** Of the configuration. */
  readonly timeoutMs?: number;
  /** It has the settings of its control, with which it must fail. */
  readonly isControl?: boolean;
  /** It breaks nothing. */
  readonly harmless?: boolean | undefined;
}

/** Finds the drill of a stage, and what the stage sets. */
export async function resolveDrill(stage: Stage): Promise<ResolvedDrill> {
  const { drill = '', set = {} } = stage;
  let given: Settings = { settings: words(set), mistakes: [] };
  try {
    const config = await loadConfig(process.cwd());
    const [found, another] = await loadScenarios([drill], config.scenarios);
    if (another)
      throw new DrillError(`\`${drill}\` matches several drills. Use one stage per drill.`);
    const {
      parameters: table = {},
      external,
      harmless,
      control,
    } = found?.scenario.definition ?? {};
    given = settingsOf(stage, table);
    const isRight = given.mistakes.every(({ at }) => at[0] !== 'set');
    const parameters = isRight && readParameters(drill, table, given.settings);
    return {
      harmless,
      durations: Object.keys(table).filter((name) => table[name]?.kind === 'duration'),
      timeoutMs: durationMs(config.timeout ?? 0),
      ...given,
      ...(parameters && {
        values: parameters,
        isControl:
          control !== undefined &&
          Object.entries(readParameters(drill, table, [], control.set)).every(
            ([name, value]) => !(name in control.set) || parameters[name] === value,
          ),
        external: external && settled(external, { parameters }),
        forEtcd: found && external ? etcdSettings({ ...found, drill, parameters }) : [],
      }),
    };
  } catch (error) {
    const mistake = { at: ['drill'], problem: messageOf(error) };
    return { ...given, mistakes: [...given.mistakes, mistake] };
  }
}

export const breaksSomething = async (stage: Stage): Promise<boolean> =>
  stage.fault !== undefined || (stage.drill !== undefined && !(await resolveDrill(stage)).harmless);

/** About how long a drill waits, in ms: its durations times its repetitions. */
export function waitsOf(
  { values = {}, durations = [] }: ResolvedDrill,
  cluster: Plan['cluster'],
): number {
  const { times, rounds, cycles, mode, pace, rest } = values;
  const onceMs = durations.reduce((sum, name) => sum + Number(values[name] ?? 0), 0);
  const isInTurn = mode === 'rolling' || (pace ?? rest) !== undefined;
  return onceMs * (Number(times ?? rounds ?? cycles) || 1) * (isInTurn ? sizeOf(cluster) : 1);
}

function sizeOf(cluster: Plan['cluster']): number {
  try {
    return typeof cluster === 'string' ? parseClusterFile(cluster).members.length : cluster.members;
  } catch {
    // Whoever asks the cluster reports what is wrong with its file.
    return 3;
  }
}

/** The fields of a stage that stand for parameters of a drill. */
const parameterOf = { target: 'target', for: 'hold' } as const;

/** `target` and `for` set the parameters `target` and `hold`, if the drill has them. */
export function settingsOf(stage: Stage, table: ParameterTable): Settings {
  const { drill = '', set = {} } = stage;
  const settings = words(set);
  const mistakes: Mistake[] = words(set).flatMap((setting) => {
    const problem = problemWith(() => readParameters(drill, table, [setting]));
    const name = setting.slice(0, setting.indexOf('='));
    return problem === undefined ? [] : [{ at: ['set', name], problem }];
  });
  for (const field of ['target', 'for'] as const) {
    const given = stage[field];
    if (given === undefined) continue;
    const name = parameterOf[field];
    const parameter = table[name];
    const value = field === 'for' ? durationText(durationMs(given)) : String(given);
    const useless = (why: string): void =>
      void mistakes.push({ at: [field], problem: `\`${field}\` has no effect: ${why}` });
    if (parameter === undefined) useless(`${drill} has no parameter \`${name}\`. Remove it.`);
    else if (name in set) useless(`\`set\` contains \`${name}\`. Remove one of them.`);
    else {
      const problem = problemWith(() => readValue(value, parameter, value));
      if (problem === undefined) settings.push(`${name}=${value}`);
      else useless(problem);
    }
  }
  return { settings, mistakes };
}

/** As for `--set`. */
export const words = (set: NonNullable<Stage['set']>): string[] =>
  Object.entries(set).map(([name, value]) => `${name}=${value}`);

/** The message of the error that `act` throws. */
export function problemWith(act: () => unknown): string | undefined {
  try {
    act();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

const fieldsOf = {
  fault: ['set', 'target', 'for'],
  backup: ['keep', 'keepLast'],
  rehearse: [],
  exercise: ['for'],
  pause: ['for'],
} as const;

/** Fields that change nothing, because they belong to another kind of stage. */
export function uselessFields(stage: Stage): Mistake[] {
  const kind = (Object.keys(fieldsOf) as (keyof typeof fieldsOf)[]).find((each) => each in stage);
  if (kind === undefined) return unused('drill', stage, fieldsOf.backup);
  const useful: readonly string[] = fieldsOf[kind];
  return unused(
    kind,
    stage,
    ['set', 'target', 'for', ...fieldsOf.backup].filter((field) => !useful.includes(field)),
  );
}

/** The same for a condition. */
export function uselessInCondition(condition: Condition): Mistake[] {
  if (condition.check !== undefined) return unused('check', condition, ['prometheus', 'is']);
  if (condition.probe !== undefined) return unused('probe', condition, ['prometheus', 'is']);
  if (condition.query !== undefined) return unused('query', condition, ['maxGap']);
  return unused('alert', condition, ['maxGap', 'is']);
}

const unused = (kind: string, value: object, fields: readonly string[]): Mistake[] =>
  fields
    .filter((field) => field in value)
    .map((field) => ({
      at: [field],
      problem: `\`${field}\` has no effect beside \`${kind}\`. Remove it.`,
    }));
