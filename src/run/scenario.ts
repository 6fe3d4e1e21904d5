import type { ApplicationDefinition } from '../application/application-file.ts';
import type { Assertion } from '../assertions/assertion.ts';
import type { NamedFault } from '../cluster/external/limits.ts';
import type { ClusterSpecInput } from '../cluster/spec.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import type { LoadSpecInput } from '../load/spec.ts';
import type { ParameterTable, ParameterValues } from '../lib/parameters.ts';
import type { BareStage } from './bare-stage.ts';
import type { Stage } from './stage.ts';

/** What `--matrix` runs a drill on. The first value is the default. */
export interface Matrix {
  readonly members?: readonly number[];
}

/** Values as in `--set`, by name. */
export type Settings<P extends ParameterTable> = { readonly [K in keyof P]?: string };

export interface Control<P extends ParameterTable> {
  readonly set: Settings<P>;
  /** At least one of these assertions must fail; `timeline` if the drill waits for an event in vain. */
  readonly violates: readonly string[];
  /** Assertions that may fail too, but prove nothing on their own. */
  readonly alongside?: readonly string[];
  /** Why it must fail; follows "because". */
  readonly because: string;
}

/** A value, or a function of the run's parameters. */
export type FromParameters<T, P extends ParameterTable> =
  | T
  | ((parameters: ParameterValues<P>) => T);

export type ExternalFaults = readonly { readonly kind: NamedFault }[];

/** What a drill declares: everything but its timeline. */
export interface Definition<P extends ParameterTable> {
  /** One sentence: what breaks, and what must still work. */
  readonly summary: string;
  /** What the drill shows about etcd, in a few sentences, for the documentation. */
  readonly teaches?: string;
  /** What `--set` can change, made with `choice`, `duration`, `flag`, `integer` and `version`. */
  readonly parameters?: P;
  /** Settings for `--short`: the effect in 20 s or less, if possible. */
  readonly short?: Settings<P>;
  /** Settings for `drill compare`: many figures in little time. Default: those of `short`. */
  readonly compared?: Settings<P>;
  /** One changed setting that must make the drill fail: proof that its checks work. */
  readonly control?: Control<P>;
  /** The sizes that `--matrix` runs, such as `{ members: [3, 5] }`. The first is the default. */
  readonly matrix?: Matrix;
  /**
   * The faults that it injects, such as `[kill]`, if it also works on a cluster that drill did not start (`--on`): it
   * needs no settings, flags or versions. A function may throw to refuse its parameters.
   */
  readonly external?: FromParameters<ExternalFaults, P>;
  /** It leaves the cluster as it is, whatever its parameters: no backup and no confirmation are needed. */
  readonly harmless?: true;
  /** Its faults cost elections: a longer election timeout than etcd's default raises its limits by as much. */
  readonly elects?: true;
  /** A failed run keeps the data of all members, as with `--keep-data`: it is not easily repeated. */
  readonly keepsData?: true;
  /** Why `--power-cuts` does not apply, if the drill itself breaks what it checks: `the drill damages data itself`. */
  readonly withoutPowerCuts?: string;
  /** Why `--kubernetes` is refused: `API servers cannot log in with a password`. */
  readonly withoutKubernetes?: string;
  /** What runs on etcd: the path of an application file, relative to the scenario, or its content. `--app` replaces it. */
  readonly application?: string | ApplicationDefinition;
  /** It injects faults into clients, so it needs an application with a Compose file. Patterns leave it out without one. */
  readonly breaksClients?: true;
  /** The cluster, without its size. `--etcd` overrides the versions in `etcd` (one per member). */
  readonly cluster?: FromParameters<Omit<ClusterSpecInput, 'members'>, P>;
  /**
   * Versions (`3.6.16`) that members change to during the drill; get them with `stage.image`. Such a
   * drill also sets its first versions in `cluster`, and `--etcd` does not apply to it.
   */
  readonly images?: FromParameters<readonly string[], P>;
  /** What the clients send during the whole drill. */
  readonly load?: FromParameters<LoadSpecInput, P>;
  /** Its checks, in addition to those of every drill. */
  readonly assertions: FromParameters<readonly Assertion[], P>;
}

/** What happens, in order. Faults are held with `await using`, so they end with their scope. */
export type Timeline<P extends ParameterTable> = (
  stage: Stage & { readonly parameters: ParameterValues<P> },
) => Promise<void>;

export interface Scenario {
  readonly kind: 'drill-scenario';
  readonly definition: Definition<ParameterTable>;
  readonly timeline: Timeline<ParameterTable>;
}

/** A drill without load, on members that it fills with data and starts itself. */
export interface BareScenario {
  readonly kind: 'bare-scenario';
  readonly definition: Definition<ParameterTable>;
  readonly timeline: (stage: BareStage) => Promise<void>;
  /** Needed where the restored data has users. */
  readonly credentials?: EtcdTarget['credentials'] | undefined;
}

/** Defines a drill. It is the default export of a scenario file. */
export function scenario<const P extends ParameterTable = ParameterTable>(
  definition: Definition<P>,
  timeline: Timeline<P>,
): Scenario {
  // The runner always passes values that were read with this drill's own table.
  return { kind: 'drill-scenario', definition, timeline } as unknown as Scenario;
}
