import { create, toBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { fieldReader, frame } from '../../src/etcd/frames.ts';
import { WatchResponseSchema } from '../../src/etcd/proto/etcd_pb.js';

test('reads the same fields wherever the chunks end', () => {
  const events = [{ kv: { key: Buffer.alloc(200) } }, {}];
  const stream = Buffer.concat(
    [{ watchId: 300n, events }, {}, { canceled: true }].map((content) =>
      frame(toBinary(WatchResponseSchema, create(WatchResponseSchema, content))),
    ),
  );
  for (let size = 1; size <= stream.length; size += 1) {
    const seen: string[] = [];
    const read = fieldReader(
      ({ number, from, to }, bytes) => seen.push(`${number}:${bytes.subarray(from, to).length}`),
      () => seen.push('end'),
    );
    for (let at = 0; at < stream.length; at += size) read(stream.subarray(at, at + size));
    expect(seen.join(' '), `chunks of ${size}`).toBe('2:2 11:206 11:0 end end 4:1 end');
  }
});
