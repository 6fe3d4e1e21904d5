import { expect, test } from 'vitest';
import { isBeingDeleted } from '../../../src/backup/recover/being-deleted.ts';
import type { KeyValue } from '../../../src/record/history/operation.ts';
import { textChangeLog } from '../../fixtures/text-change-log.ts';

const markedJson = '{"apiVersion":"v1","metadata":{"deletionTimestamp":"2026-12-21T00:00:00Z"}}';

const deletion = (key: string, modRevision: number) =>
  ({ type: 'delete', key, modRevision }) as const;

test('keeps the newest changes, and finds where the last deletions began', () => {
  const log = textChangeLog();
  for (const revision of [10, 2000, 2500, 3400]) log.add(deletion(`/a/${revision}`, revision));
  log.add(deletion('/a/z', 3400));
  expect(log.beginOfLast()).toBe(2000);
  expect(log.changes()).toBe(4);
  expect(log.newest('deleted')[0]).toEqual({
    revision: 3400,
    kind: 'deleted',
    keys: 2,
    first: '/a/3400',
    last: '/a/z',
  });
  for (let revision = 5000; revision < 5100; revision += 1) log.add(deletion('/a/x', revision));
  expect(log.newest('deleted').length).toBe(20);
  expect(log.changes()).toBe(104);
});

test('a deletion begins where Kubernetes marks the object, in JSON or protobuf', () => {
  const created = 'k8s\0B\x08\x08\x80\xf1\xa2\xca\x06\x10\0';
  const marked = [markedJson, `${created}J\x08\x08`];
  const begins = [...marked, created, '{"metadata":{"deletionTimestamp":null}}'].map((value) => {
    const log = textChangeLog();
    const key = '/registry/namespaces/a';
    log.add({ type: 'put', kv: { key, value, createRevision: 1, modRevision: 33, version: 2 } });
    log.add(deletion(key, 49));
    return log.beginOfLast();
  });
  expect(begins).toEqual([33, 33, 49, 49]);
});

test.for([
  '{"metadata":{"deletionTimestamp":"2027-01-01T00:00:00Z"}}',
  '{"apiVersion":"v1","metadata":{"deletionTimestamp":"0001-01-01T00:00:00Z"}}',
  '{"user":"ann","deletionTimestamp":"2027-01-01"}',
  `{"metadata":{"name":"a"},"status":{"object":${markedJson}}}`,
  `k8s\0a ConfigMap with ${markedJson}`,
])('%j is not being deleted', (value) => expect(isBeingDeleted(Buffer.from(value))).toBe(false));

test('counts keys with a lease apart, and new keys not at all', () => {
  const log = textChangeLog();
  const kv = { key: '/a', value: '', createRevision: 1, modRevision: 2, version: 1 };
  log.add({ type: 'put', kv });
  log.add({ ...deletion('/a', 3), prev: { ...kv, lease: '7' } });
  expect([log.changes(), log.expired()]).toEqual([0, 1]);
  log.add({ type: 'put', kv: { ...kv, version: 2, modRevision: 4 } });
  expect(log.newest('changed')).toMatchObject([{ revision: 4, keys: 1 }]);
});

test('an earlier deletion does not hide what was written after it', () => {
  const log = textChangeLog();
  const remove = (key: string, writtenAt: number, at: number): void => {
    const prev = { key, value: '', createRevision: 2, modRevision: writtenAt, version: 1 };
    log.add({ ...deletion(key, at), prev });
  };
  remove('/test', 3, 4);
  expect([log.beginOfLast(), log.isSplit()]).toEqual([4, false]);
  const write = (key: string, at: number): void =>
    log.add({
      type: 'put',
      kv: { key, value: '', createRevision: at, modRevision: at, version: 1 },
    });
  write('/new', 6);
  for (const key of ['/a', '/b', '/c']) remove(key, 2, 7);
  remove('/new', 6, 7);
  expect([log.beginOfLast(), log.isSplit()]).toEqual([7, true]);
  write('/lock', 8);
  remove('/lock', 8, 9);
  expect(log.beginOfLast()).toBe(7);
  remove('/later', 10, 5000);
  expect([log.beginOfLast(), log.isSplit()]).toEqual([5000, false]);
});

/** Takes one step for each revision, from 1 on: `put`, `mark` or `remove`, and a key below /registry/. */
function inKubernetes(...steps: readonly string[]) {
  const log = textChangeLog();
  const stored = new Map<string, KeyValue>();
  for (const [index, step] of steps.entries()) {
    const [verb, name] = step.split(' ');
    const [key, modRevision] = [`/registry/${name}`, index + 1];
    const before = stored.get(key);
    const prev = before && { prev: before };
    const value = verb === 'mark' ? markedJson : '{}';
    const kv = { key, value, createRevision: 1, modRevision, version: before ? 2 : 1 };
    log.add({ ...(verb === 'remove' ? deletion(key, modRevision) : { type: 'put', kv }), ...prev });
    stored.set(key, kv);
  }
  return steps[(log.beginOfLast() ?? 0) - 1];
}

const all = (verb: string, ...names: string[]) => names.map((name) => `${verb} ${name}`);
const pods = ['pods/shop/a', 'pods/shop/b'];
const maps = ['configmaps/shop/a', 'configmaps/shop/b', 'configmaps/shop/c'];

test.for([
  ['is gone', ['mark pods/web/a', 'mark pods/web/a', 'remove pods/web/a']],
  ['is stuck', ['mark pods/web/a']],
  ['is a stuck namespace', ['mark namespaces/web']],
] as const)('an object that was marked earlier and %s hides no later writes', ([, steps]) => {
  const before = [...all('put', 'namespaces/shop', 'namespaces/web', 'pods/web/a'), ...steps];
  const written = [...before, ...all('put', ...pods, ...maps)];
  expect(inKubernetes(...written, ...all('remove', ...maps))).toBe('remove configmaps/shop/a');
  expect(inKubernetes(...written, ...all('mark', ...pods), ...all('remove', ...pods))).toBe(
    'mark pods/shop/a',
  );
  expect(inKubernetes(...written, 'mark namespaces/shop', ...all('remove', ...maps))).toBe(
    'mark namespaces/shop',
  );
});

test('the deletion of a namespace stays one, whatever is written and deleted meanwhile', () => {
  const begin = inKubernetes(
    ...all('put', 'namespaces/shop', ...maps),
    'mark namespaces/shop',
    'put pods/web/a',
    'remove pods/web/a',
    ...all('put', ...maps),
    ...all('remove', ...maps, 'namespaces/shop'),
  );
  expect(begin).toBe('mark namespaces/shop');
});

const [a = '', b = '', c = ''] = all('remove', ...maps);
test.for([
  ['one was written just before', ['put jobs/x', 'remove jobs/x', `put ${maps[2]}`, a, b, c]],
  [
    'another is written meanwhile',
    ['put jobs/x', 'remove jobs/x', `put ${maps[2]}`, a, 'put jobs/y', b, c],
  ],
  ['another comes and goes', [a, 'put jobs/x', b, c, 'remove jobs/x']],
] as const)('keys that are deleted one by one stay together if %s', ([, steps]) => {
  const more = ['configmaps/shop/d'];
  const before = all('put', ...maps, ...more);
  const during = steps.flatMap((step) => (step === a ? [step, ...all('remove', ...more)] : step));
  expect(inKubernetes(...before, ...during)).toBe(a);
});
