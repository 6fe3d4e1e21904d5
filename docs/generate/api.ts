import { clusterSpec } from '../../src/cluster/spec.ts';
import { loadSchema } from '../../src/load/spec.ts';
import { entries } from './markdown.ts';
import { schemaTable } from './schema.ts';
import { type Declared, docOf, fieldsOf } from './source.ts';

/** What a scenario declares, what its timeline gets, and what it can import. */
export const apiPage = (exported: ReadonlyMap<string, readonly Declared[]>): string[] => [
  '# Scenario API',
  `\`\`\`ts
import { elects, kill, ridesOut, scenario } from 'etcd-drill';

export default scenario(
  { summary: 'Kill the leader.', assertions: [elects(), ...ridesOut({ within: '10s' })] },
  async ({ cluster, load }) => {
    {
      await using _ = await cluster.inject(kill([await cluster.leader()]));
      await load.run('10s');
    }
    await cluster.converges({ within: '15s' });
  },
);
\`\`\``,
  'The first argument is the definition, and the function gets the stage. [Faults](faults.md) and [checks](checks.md) ' +
    "have their own pages. Durations need a unit, such as `'5s'`; a number is in milliseconds. The package's type " +
    'declarations have the exact types.',
  '## Definition',
  '`cluster`, `load`, `assertions`, `images` and `external` may be functions of the parameters.',
  entries(fieldsOf('src/run/scenario.ts', 'Definition')),
  '## Fields of `cluster`',
  '`drill run --cluster FIELD=VALUE` and `drill up --set FIELD=VALUE` set them, too. Without a default here, etcd uses its own.',
  schemaTable(clusterSpec, fieldsOf('src/cluster/spec.ts', 'clusterSpec')),
  '## Fields of `load`',
  '`false` switches a part of the load off: `load: { defrag: false }`.',
  schemaTable(loadSchema, [
    ...fieldsOf('src/load/spec.ts', 'parts'),
    ...fieldsOf('src/load/spec.ts', 'loadSchema'),
  ]),
  docOf('src/load/spec.ts', 'operationKinds'),
  '## Stage',
  'Besides these, the stage has `parameters`, with durations in milliseconds.',
  entries(fieldsOf('src/run/stage.ts', 'Stage')),
  '## Cluster',
  entries([
    ...fieldsOf('src/cluster/cluster.ts', 'Cluster'),
    ...fieldsOf('src/cluster/membership.ts', 'Membership'),
  ]),
  '## Member',
  entries([
    ...fieldsOf('src/cluster/fault.ts', 'FaultTarget').filter(
      ({ name }) => name === 'name' || name === 'address',
    ),
    ...fieldsOf('src/cluster/member.ts', 'Member'),
  ]),
  '## Client',
  "`client(member)` of the stage sends recorded requests, such as `{ kind: 'put', key: 'drill/a', value: '1' }`. " +
    'The [history](formats.md#history) lists their kinds and fields.',
  entries(fieldsOf('src/load/recorded-client.ts', 'RecordedClient')),
  '## Watch',
  "`watch(member, { key: 'drill/a' })` of the stage returns it.",
  entries(fieldsOf('src/run/stage.ts', 'StageWatch')),
  ...[...exported]
    .filter(([heading]) => heading !== 'Faults' && heading !== 'Checks')
    .flatMap(([heading, declared]) => [`## ${heading}`, entries(declared)]),
];
