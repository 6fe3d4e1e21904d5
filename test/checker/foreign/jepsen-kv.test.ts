import { expect, test } from 'vitest';
import { judgeForeign, parseJepsenKv } from '../../../src/checker/foreign.ts';
import { ampleBudget } from '../support/budget.ts';

test('tells values with quotation marks apart', () => {
  const line = (type: string, name: string, value: string) =>
    `{:process 0, :type :${type}, :f :${name}, :key "0", :value ${value}}`;
  const [one, other] = [String.raw`"{\"price\":1}"`, String.raw`"{\"price\":2}"`];
  const text = [
    line('invoke', 'put', one),
    line('ok', 'put', one),
    line('invoke', 'get', 'nil'),
    line('ok', 'get', other),
  ].join('\n');
  expect(judgeForeign('jepsen-kv', text, ampleBudget()).state).toBe('illegal');
});

test('pairs calls by process, and ignores a get without an answer', () => {
  const text = [
    '{:process 0, :type :invoke, :f :append, :key "7", :value "x"}',
    '{:process 1, :type :invoke, :f :get, :key "7", :value nil}',
    '{:process 1, :type :ok, :f :get, :key "7", :value "x"}',
    '{:process 1, :type :invoke, :f :get, :key "8", :value nil}',
  ].join('\n');
  expect(parseJepsenKv(text)).toEqual([
    { client: 1, key: '7', invoked: 1, returned: 2, call: { kind: 'get', value: 'x' } },
    { client: 0, key: '7', invoked: 0, returned: Infinity, call: { kind: 'append', value: 'x' } },
  ]);
});

test('rejects another format, and says what it expects', () => {
  expect(() => parseJepsenKv('INFO')).toThrow(
    'no operation found; a `jepsen-kv` history has lines like `{:process 0, :type :invoke, :f :get, :key "0", :value nil}`',
  );
});

test('refuses a history of which it would leave out operations', () => {
  const put = '{:process 0, :type :invoke, :f :put, :key "0", :value 1}';
  const get = '{:process 1, :type :invoke, :f :get, :key "0", :value nil}';
  expect(() => parseJepsenKv([get, put].join('\n'))).toThrow('line 2 of the history');
});

test.each([
  ['fail', 'illegal'],
  ['info', 'legal'],
])('reading the value of a put that ended with :%s is %s', (type, state) => {
  const text = [
    '{:process 0, :type :invoke, :f :put, :key "0", :value "x"}',
    `{:process 0, :type :${type}, :f :put, :key "0", :value "x"}`,
    '{:process 1, :type :invoke, :f :get, :key "0", :value nil}',
    '{:process 1, :type :ok, :f :get, :key "0", :value "x"}',
  ].join('\n');
  expect(judgeForeign('jepsen-kv', text, ampleBudget()).state).toBe(state);
});

const written = [
  '{:process 0, :type :invoke, :f :put, :key "0", :value "x"}',
  '{:process 0, :type :ok, :f :put, :key "0", :value "x"}',
  '{:process 1, :type :invoke, :f :get, :key "0", :value nil}',
];

test.each([
  '{:value "y", :key "0", :time 12, :type :ok, :process 1, :f :get}',
  '#jepsen.history.Op{:index 3 :type :ok :process 1 :f :get :node {:type :a} :key "0" :value "y"}',
])('reads fields in any order: %s', (stale) => {
  const text = [...written, '{:type :info, :process :nemesis, :f :start}', stale].join('\n');
  expect(judgeForeign('jepsen-kv', text, ampleBudget()).state).toBe('illegal');
});

test('refuses an operation whose process is not on its first line', () => {
  const text = [...written, '{:type :ok,', ' :f :get,', ' :process 1}'].join('\n');
  expect(() => parseJepsenKv(text)).toThrow('line 6 of the history continues an operation');
});

test.each([
  ['on several lines', '{:process 1,\n :type :ok,\n :f :get,\n :key "0",\n :value "y"}'],
  ['that share a line', `{:process 1, :type :ok, :f :get, :key "0", :value "x"} ${written[0]}`],
])('refuses operations %s', (_, more) => {
  expect(() => parseJepsenKv([...written, more].join('\n'))).toThrow('line 4 of the history');
});

test('the proof shows the end of a long value', () => {
  const long = 'x'.repeat(60);
  const text = [
    ['put', long],
    ['get', `${long}z`],
  ]
    .flatMap(([name, value]) =>
      ['invoke', 'ok'].map(
        (type) => `{:process 0, :type :${type}, :f :${name}, :key "0", :value "${value}"}`,
      ),
    )
    .join('\n');
  expect(judgeForeign('jepsen-kv', text, ampleBudget())).toMatchObject({
    proof: expect.stringMatching(/read 61 characters ending in x+z at 0/),
  });
});

test('a number such as `##Inf` hides no operation', () => {
  const lineOf = (type: string) =>
    `{:rate ##Inf, :process 1, :type :${type}, :f :get, :key "a", :value "b"}`;
  expect(parseJepsenKv(`${lineOf('invoke')}\n${lineOf('ok')}\n`)).toHaveLength(1);
});

test.for([':process "c1", ', ''])('refuses an operation with "%s" as its process', (process) => {
  const named = `{${process}:type :ok, :f :get, :key "0", :value "y"}`;
  expect(() => parseJepsenKv([...written, named].join('\n'))).toThrow(
    'line 4 of the history needs a number as its process',
  );
});
