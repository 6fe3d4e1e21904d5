import { describeExternal } from '../../src/cluster/external/limits.ts';
import type { FaultFamily, FaultKind } from '../../src/faults/define-fault.ts';
import { code, entries, functionOf, linkTo, table } from './markdown.ts';
import { parameterTable } from './parameters.ts';
import type { Declared } from './source.ts';

const families: Record<FaultFamily, string> = {
  network: 'Network',
  disk: 'Disk',
  process: 'Process',
  resources: 'CPU, memory and files',
  time: 'Time',
};

const reverted: Record<FaultKind['undo'], string> = {
  leased: 'automatically within 10 s',
  repaired: 'by `drill clean` or `drill fault heal`',
  irreversible: 'never (rebuild the member, or start a new cluster)',
};

const places: Record<FaultKind['on'], string> = {
  member: 'member',
  members: 'members',
  links: 'targets, towards',
};

/** Every fault with its function, requirements and parameters. */
export function faultsPage(kinds: readonly FaultKind[], exported: readonly Declared[]): string[] {
  const overview = kinds.map(({ name, summary, undo }) => [linkTo(name), summary, undo]);
  const sections = Object.entries(families).flatMap(([family, title]) => [
    `## ${title}`,
    ...kinds.filter((kind) => kind.family === family).flatMap(section),
  ]);
  return [
    '# Faults',
    'Run `drill fault inject FAULT --on RUN`, or pass the result of its function to `cluster.inject` in a [scenario](api.md). ' +
      'The options of the function are the parameters of `--set`. `members`, `targets` and `towards` are lists of members.',
    'drill verifies that each fault takes effect, checks once a second that it is still active, and ' +
      'verifies after the revert that everything is as before. If drill dies, the fault is reverted:',
    Object.entries(reverted)
      .map(([undo, how]) => `- **${undo}**: ${how}`)
      .join('\n'),
    table(['fault', 'what it does', 'if drill dies'], overview),
    ...sections,
    '## Other exports',
    entries(exported.filter(({ name }) => !kinds.some((kind) => functionOf(kind.name) === name))),
  ];
}

const section = (kind: FaultKind): string[] => [
  `### ${kind.name}`,
  [
    kind.summary.slice(0, -1),
    `Requires ${kind.needs}`,
    `Undo: ${kind.undo}`,
    ...describeExternal(kind),
  ]
    .map((sentence) => `${sentence}.`)
    .join(' '),
  `In a scenario: ${code(usageOf(kind))}`,
  ...parameterTable(kind.parameters),
];

function usageOf({ name, on, parameters }: FaultKind): string {
  const options = Object.keys(parameters).length === 0 ? '' : ', options?';
  return `${functionOf(name)}(${places[on]}${options})`;
}
