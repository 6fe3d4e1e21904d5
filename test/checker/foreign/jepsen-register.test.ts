import { expect, test } from 'vitest';
import { judgeForeign, parseJepsenRegister } from '../../../src/checker/foreign.ts';
import { explainSearch, judgeSearch } from '../../../src/checker/search/judge-search.ts';
import { register } from '../../../src/checker/search/register.ts';
import { ampleBudget } from '../support/budget.ts';

const line = (process: number, type: string, f: string, value: string) =>
  `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${value}`;

test('pairs operations by process, keeps lost writes as possible, and ignores lost reads', () => {
  const text = [
    line(0, 'invoke', 'write', '3'),
    line(1, 'invoke', 'read', 'nil'),
    'INFO  jepsen.core - something else',
    line(0, 'ok', 'write', '3'),
    line(1, 'fail', 'read', ':timed-out'),
    line(2, 'invoke', 'cas', '[3 4]'),
    line(2, 'fail', 'cas', '[3 4]'),
    line(3, 'invoke', 'cas', '[3 5]'),
    line(3, 'info', 'cas', ':timed-out'),
    line(4, 'invoke', 'write', '6'),
  ].join('\n');
  expect(parseJepsenRegister(text)).toEqual([
    { client: 0, key: '', invoked: 0, returned: 3, call: { kind: 'write', value: '3' } },
    {
      client: 2,
      key: '',
      invoked: 5,
      returned: 6,
      call: { kind: 'cas', from: '3', to: '4', ok: false },
    },
    {
      client: 3,
      key: '',
      invoked: 7,
      returned: Infinity,
      call: { kind: 'cas', from: '3', to: '5' },
    },
    { client: 4, key: '', invoked: 9, returned: Infinity, call: { kind: 'write', value: '6' } },
  ]);
});

test('a write that failed did not happen, unless it only timed out', () => {
  const stateOf = (reason: string) =>
    judgeSearch(
      parseJepsenRegister(
        [
          line(0, 'invoke', 'write', '1'),
          line(0, 'fail', 'write', reason),
          line(1, 'invoke', 'read', 'nil'),
          line(1, 'ok', 'read', '1'),
        ].join('\n'),
      ),
      register,
      ampleBudget(),
    ).state;
  expect([stateOf('1'), stateOf(':timed-out')]).toEqual(['illegal', 'legal']);
});

test('rejects another format, and says what it expects', () => {
  expect(() => parseJepsenRegister('{}')).toThrow(
    'no operation found; a `jepsen-register` history has lines like `INFO  jepsen.util - 3 :invoke :read nil` with tabs between the fields',
  );
});

test('explains a violation with the fewest operations', () => {
  const history = parseJepsenRegister(
    [
      line(0, 'invoke', 'write', '1'),
      line(0, 'ok', 'write', '1'),
      line(1, 'invoke', 'read', 'nil'),
      line(1, 'ok', 'read', '1'),
      line(0, 'invoke', 'write', '2'),
      line(0, 'ok', 'write', '2'),
      line(2, 'invoke', 'read', 'nil'),
      line(2, 'ok', 'read', '1'),
      line(1, 'invoke', 'read', 'nil'),
      line(1, 'ok', 'read', '2'),
    ].join('\n'),
  );
  const result = judgeSearch(history, register, ampleBudget());
  expect(result).toEqual({ state: 'illegal', key: '', operations: [0, 2, 3] });
  expect(explainSearch(history, [0, 2, 3], register)).toBe(
    'client 0 wrote 1; then client 0 wrote 2; then client 2 read 1: no order of these operations is possible',
  );
});

test.each([
  ['several registers', line(0, 'invoke', 'write', '[1 5]')],
  ['compare-and-set on several registers', line(0, 'invoke', 'cas', '[1 [4 5]]')],
  ['a deletion', line(0, 'invoke', 'delete', 'nil')],
])('refuses %s', (_, other) => {
  const text = [line(1, 'invoke', 'write', '3'), other].join('\n');
  expect(() => parseJepsenRegister(text)).toThrow('line 2 of the history is not an operation');
});

test.each([
  ['[1 2]', 'illegal'],
  ['[1 2]\t:connection-refused', 'legal'],
  [':connection-refused', 'legal'],
  ['nil\t:connect', 'legal'],
  ['nil', 'illegal'],
])('a compare-and-set of the right value that fails with %j is %s', (end, state) => {
  const text = [
    ':invoke :write 1',
    ':ok :write 1',
    ':invoke :cas [1 2]',
    `:fail :cas ${end}`,
    ':invoke :read nil',
    ':ok :read 1',
  ]
    .map((each) => `INFO  jepsen.util - 0 ${each}`)
    .join('\n');
  expect(judgeForeign('jepsen-register', text, ampleBudget()).state).toBe(state);
});

const judge = (...lines: readonly string[]) => {
  const text = lines.map((each) => `INFO  jepsen.util - ${each}`).join('\n');
  return judgeForeign('jepsen-register', text, ampleBudget());
};

