import { exercises } from '../../src/training/exercises.ts';
import { code, table } from './markdown.ts';
import { fieldsOf } from './source.ts';

/** Only what the trainee is told at the start, so that the page gives nothing away. */
export const exercisesPage = (): string[] => [
  '# Exercises',
  '`drill train EXERCISE` breaks a cluster for you to repair. The debriefing tells the cause and the solutions.',
  table(
    ['exercise', 'topic', 'level', 'what people notice'],
    Object.entries(exercises).map(([name, { topic, level, title }]) => [
      code(name),
      topic,
      String(level),
      title,
    ]),
  ),
  `Level ${fieldsOf('src/training/exercise.ts', 'Exercise').find(({ name }) => name === 'level')?.doc}`,
];
