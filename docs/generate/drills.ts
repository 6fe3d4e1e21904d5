import type { Assertion } from '../../src/assertions/assertion.ts';
import { generalAssertions } from '../../src/assertions/registry.ts';
import { readParameters } from '../../src/lib/parameters.ts';
import { assertionsOf } from '../../src/run/judge.ts';
import type { LoadedScenario } from '../../src/run/load-scenarios.ts';
import { linkTo, settings, table } from './markdown.ts';
import type { MeasuredRun } from '../../src/run/measured.ts';
import { needsOf } from './needs.ts';
import { parameterTable } from './parameters.ts';

const withCompose = 'an [application](../application.md) with a Compose file';

/** One line per drill, with time and requirements as measured. */
function drillsTable(
  drills: readonly LoadedScenario[],
  measured: ReadonlyMap<string, MeasuredRun>,
): string {
  const rows = drills.map(({ name, scenario: { definition } }) => {
    const run = measured.get(name);
    return [
      linkTo(name),
      definition.summary,
      definition.control ? settings(definition.control.set) : '',
      run ? `${run.seconds} s` : '',
      definition.breaksClients ? withCompose : ((run && needsOf(run)) ?? ''),
    ];
  });
  const columns = [
    'what it does, and what must hold',
    'control',
    'time with `--short`',
    'requires',
  ];
  return table(['drill', ...columns], rows);
}

/** Every drill with its explanation, checks, parameters and control. */
export function drillsPage(
  drills: readonly LoadedScenario[],
  measured: ReadonlyMap<string, MeasuredRun>,
): string[] {
  return [
    '# Drills',
    'Each drill has the [checks of every drill](checks.md#in-every-drill), and its own. Their limits are in milliseconds, with the default ' +
      'parameters. A control is a setting that must make the drill fail, which shows that its checks work.',
    drillsTable(drills, measured),
    powerCuts,
    ...drills.flatMap(drillSection),
  ];
}

const powerCuts = `## Power cuts in any drill

\`--power-cuts 20\` copies all disks at 20 random moments of a drill. At the end it starts a cluster from each copy and
looks for every write that was acknowledged before. So power cuts also happen during elections, defragmentations,
compactions, upgrades and changes of members:

\`\`\`sh
drill run rolling-upgrade --power-cuts 20
\`\`\`

Cuts with files that the drill itself deleted or corrupted are left out. Each cut adds about half a second. The kernel of the Docker host needs XFS; \`drill doctor\` shows whether it has it.`;

function drillSection(drill: LoadedScenario): string[] {
  const { name, scenario } = drill;
  const {
    summary,
    teaches,
    parameters = {},
    matrix,
    short,
    control,
    withoutPowerCuts,
    withoutKubernetes,
  } = scenario.definition;
  return [
    `## ${name}`,
    summary,
    ...(teaches === undefined ? [] : [teaches]),
    `Runs on ${(matrix?.members ?? [3]).join(', ')} members. Checks: ${ownChecks(drill).join(', ')}.`,
    ...parameterTable(parameters),
    ...(short && Object.keys(short).length > 0 ? [`\`--short\` sets ${settings(short)}.`] : []),
    ...(control
      ? [
          `\`--control\` sets ${settings(control.set)}. The drill must then fail ` +
            `(${control.violates.map((one) => `\`${one}\``).join(' or ')}), because ${control.because}.`,
        ]
      : []),
    ...(withoutPowerCuts ? [`\`--power-cuts\` does not apply: ${withoutPowerCuts}.`] : []),
    ...(withoutKubernetes ? [`\`--kubernetes\` is refused: ${withoutKubernetes}.`] : []),
  ];
}

/** The drill's checks beyond those of every drill, with its default parameters. */
function ownChecks({ name, source, scenario }: LoadedScenario): string[] {
  const parameters = readParameters(name, scenario.definition.parameters ?? {}, []);
  const general = new Set(generalAssertions.map((make) => withOptions(make())));
  return assertionsOf({ drill: name, source, scenario, parameters, members: 3 })
    .map(withOptions)
    .filter((check) => !general.has(check));
}

function withOptions({ name, options }: Assertion): string {
  const given = Object.entries(options).map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return given.length === 0 ? `\`${name}\`` : `\`${name}\` (${given.join(', ')})`;
}
