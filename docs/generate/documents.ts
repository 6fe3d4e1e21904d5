import { z } from 'zod';
import { journalEvent } from '../../src/record/journal/events.ts';
import { planSchema } from '../../src/gameday/plan.ts';
import { runJson } from '../../src/report/formats/run-json.ts';
import { matrixJson } from '../../src/report/matrix/matrix-json.ts';
import { faultKinds } from '../../src/faults/registry.ts';
import { everyBuiltIn, loadScenarios } from '../../src/run/load-scenarios.ts';
import { clusterFile } from '../../src/cluster/external/cluster-file.ts';
import { cliPage } from './cli.ts';
import { composeFile } from './compose.ts';
import { drillsPage } from './drills.ts';
import { faultsPage } from './faults.ts';
import { formatted } from './format.ts';
import { readMeasured } from '../../src/run/measured.ts';

/** The text of every generated document, by path. */
export async function documents(): Promise<ReadonlyMap<string, string>> {
  const drills = await loadScenarios([everyBuiltIn]);
  const texts = new Map([
    ...[3, 5, 7].map((size) => [`compose/${size}.yaml`, composeFile(size)] as const),
    ['docs/cli.md', await cliPage()],
    ['docs/cluster.schema.json', JSON.stringify(z.toJSONSchema(clusterFile))],
    ['docs/gameday.schema.json', JSON.stringify(z.toJSONSchema(planSchema, { io: 'input' }))],
    ['docs/drills.md', drillsPage(drills, readMeasured())],
    ['docs/faults.md', faultsPage(faultKinds)],
    ['docs/journal.schema.json', JSON.stringify(z.toJSONSchema(journalEvent))],
    ['docs/matrix.schema.json', JSON.stringify(z.toJSONSchema(matrixJson))],
    ['docs/run.schema.json', JSON.stringify(z.toJSONSchema(runJson))],
  ]);
  const pretty = [...texts].map(
    async ([path, text]) => [path, await formatted(path, text)] as const,
  );
  return new Map(await Promise.all(pretty));
}
