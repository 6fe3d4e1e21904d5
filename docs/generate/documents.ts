import { z } from 'zod';
import { faultKinds } from '../../src/faults/registry.ts';
import { everyBuiltIn, loadScenarios } from '../../src/run/load-scenarios.ts';
import { readMeasured } from '../../src/run/measured.ts';
import { apiPage } from './api.ts';
import { checksPage } from './checks.ts';
import { commandsPage } from './commands.ts';
import { composeFile } from './compose.ts';
import { drillsPage } from './drills.ts';
import { exercisesPage } from './exercises.ts';
import { faultsPage } from './faults.ts';
import { formatted } from './format.ts';
import { formatsPage, schemas } from './formats.ts';
import { rulesPage } from './rules.ts';
import { publicExports } from './source.ts';
import { variablesPage } from './variables.ts';

const notice = '<!-- Generated from src by `npm run docs`. Do not edit. -->';

/** The text of every generated document, by path. */
export async function documents(): Promise<ReadonlyMap<string, string>> {
  const exported = publicExports();
  const pages = {
    commands: await commandsPage(),
    drills: drillsPage(await loadScenarios([everyBuiltIn]), readMeasured()),
    faults: faultsPage(faultKinds, exported.get('Faults') ?? []),
    checks: checksPage(exported.get('Checks') ?? []),
    rules: rulesPage(),
    exercises: exercisesPage(),
    api: apiPage(exported),
    variables: variablesPage(),
    formats: formatsPage(),
  };
  const texts = [
    ...[3, 5, 7].map((size) => [`compose/${size}.yaml`, composeFile(size)] as const),
    ...Object.entries(pages).map(
      ([name, blocks]) => [`docs/reference/${name}.md`, [notice, ...blocks].join('\n\n')] as const,
    ),
    ...Object.entries(schemas).map(
      ([name, { schema, io }]) =>
        [`docs/${name}.schema.json`, JSON.stringify(z.toJSONSchema(schema, { io }))] as const,
    ),
  ];
  const pretty = texts.map(async ([path, text]) => [path, await formatted(path, text)] as const);
  return new Map(await Promise.all(pretty));
}
