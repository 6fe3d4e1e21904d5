import { formatDuration } from '../../src/lib/duration.ts';
import type { Parameter, ParameterTable } from '../../src/lib/parameters.ts';
import { table } from './markdown.ts';

/** The table of parameters; empty if there are none. */
export function parameterTable(parameters: ParameterTable): string[] {
  const rows = Object.entries(parameters).map(([name, parameter]) => [
    `\`${name}\``,
    allowed(parameter),
    `\`${String(parameter.default)}\``,
    parameter.help,
  ]);
  return rows.length === 0 ? [] : [table(['`--set`', 'takes', 'default', 'what it is'], rows)];
}

function allowed(parameter: Parameter): string {
  switch (parameter.kind) {
    case 'choice':
      return parameter.choices.map((choice) => `\`${choice}\``).join(', ');
    case 'names':
      return `\`all\`, or some of ${parameter.choices.map((choice) => `\`${choice}\``).join(', ')}`;
    case 'duration': {
      const { rangeMs } = parameter;
      if (!rangeMs) return 'a duration such as `10s`';
      return `${formatDuration(rangeMs.min)} to ${formatDuration(rangeMs.max)}`;
    }
    case 'integer':
      return `${parameter.min} to ${parameter.max}`;
    case 'version':
      return 'a version such as `3.6.16`';
    case 'name':
      return 'a name';
    case 'flag':
      return '`true`, `false`';
  }
}
