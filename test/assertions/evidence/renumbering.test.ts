import { expect, test } from 'vitest';
import { durable } from '../../../src/assertions/durable.ts';
import type { WatchRecord } from '../../../src/record/history/operation.ts';
import { put, putEvent, runOf, stream } from '../../fixtures/run-builder.ts';

/** A watcher of all keys that receives these values of `k`, from revision 2 on. */
const watcher = (member: string, values: readonly string[]): WatchRecord[] =>
  stream(
    member,
    values.map((value, index) => putEvent('k', 2 + index, value)),
  );

/** m1 acknowledges a, b and c. */
const judged = (...watchers: WatchRecord[][]) =>
  durable().judge(
    runOf({
      operations: ['a', 'b', 'c'].map((value, index) => put('k', 2 + index, { at: index }, value)),
      watch: watchers.flat(),
    }),
  );

test('writes that members only number differently are not lost, but the check fails', () => {
  const verdict = judged(watcher('m2', ['x', 'a', 'b', 'c']), watcher('m1', ['a', 'b', 'c']));
  expect(verdict).toMatchObject({ status: 'violated', counts: { lost: 0 }, measurements: [] });
  expect(verdict.summary).toContain('is revision 2 on m1 and 3 on m2');
});

test('the write that a member lacks is lost, although the later ones move up', () => {
  const verdict = judged(watcher('m2', ['b', 'c']), watcher('m1', ['a', 'b', 'c']));
  expect(verdict).toMatchObject({ status: 'violated', counts: { lost: 1 } });
});

test('a write that all members apply twice does not excuse a loss', () => {
  const verdict = judged(watcher('m2', ['a', 'a', 'x']), watcher('m1', ['a', 'a', 'x']));
  expect(verdict).toMatchObject({ status: 'violated', counts: { lost: 2 } });
});
