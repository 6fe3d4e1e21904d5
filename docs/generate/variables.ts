import { code, table } from './markdown.ts';
import { fieldsOf } from './source.ts';

export const variablesPage = (): string[] => [
  '# Environment variables',
  'A flag overrides its variable.',
  table(
    ['variable', 'what it does'],
    fieldsOf('src/lib/variables.d.ts', 'Variables').map(({ name, doc }) => [code(name), doc]),
  ),
];