test('nil is the same value in every operation', () => {
  const created = ['0 :invoke :cas [nil 1]', '0 :ok :cas [nil 1]'];
  const cleared = ['0 :invoke :write nil', '0 :ok :write nil', '0 :invoke :read nil'];
  expect(judge(...created, ...cleared, '0 :ok :read nil').state).toBe('legal');
  expect(judge('0 :invoke :cas [nil 1]', '0 :fail :cas [nil 1]').state).toBe('illegal');
});

test.each(['\t', ' '])('an error after %j is not part of the value that was read', (space) => {
  expect(judge('0 :invoke :read nil', `0 :ok :read nil${space}:not-found`).state).toBe('legal');
});

test('is inconclusive if no answer shows a value', () => {
  const lost = ['1 :invoke :read nil', '1 :fail :read :timed-out', '2 :invoke :cas [1 2]'];
  expect(judge('0 :invoke :write 1', '0 :ok :write 1', ...lost)).toMatchObject({
    state: 'unknown',
    reason: 'No read was answered, so nothing could have contradicted the writes',
  });
});

test.each([
  ['without its invocation', '1 :ok :write 1'],
  ['of another operation', '0 :ok :write 1'],
  ['that is cut off', '0 :ok :read '],
])('refuses an answer %s', (_, answer) => {
  expect(() => judge('0 :invoke :read nil', answer)).toThrow('line 2 of the history');
});

test.each(['[1, 2]', '[1,2]', '[ 1 2,]'])('the comma of %s is white space', (pair) => {
  const begun = ['0 :invoke :write 1', '0 :ok :write 1', `0 :invoke :cas ${pair}`];
  const read = (value: number) => ['0 :invoke :read nil', `0 :ok :read ${value}`];
  expect(judge(...begun, `0 :ok :cas ${pair}`, ...read(2)).state).toBe('legal');
  expect(judge(...begun, `0 :fail :cas ${pair}`, ...read(1)).state).toBe('illegal');
});

test.for([
  ['63', 'unknown'],
  ['ni', 'unknown'],
  ['63\n', 'illegal'],
  ['64', 'illegal'],
] as const)('a log that ends with a read of %j after a write of 638 is %s', ([end, state]) => {
  const written = ['0 :invoke :write 638', '0 :ok :write 638'];
  expect(judge(...written, '0 :invoke :read nil', `0 :ok :read ${end}`).state).toBe(state);
});

test('says that a last line may be cut off', () => {
  expect(() => judge('0 :invoke :cas [1 2]', '0 :ok :cas [1')).toThrow('if it was cut off');
});

test.for([
  'INFO [2024-01-06 15:07:52,664] jepsen worker 0 - jepsen.util ',
  '2025-01-06 15:07:52,664{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ',
  'INFO [2026-01-01 00:00:00,000] jepsen worker 0 - jepsen.print ',
  '',
  '  ',
  '\u001B[32mINFO jepsen.print\u001B[0m ',
])('reads lines that begin with %j', (prefix) => {
  const text = `${prefix}0\t:invoke\t:read\tnil\n${prefix}0\t:ok\t:read\t1\n`;
  expect(judgeForeign('jepsen-register', text, ampleBudget()).state).toBe('illegal');
});

test.for([
  ['', 'unknown'],
  ['[1 2]', 'illegal'],
  ['nil\n', 'illegal'],
] as const)('a log that ends with a wrong refusal of %j is %s', ([end, state]) => {
  const written = ['0 :invoke :write 1', '0 :ok :write 1'];
  expect(judge(...written, '0 :invoke :cas [1 2]', `0 :fail :cas ${end}`).state).toBe(state);
});

test.for(['"client 1"', '[:c 1]', 'c1'])(
  'refuses %s as a process, whose operations would be missing',
  (name) => {
    expect(() => judge('0 :invoke :write 1', '0 :ok :write 1', `${name} :invoke :write 2`)).toThrow(
      'line 3 of the history needs a number as its process',
    );
  },
);

test('leaves out what the nemesis does', () => {
  expect(judge(':nemesis  :info :write nil', '0 :invoke :read nil', '0 :ok :read nil').state).toBe(
    'legal',
  );
});

test.for([
  ['1', '1 [:slow "n1"]', 'legal'],
  ['1', '1 {:node "n1"}', 'legal'],
  ['1', '1 "slow"', 'legal'],
  ['1', '1 :net/slow', 'legal'],
  ['{:v {:n 1}}', '{:v {:n 1}} :slow', 'legal'],
  ['{:v {:n 1}}', '{:v {:n 99}}', 'illegal'],
  ['"x [:a]"', '"x [:b]"', 'illegal'],
  ['#uuid "a"', '#uuid "b"', 'illegal'],
] as const)('after a write of %s, a read of %s is %s', ([value, read, state]) => {
  const written = [`0 :invoke :write ${value}`, `0 :ok :write ${value}`];
  expect(judge(...written, '0 :invoke :read nil', `0 :ok :read ${read}`).state).toBe(state);
});

test('a carriage return ends a line', () => {
  const text = `${line(0, 'invoke', 'read', 'nil')}\r${line(0, 'ok', 'read', '1')}\r`;
  expect(judgeForeign('jepsen-register', text, ampleBudget()).state).toBe('illegal');
});
