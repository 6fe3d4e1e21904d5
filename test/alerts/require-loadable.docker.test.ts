import { expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { readRules, type RuleFile } from '../../src/alerts/read-rules.ts';
import { requireLoadable } from '../../src/alerts/require-loadable.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const groupsWith = (fields: string) => `groups: [{ name: a, rules: [{ alert: Down, ${fields} }] }]`;

async function load(text: string, changed: Partial<RuleFile> = {}): Promise<void> {
  using folder = temporaryFolder();
  const program = await findPrometheus(await connectEngine({ env: process.env }), (_, work) =>
    work(),
  );
  const rules = readRules(written(folder.path, text, 'rules.yaml'));
  await requireLoadable(program, { ...rules, ...changed });
}

test('Prometheus gets its own file as it is, but not one for another tool', async () => {
  const misspelt = groupsWith('expr: up == 0, anotations: ');
  await expect(load(misspelt)).rejects.toThrow(/rules\.yaml: .*field anotations not found/);
  await expect(load(groupsWith('expr: up == 0'))).resolves.toBeUndefined();
  await expect(load(`namespace: a\n${groupsWith('expr: up == 0')}`)).resolves.toBeUndefined();
});

test('a PrometheusRule may have the `partial_response_strategy` of Thanos, but a rule file may not', async () => {
  const groups = groupsWith('expr: up == 0').replace(
    'rules:',
    'partial_response_strategy: warn, $&',
  );
  await expect(load(`kind: PrometheusRule\nspec: { ${groups} }`)).resolves.toBeUndefined();
  await expect(load(groups)).rejects.toThrow('field partial_response_strategy not found');
});

// Only some releases of Prometheus take the name of an alias for the query.
test('refuses a file in which Prometheus finds another query', () =>
  expect(
    load(groupsWith('expr: up == 0'), { original: Buffer.from(groupsWith('expr: down')) }),
  ).rejects.toThrow('reads `Down: down` where the file means `Down: up == 0`'));

test('the order of groups does not matter, which changes with names that are numbers', async () => {
  const groups = ['02', '10'].map(
    (name) => `{ name: ${name}, rules: [{ alert: A, expr: up == ${name} }] }`,
  );
  await expect(load(`groups: [${groups.join()}]`)).resolves.toBeUndefined();
});
