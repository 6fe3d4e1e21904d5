import type { Assertion } from '../../src/assertions/assertion.ts';
import {
  chosen,
  generalAssertions,
  kubernetesAssertions,
  probeChecks,
} from '../../src/assertions/registry.ts';
import { rehearsalAssertions } from '../../src/assertions/rehearsal-checks.ts';
import { code, entries, functionOf, linkTo, table } from './markdown.ts';
import { optionsOf } from './schema.ts';
import type { Declared } from './source.ts';

/** Every check, and how a scenario calls those that it can choose. */
export function checksPage(exported: readonly Declared[]): string[] {
  const checks = chosen.toSorted((one, other) => one.check.localeCompare(other.check, 'en'));
  const sections = checks.flatMap(({ check, title, schema }) => {
    const own = exported.find(({ name }) => name === functionOf(check));
    if (!own) throw new Error(`src/index.ts does not export the check ${check}.`);
    const usage = own.usage === own.name ? `${own.name}(${optionsOf(schema)})` : own.usage;
    return [`### ${check}`, `${title}: ${code(usage)}`, own.doc];
  });
  return [
    '# Checks',
    'A check reads the recorded run, so `drill check RUN` gives the same verdict later. Reports, `run.json` and ' +
      '`--accepted` use the names below.',
    '## In every drill',
    titles(generalAssertions),
    'drill does not record `more` in the answer to a range. Only `access` checks whether an error was justified: ' +
      '`requested lease not found` for a live lease fails no check. `compaction.monotone` covers single reads, not ' +
      'reads inside transactions.',
    '## With `--kubernetes`',
    titles(kubernetesAssertions),
    '## With an application',
    'Its [probes](../application.md) choose them.',
    table(
      ['check', 'what must hold'],
      probeChecks.map(({ check, title }) => [code(check), title]),
    ),
    '## In a rehearsal',
    titles(rehearsalAssertions),
    '## For scenarios',
    'List their functions in `assertions`. `ridesOut` and `sound` among the [steps](api.md#steps) return the usual sets.',
    table(
      ['check', 'what must hold'],
      checks.map(({ check, title }) => [linkTo(check), title]),
    ),
    ...sections,
    '## Other exports',
    entries(exported.filter(({ name }) => !checks.some(({ check }) => functionOf(check) === name))),
  ];
}

const titles = (checks: readonly (() => Assertion)[]): string =>
  table(
    ['check', 'what must hold'],
    checks.map((make) => make()).map(({ name, title = name }) => [code(name), title]),
  );
