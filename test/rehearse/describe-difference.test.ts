import { expect, test } from 'vitest';
import { describeDifference } from '../../src/rehearse/describe-difference.ts';
import type { StoredKeyValue } from '../../src/etcd/key-value.ts';

const key = Buffer.from('/registry/secrets/default/token\u001B[31m');
const kv = (value: string): StoredKeyValue => ({
  key,
  value: Buffer.from(value),
  createRevision: 3,
  modRevision: 9,
  version: 2,
  lease: 0n,
});
const lost = { kind: 'lost', key, inFile: kv('hunter2') } as const;
const changed = { kind: 'changed', key, inFile: kv('hunter2'), served: kv('other') } as const;
const extra = { kind: 'extra', key, served: kv('other') } as const;
const others = { keys: 0, bytes: 0 };
const prefixes = { rows: [{ prefix: '/registry/secrets/', keys: 30, bytes: 900 }], others };

test('describes a difference without the key name and value', () => {
  expect([lost, changed, extra].map((one) => describeDifference(one, prefixes, false))).toEqual([
    'A key with prefix "/registry/secrets/" is lost; in the file: revision 9, version 2, 7 B',
    'A key with prefix "/registry/secrets/" changed; in the file: revision 9, version 2, 7 B; served: revision 9, version 2, 5 B',
    'A key with prefix "/registry/secrets/" is not in the file; served: revision 9, version 2, 5 B',
  ]);
});

test('names no prefix that only a few keys share', () => {
  expect(describeDifference(lost, { rows: [], others }, false)).toMatch(/^A key is lost; /);
});

test('`--show-values` adds the key name and value', () => {
  expect(describeDifference(lost, prefixes, true)).toBe(
    '"/registry/secrets/default/token␛[31m" is lost; in the file: revision 9, version 2, 7 B, "hunter2"',
  );
});
