import { describeExternal } from '../../src/cluster/external/limits.ts';
import type { FaultFamily, FaultKind } from '../../src/faults/define-fault.ts';
import { table } from './markdown.ts';
import { parameterTable } from './parameters.ts';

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

/** Every fault with its requirements and parameters. */
export function faultsPage(kinds: readonly FaultKind[]): string {
  const overview = kinds.map(({ name, summary, undo }) => [
    `[\`${name}\`](#${name})`,
    summary,
    undo,
  ]);
  const sections = Object.entries(families).flatMap(([family, title]) => [
    `## ${title}`,
    ...kinds.filter((kind) => kind.family === family).flatMap(section),
  ]);
  return [
    '# Faults',
    'Run `drill fault inject <fault> --on <run>`, or call the function of the same name in a drill file.',
    'drill verifies that each fault takes effect, checks once a second that it is still active, and ' +
      'verifies after the revert that everything is as before. If drill dies, the fault is reverted:',
    Object.entries(reverted)
      .map(([undo, how]) => `- **${undo}**: ${how}`)
      .join('\n'),
    table(['fault', 'what it does', 'if drill dies'], overview),
    ...sections,
    '_Generated from `src/faults` by `npm run docs`._',
  ].join('\n\n');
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
  ...parameterTable(kind.parameters),
];
