import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { JudgeInput } from '../../src/checker/input.ts';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { PropertyResult } from '../../src/checker/result.ts';
import { ampleBudget } from './support/budget.ts';

/** The expected state, or the first finding: kind, message and operations. */
type Expected = string | readonly [kind: string, message: string, operations: readonly number[]];

interface Golden extends JudgeInput {
  readonly title: string;
  readonly expect: Readonly<Record<string, Expected>>;
}

const folder = join(import.meta.dirname, '../golden');

describe('golden histories', () => {
  test.each(readdirSync(folder))('%s', (file) => {
    const golden = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Golden;
    const results = judgeHistory(golden, ampleBudget());
    const found = results
      .filter(({ property }) => property in golden.expect)
      .map((result) => [result.property, essence(result)]);
    expect(Object.fromEntries(found)).toEqual(golden.expect);
    const violated = results.filter(({ state }) => state === 'illegal');
    const listed = violated.filter(({ property }) => property in golden.expect);
    expect(violated).toEqual(listed);
  });
});

test('a deletion that is missing at the start of a watch has that kind if etcd may have compacted by itself', () => {
  const golden = JSON.parse(readFileSync(join(folder, 'lost-delete-event.json'), 'utf8')) as Golden;
  const operations = [...golden.operations].filter(({ request }) => request.kind !== 'compact');
  const kindWith = (autoCompaction: boolean) =>
    judgeHistory({ ...golden, operations, autoCompaction }, ampleBudget())
      .filter(({ property }) => property === 'watch.reliable')
      .map((result) => essence(result)[0]);
  expect(kindWith(false)).toEqual(['event-missing']);
  expect(kindWith(true)).toEqual(['compacted-deletion-missing']);
});

function essence(result: PropertyResult): Expected {
  if (result.state !== 'illegal') return result.state;
  const { kind, message, operations } = result.first;
  return [kind, message, operations];
}
