import { expect, test } from 'vitest';
import { decodeKeyValue, withViews } from '../../src/etcd/key-value.ts';
import { spanAt, spanOf } from '../../src/lib/span.ts';

/** The key `k` with the value `vv`, changed at revision 300, between other bytes of its page. */
const page = Buffer.from('ffff0a016b18ac022a027676ffff', 'hex');
const upTo = (end: number) => decodeKeyValue(spanAt(spanOf(page), 2, end));

test('decodes a record in the middle of a page', () => {
  expect(withViews(upTo(12)!)).toMatchObject({
    key: Buffer.from('k'),
    value: Buffer.from('vv'),
    modRevision: 300,
  });
});

test('a record that is cut off is not completed with the bytes that follow it', () => {
  for (const end of [3, 4, 6, 7, 9, 10, 11]) expect(upTo(end), `end ${end}`).toBeUndefined();
});
