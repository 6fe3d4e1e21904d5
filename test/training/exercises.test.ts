import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { exerciseOf, exercises } from '../../src/training/exercises.ts';
import type { Scene } from '../../src/training/exercise.ts';

const all = Object.entries(exercises);

test('every file in `exercises` is listed under its name', () => {
  const files = globSync('src/training/exercises/*.ts').map((path) => basename(path, '.ts'));
  expect(Object.keys(exercises).toSorted()).toEqual(files.toSorted());
});

test.each(all)('%s has a wrong fix that loses data while its health is green', (_, exercise) => {
  expect(exercise.wrongFixes.filter(({ losesData }) => losesData).length).toBeGreaterThan(0);
});

test.each(all)('%s gives hints in every situation', (_, { hints }) => {
  expect(hints.at(-1)?.when).toBeUndefined();
  expect(hints.every(({ say }) => say.length > 1)).toBe(true);
});

test('an unknown exercise is refused with the nearest name', () => {
  expect(() => exerciseOf('lost-qorum')).toThrow('did you mean `lost-quorum`?');
  expect(() => exerciseOf('backup')).toThrow('There is no exercise `backup`. See');
});

test.for([
  ['was executed', '40'],
  ['was not', '20'],
] as const)(
  'every session of writes-refused must stay if the refused write %s',
  async ([, last]) => {
    let revision = 0;
    const value = last.padEnd(64 * 1024, '.');
    const perform = async ({ kind }: { kind: string }) =>
      kind === 'range' || ++revision <= 40
        ? { status: 'ok', result: { kind, revision, kvs: [{ value }] } }
        : { status: 'unknown', error: { message: 'database space exceeded' } };
    const scene = { cluster: { leader: async () => ({ client: { perform } }) }, nowMs: () => 1 };
    const { written } = await exerciseOf('writes-refused').break(scene as unknown as Scene);
    expect(written?.get('sessions/1')?.value).toMatch(/^21\./);
    expect(written?.get('sessions/0')?.value).toBe(value);
  },
);
