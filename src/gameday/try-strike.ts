import { matchesGlob } from 'node:path';
import type { Cluster } from '../cluster/cluster.ts';
import { requirePossible } from '../cluster/external/guard-faults.ts';
import type { Lacks } from '../cluster/external/limits.ts';
import { keepsQuorum } from '../cluster/external/quorum-guard.ts';
import type { Fault } from '../cluster/fault.ts';
import type { Member } from '../cluster/member.ts';
import { resolveTargets, roles } from '../cluster/targets.ts';
import { faultNamed } from '../faults/registry.ts';
import { messageOf } from '../lib/errors.ts';
import { type ParameterTable, type ParameterValues, readParameters } from '../lib/parameters.ts';
import { type Random, seededRandom } from '../lib/random.ts';
import { builtInNames } from '../run/load-scenarios.ts';
import type { Stage } from './plan.ts';
import { type ResolvedDrill, resolveDrill } from './resolve-drill.ts';

/** The members that run, and the number of voters that have never started. */
export interface Voters {
  readonly members: readonly {
    readonly name: string;
    readonly isLearner: boolean;
    readonly lacks: Lacks;
  }[];
  readonly absent: number;
  /** Default: that of etcd. */
  readonly electionMs?: number;
}

/**
 * Why a stage cannot strike these members, or takes their quorum away. Builds its faults on stand-ins, with each voter
 * as the leader, because nobody knows who leads on the day.
 */
export async function problemOfStrike(
  stage: Stage,
  { members, absent, electionMs }: Voters,
): Promise<string | undefined> {
  const { fault } = stage;
  const drill = builtInOf(stage);
  if ((drill ?? fault) === undefined) return undefined;
  const strike = fault === undefined ? strikeOf(drill, await resolveDrill(stage)) : byHand(stage);
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
  // The drill builds these shapes from voters.
  const isRingOrBridge =
    drill === 'partition' && strike.settings.some((each) => each.startsWith('shape='));
  const struck = members.filter(({ isLearner }) => !(isRingOrBridge && isLearner));
  const missing = Array.from({ length: absent }, (_, index) => `never started ${index}`);
  try {
    const random = seededRandom(0);
    for (const leader of voters)
      for (let draw = 0; draw < draws; draw += 1) {
        const faults = await build(strike, standIns(struck, leader), random);
        // What a fault needs may depend on its parameters. Other drills declare it.
        for (const each of fault !== undefined || drill === 'disk-full' ? faults : [])
          requirePossible(
            each,
            members.filter(({ name }) => each.targets.some((one) => one.name === name)),
          );
        const reaches = [{ down: missing }, ...faults.map((each) => each.atTimes ?? each)];
        if (!keepsQuorum([...voters, ...missing], reaches, electionMs))
          return 'It takes the quorum away: nobody could write. Choose fewer members.';
      }
    return drill === 'leader-transfer' && voters.length === 1
      ? `${drill} needs more than one voting member.`
      : undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** drill cannot tell which members a user's scenario targets until it runs. */
export const isOwnDrill = (stage: Stage): boolean =>
  stage.drill !== undefined && builtInOf(stage) === undefined;

/** A stage may name its drill by a pattern. */
const builtInOf = ({ drill }: Stage): string | undefined =>
  builtInNames().find((name) => drill !== undefined && matchesGlob(name, drill));

/** For each leader. A target such as `m1,random` may take the quorum in only some of them. */
const draws = 40;

/** What a stage injects first. */
interface Strike {
  readonly faults: readonly string[];
  readonly target: string;
  /** Default: all other members. */
  readonly towards?: string;
  readonly settings: readonly string[];
  /** Injects a fault of its own into each target. */
  readonly isEach?: true;
}

const byHand = ({ fault = '', target = 'leader', set = {} }: Stage): Strike => ({
  faults: [fault],
  target,
  settings: Object.entries(set).map(([name, value]) => `${name}=${value}`),
});

/** What drills with these parameters have in common. */
function strikeOf(
  drill: string | undefined,
  { external = [], values = {} }: ResolvedDrill,
): Strike {
  const { mode, target = 'leader' } = values;
  const faults = external.map(({ kind }) => kind.name);
  return {
    faults,
    target: targetOf(drill, values),
    ...(mode === 'pair' && { towards: target === 'leader' ? 'follower' : 'leader' }),
    settings: [
      ...ownSettings(drill, values),
      ...(faults.includes('partition') ? cutSettings(values) : []),
      ...(values['scope'] === 'client' ? [`direction=${values['direction']}`] : []),
    ],
    isEach: true,
  };
}

type Values = NonNullable<ResolvedDrill['values']>;

function targetOf(drill: string | undefined, { mode, order, target }: Values): string {
  const shapesAllLinks = drill === 'packet-loss' || drill === 'latency';
  if (shapesAllLinks || mode === 'all' || mode === 'ring' || order === 'at-once') return 'all';
  const role = roles.find((each) => each === target);
  return role === undefined || mode === 'bridge' ? 'leader' : role;
}

function ownSettings(drill: string | undefined, values: Values): string[] {
  const { percent, burst, rtt, jitter, on, off, disk } = values;
  switch (drill) {
    case 'packet-loss':
      return [`percent=${percent}`, `burst=${burst}`];
    case 'latency':
      return [`delay=${Number(rtt) / 2}ms`, `jitter=${jitter}ms`];
    case 'flapping':
      return [`on=${on}ms`, `off=${off}ms`];
    case 'disk-full':
      return [`disk=${disk}`];
    default:
      return [];
  }
}

const cutSettings = ({ mode, scope }: Values): string[] => [
  ...(mode === 'ring' || mode === 'bridge' ? [`shape=${mode}`] : []),
  ...(scope === undefined ? [] : [`scope=${scope}`]),
];

async function build(
  { faults, target, towards, settings, isEach }: Strike,
  cluster: Cluster,
  random: Random,
): Promise<Fault[]> {
  const targets = await resolveTargets(cluster, target, random);
  const peers = towards === undefined ? undefined : await resolveTargets(cluster, towards, random);
  return faults.flatMap((name) => {
    const kind = faultNamed(name);
    const parameters = readParameters(
      name,
      kind.parameters,
      settings,
    ) as ParameterValues<ParameterTable>;
    const groups = isEach && kind.on === 'member' ? targets.map((each) => [each]) : [targets];
    return groups.map((group) =>
      kind.build({ targets: group, towards: peers ?? cluster.except(...group) }, parameters),
    );
  });
}

/** As much of a cluster as it takes to choose targets and to build faults, which change nothing before `prepare`. */
function standIns(members: Voters['members'], leader: string): Cluster {
  const listed = members.map(({ name, isLearner }) => ({ isLearner, peerUrls: [name] }));
  const admin = { memberList: async () => listed };
  const all = members.map(
    ({ name }) =>
      ({
        name,
        peerUrl: name,
        state: 'running',
        admin,
        disk: { image: '', path: '' },
      }) as unknown as Member,
  );
  const except = (...others: readonly Member[]) => all.filter((each) => !others.includes(each));
  const leading = async () => all.find(({ name }) => name === leader);
  return { members: all, voters: () => all, leader: leading, except } as unknown as Cluster;
}
