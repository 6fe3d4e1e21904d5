import { requireExternal } from '../cluster/external/guard-faults.ts';
import { limitsOf } from '../cluster/external/limits.ts';
import { votersAmong } from '../cluster/external/spec-of.ts';
import type { SurveyedMember } from '../cluster/external/survey.ts';
import { readParameters } from '../lib/parameters.ts';
import { type Cell, etcdSettings, settled } from './cells.ts';
import { everyBuiltIn, loadScenarios } from './load-scenarios.ts';

/** Throws unless the drill of a cell can run on these members of an external cluster. */
export function requireSuitable(cell: Cell, members: readonly SurveyedMember[]): void {
  const { external } = cell.scenario.definition;
  requireExternal(cell.source, external && settled(external, cell), members);
}

/** The built-in drills that work on these members. */
export const drillsFor = async (members: readonly SurveyedMember[]): Promise<string[]> =>
  (await loadScenarios([everyBuiltIn])).flatMap(({ name, scenario }) => {
    const { external, harmless = false, parameters: table = {} } = scenario.definition;
    const parameters = readParameters(name, table, []);
    const faults = external && settled(external, { parameters }).map(({ kind }) => kind);
    // Drills with faults expect that the cluster can spare a member.
    const isFit = harmless || votersAmong(members).length >= (faults?.length === 0 ? 2 : 3);
    return faults && isFit && limitsOf(members, faults).length === 0 ? [name] : [];
  });

/** A notice for each parameter that only changes the cluster that drill would start. */
export const ignoredSettings = (cell: Cell): string[] =>
  etcdSettings(cell).map(
    (setting) =>
      `\`--set ${setting}\` does not change the settings of etcd, because drill did not start this cluster.`,
  );
