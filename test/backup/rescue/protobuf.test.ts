import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encode } from '../../../src/backup/rescue/wal/protobuf.ts';

test('`encode` writes the same bytes as the library', () => {
  const value = fc.oneof(
    fc.maxSafeNat(),
    fc.nat(300),
    fc.bigInt(0n, 2n ** 64n - 1n),
    fc.uint8Array({ maxLength: 300, size: 'max' }),
  );
  const message = fc.array(fc.tuple(fc.integer({ min: 1, max: 2000 }), value));
  const isSame = fc.property(message, (fields) => {
    const writer = new BinaryWriter();
    for (const [field, each] of fields)
      if (typeof each === 'object') writer.tag(field, WireType.LengthDelimited).bytes(each);
      else writer.tag(field, WireType.Varint).uint64(each);
    expect(encode(fields)).toEqual(Buffer.from(writer.finish()));
  });
  fc.assert(isSame);
});
