import type { Assertion } from '../assertions/assertion.ts';
import { assertionNames, assertionsFrom } from '../assertions/registry.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { extraElectionMs, type Timeouts } from '../etcd/timeouts.ts';
import { durationMs } from '../lib/duration.ts';
import { type Cell, settled } from './cells.ts';
import type { Scenario } from './scenario.ts';

/**
 * The limits of drills that cost elections suit etcd's default timeouts. With longer ones, every limit in the checks and
 * in the timeline grows by what an election may take longer.
 */
export function withLongerElections(cell: Cell, timeouts: Timeouts): Cell {
  const { scenario } = cell;
  const extraMs = extraElectionMs(timeouts);
  if (scenario.kind === 'bare-scenario' || !scenario.definition.elects || extraMs === 0)
    return cell;
  const { definition, timeline } = scenario;
  const assertions = settled(definition.assertions, cell).map((each) => extended(each, extraMs));
  const patientScenario: Scenario = {
    ...scenario,
    definition: { ...definition, assertions },
    timeline: (stage) => timeline({ ...stage, cluster: patient(stage.cluster, extraMs) }),
  };
  return { ...cell, scenario: patientScenario };
}

function extended(assertion: Assertion, extraMs: number): Assertion {
  const { name, options } = assertion;
  const { within } = options;
  if (typeof within !== 'number' || !assertionNames.includes(name)) return assertion;
  const longer = { name, options: { ...options, within: within + extraMs } };
  return assertionsFrom([longer])[0] ?? assertion;
}

const patient = (cluster: Cluster, extraMs: number): Cluster => ({
  ...cluster,
  elects: ({ within, ...others }) =>
    cluster.elects({ within: durationMs(within) + extraMs, ...others }),
  converges: ({ within }) => cluster.converges({ within: durationMs(within) + extraMs }),
});
