import { expect, test } from 'vitest';
import { parseSettings } from '../../../src/cluster/external/parse-settings.ts';

test.for([
  ['a: [x,\ny]\nb: 1', ['x', 'y']],
  ['a: [x,\r\n\ty]\r\nb: 1\r\n', ['x', 'y']],
  ['a:\n  c: {x: 1,\ny: 2}\nb: 1', { c: { x: 1, y: 2 } }],
  ['a: "m1=\\\nhttp://h"\nb: 1', 'm1=http://h'],
  ["a: 'x,\ny,\nz'\nb: 1", 'x, y, z'],
  ["a: 'info'#was debug\nb: 1", 'info'],
  ['a: 2\nb: 1\n---\n', 2],
  ['---\na: 2\nb: 1\n---\na: 3', 2],
] as const)('reads %j, as etcd does', ([text, a]) => {
  expect(parseSettings(text)).toEqual({ a, b: 1 });
});

test.for([
  ['a: [x\nb: 1\nc: 2', 'line 1'],
  ['a: "x\nb: 1', 'Missing closing'],
  ['a: x\ny\nb: 1', 'line 2'],
  ['a: [x,\ny]\nb: x\nz\nc: 1', 'line 4'],
] as const)('rejects %j, as etcd does', ([text, said]) => {
  expect(() => parseSettings(text)).toThrow(said);
});
