import { readFileSync } from 'node:fs';
import type { z } from 'zod';
import { applicationFile, probeFields } from '../../src/application/application-file.ts';
import { headerSchema } from '../../src/backup/continuous/files/header.ts';
import { manifestSchema } from '../../src/backup/take/manifest.ts';
import { clusterFile } from '../../src/cluster/external/cluster-file.ts';
import { planSchema } from '../../src/gameday/plan.ts';
import { extensionKey } from '../../src/lib/read-yaml.ts';
import { journalEvent } from '../../src/record/journal/events.ts';
import { runJson } from '../../src/report/formats/run-json.ts';
import { acceptedFields } from '../../src/report/matrix/accepted.ts';
import { matrixJson } from '../../src/report/matrix/matrix-json.ts';
import { drillConfig } from '../../src/run/config.ts';
import { table } from './markdown.ts';
import { outputSections } from './output.ts';
import { schemaTable } from './schema.ts';
import { fieldsOf } from './source.ts';

/** Editors should accept what drill does. */
const withAnchors = (schema: z.ZodType): z.ZodType =>
  schema.meta({ ...schema.meta(), patternProperties: { [extensionKey.source]: {} } });

/** The files that have a JSON schema, by its name in `docs/`. */
export const schemas = {
  cluster: {
    schema: withAnchors(clusterFile),
    io: 'output',
    file: '[A cluster file](#cluster-file)',
  },
  application: {
    schema: withAnchors(applicationFile),
    io: 'input',
    file: '[An application file](#application-file)',
  },
  gameday: {
    schema: withAnchors(planSchema),
    io: 'input',
    file: '[The plan of a game day](#plan-of-a-game-day)',
  },
  run: {
    schema: runJson,
    io: 'output',
    file: '`run.json`: the result, figures and checks of a run',
  },
  journal: {
    schema: journalEvent,
    io: 'output',
    file: '`journal.jsonl`: the events of a run, one per line',
  },
  matrix: { schema: matrixJson, io: 'output', file: '`matrix.json`: the result of several runs' },
} as const;

export const formatsPage = (): string[] => [
  '# File formats',
  'All text files are UTF-8. Editors and validators can use these JSON schemas:',
  table(
    ['file', 'schema'],
    Object.entries(schemas).map(([name, { file }]) => [
      file,
      `[${name}.schema.json](../${name}.schema.json)`,
    ]),
  ),
  'In cluster files, application files and plans, drill ignores keys at the top level that begin with `x-`. Use them for YAML anchors.',
  '## Configuration',
  '`drill.config.ts` (or `.mts`, `.js`, `.mjs`) exports `defineConfig({ … })` with defaults for `drill run`. Flags override them.',
  schemaTable(drillConfig, fieldsOf('src/run/config.ts', 'drillConfig')),
  '## Cluster file',
  '`drill attach --save FILE` writes this YAML file, and `--on FILE` reads it.',
  schemaTable(clusterFile),
  '## Application file',
  'A YAML file for `--app`. Its paths and commands are relative to its folder.',
  schemaTable(applicationFile),
  'Each probe has these fields:',
  schemaTable(probeFields),
  '## Plan of a game day',
  'A YAML file for `drill gameday`. Its paths are relative to the plan.',
  schemaTable(planSchema),
  '## Accepted bugs',
  '`--accepted FILE` reads a YAML list of known etcd bugs that do not fail a result. Each needs `check`, `issue` or `drills`.',
  schemaTable(acceptedFields, fieldsOf('src/report/matrix/accepted.ts', 'acceptedFields')),
  '## Manifest of a backup',
  '`drill backup` writes `NAME.db`, an ordinary etcd snapshot, and this manifest as `NAME.db.json`.',
  schemaTable(manifestSchema, fieldsOf('src/backup/take/manifest.ts', 'manifestSchema')),
  ...outputSections(),
  '## Files of changes',
  '`drill backup --follow` writes `changes/etcd-TIME-rREVISION.changes` beside the full backups. A file consists of frames. Each has three big-endian numbers of 32 bits, and then its content: the length of the content, the CRC-32 of these four bytes, and the CRC-32 of the content. The first frame is JSON:',
  schemaTable(headerSchema, fieldsOf('src/backup/continuous/files/header.ts', 'headerSchema')),
  readFileSync('docs/generate/changes.md', 'utf8'),
  readFileSync('docs/generate/history.md', 'utf8'),
];
