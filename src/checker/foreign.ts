import { stripVTControlCharacters } from 'node:util';
import { DrillError } from '../lib/errors.ts';
import type { Budget } from './budget.ts';
import { explainSearch, judgeSearch, type ObjectKind } from './search/judge-search.ts';
import { keyValue, type KeyValueCall } from './search/key-value.ts';
import type { SearchOperation } from './search/partition.ts';
import { register, type RegisterCall } from './search/register.ts';

/** Histories of other tools, by the names that `drill check --format` takes. */
export const foreignFormats = ['jepsen-register', 'jepsen-kv'] as const;
export type ForeignFormat = (typeof foreignFormats)[number];

/** Whether some order fits both real time and the object. If not, `proof` has the fewest operations that show it. */
type ForeignResult = { readonly operations: number } & (
  | { readonly state: 'legal' }
  | { readonly state: 'illegal'; readonly proof: string }
  | { readonly state: 'unknown'; readonly reason: string }
);

/** Judges the text of a history without revisions. */
export function judgeForeign(format: ForeignFormat, log: string, budget: Budget): ForeignResult {
  const text = stripVTControlCharacters(log).replaceAll(/\r\n?/g, '\n');
  if (format === 'jepsen-kv') return search(parseJepsenKv(text), keyValue, budget);
  const operations = parseJepsenRegister(text);
  const result = search(operations, register, budget);
  if (result.state !== 'illegal' || !mayEndInValue(text, operations)) return result;
  const wholeLines = parseJepsenRegister(text.slice(0, text.lastIndexOf('\n')));
  if (search(wholeLines, register, budget).state === 'illegal') return result;
  const reason =
    'Only the last line shows a violation, and it may be cut off. Remove it, or end it with a line break if it is whole';
  return { operations: result.operations, state: 'unknown', reason };
}

/** Whether the text ends with what may be the beginning of a longer value that was read, or within a failure. */
function mayEndInValue(
  text: string,
  operations: readonly SearchOperation<RegisterCall>[],
): boolean {
  if (/\s:fail\s.*[^\]\n]$/.test(text)) return true;
  const end = /:ok\s+:read\s+(\S+)$/.exec(text)?.[1];
  const values = ['nil', ...operations.map(({ call }) => ('to' in call ? call.to : call.value))];
  return end !== undefined && values.some((value) => value !== end && value.startsWith(end));
}

function search<Call>(
  operations: readonly SearchOperation<Call>[],
  kind: ObjectKind<Call>,
  budget: Budget,
): ForeignResult {
  const looked = { operations: operations.length };
  if (!operations.some(({ call, returned }) => returned !== Infinity && kind.showsValue(call))) {
    const reason = 'No read was answered, so nothing could have contradicted the writes';
    return { ...looked, state: 'unknown', reason };
  }
  const result = judgeSearch(operations, kind, budget);
  if (result.state !== 'illegal') return { ...looked, ...result };
  return { ...looked, state: 'illegal', proof: explainSearch(operations, result.operations, kind) };
}

/**
 * A log of get, put and append on text keys, one per line. A get without an answer says nothing, and an operation that
 * failed did not happen: both are left out. Any other operation without an answer is unknown.
 */
export function parseJepsenKv(text: string): SearchOperation<KeyValueCall>[] {
  const lineOf = (content: string, at: number): Line | undefined => {
    const maps = mapsIn(content).filter((map) => hasClient(map) || isKvCall(map));
    const [map] = maps;
    if (map === undefined && /^[\s,]*:process \d/.test(content))
      throw new DrillError(
        `line ${at + 1} of the history continues an operation, but each must be on one line: print them with \`prn\`, not \`pprint\`.`,
      );
    if (map === undefined) return undefined;
    if (!hasClient(map)) throw withoutClient(content, at);
    const client = Number(map.get(':process'));
    const field = (name: string, form: RegExp) => form.exec(map.get(name) ?? '')?.[1];
    const type = field(':type', /^:(invoke|ok|fail|info)$/);
    const name = field(':f', /^:(\S+)$/) ?? '';
    const key = field(':key', quoted);
    const value = map.get(':value') === 'nil' ? '' : field(':value', quoted);
    const isLost = type === 'info' || (type === 'fail' && map.get(':value') === ':timed-out');
    if (maps.length === 1 && (isLost || type === 'fail'))
      return { client, type: isLost ? 'info' : 'fail', name, key: '', value: '' };
    const isKnown = maps.length === 1 && ['get', 'put', 'append'].includes(name);
    if (isKnown && type !== undefined && key !== undefined && value !== undefined)
      return { client, type, name, key, value };
    throw new DrillError(
      `line ${at + 1} of the history is not understood: expected one whole \`:get\`, \`:put\` or \`:append\` with a key and a value in quotation marks, received \`${content.trim().slice(0, 200)}\`.`,
    );
  };
  const callOf = (asked: Line, answer: Line | undefined): KeyValueCall | undefined => {
    const kind = asked.name as KeyValueCall['kind'];
    if (answer?.type === 'fail') return undefined;
    if (kind !== 'get') return { kind, value: asked.value };
    return answer && { kind, value: answer.value };
  };
  const example =
    'a `jepsen-kv` history has lines like `{:process 0, :type :invoke, :f :get, :key "0", :value nil}`';
  return operationsIn(text, lineOf, callOf, example);
}

const isKvCall = (map: Map<string, string>): boolean =>
  /^:(?:invoke|ok) :(?:get|put|append)$/.test(`${map.get(':type')} ${map.get(':f')}`);

const hasClient = (map: Map<string, string>): boolean => /^\d+$/.test(map.get(':process') ?? '');

const withoutClient = (content: string, at: number): DrillError =>
  new DrillError(
    `line ${at + 1} of the history needs a number as its process, in the place where Jepsen writes it; received \`${content.trim().slice(0, 200)}\`.`,
  );

const quoted = /^"(.*)"$/s;

const ednToken = /"(?:[^"\\]|\\.)*"|[()[\]{}]|[^\s,"()[\]{}]+/g;
const nesting = (token: string): number =>
  Number('([{'.includes(token)) - Number(')]}'.includes(token));

/** An error may follow a whole value, even that of an answer. */
function withoutError(text: string): string {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(ednToken)) {
    depth += nesting(token);
    const end = index + token.length;
    if (depth === 0 && !token.startsWith('#') && /^\s+[:"[{]/.test(text.slice(end)))
      return text.slice(0, end);
  }
  return text;
}

/** The outermost EDN maps that begin in a line, with the text of each value; of a nested one, only its bracket. */
function mapsIn(content: string): Map<string, string>[] {
  const maps: string[][] = [];
  let depth = 0;
  for (const [token] of content.matchAll(ednToken)) {
    if (depth === 0) {
      if (token === '{') maps.push([]);
      depth = Number(token === '{');
      continue;
    }
    // A tag such as `#inst` belongs to the next value, but `##Inf` is one.
    if (depth === 1 && token !== '}' && !/^#(?!#)/.test(token)) maps.at(-1)?.push(token);
    depth += nesting(token);
  }
  return maps.map(
    (tokens) =>
      new Map(tokens.flatMap((name, at) => (at % 2 === 0 ? [[name, tokens[at + 1] ?? '']] : []))),
  );
}

/** On the console, in `jepsen.log` or in `history.txt`. */
const registerLine =
  /(?:^\s*|jepsen\.(?:util|print)(?: -|:)? )(\d+)\s+:(invoke|ok|fail|info)\s+:([\w-]+)\s+(.*)$/;

const registerCall = /(?<!:nemesis\s*)\s:(?:invoke|ok|fail|info)\s+:(?:read|write|cas)\s/;

/**
 * Jepsen's log of one register, with fields separated by tabs. A read that failed or was lost says nothing, and a write
 * that failed did not happen: both are left out. A failed compare-and-set is an answer. Any other operation without an
 * answer, with `:info` or `:timed-out`, is unknown.
 */
export function parseJepsenRegister(text: string): SearchOperation<RegisterCall>[] {
  const lineOf = (content: string, at: number): Line | undefined => {
    const [, client, type, name, value = ''] = registerLine.exec(content) ?? [];
    if (type === undefined && registerCall.test(content)) throw withoutClient(content, at);
    if (type === undefined || name === undefined) return undefined;
    // In EDN a comma is white space.
    const bare = withoutError(value.trim().replace(/\t.*/, '')).replace(
      /^\[[\s,]*([^\s,]+)[\s,]+([^\s,]+?)[\s,]*\]$/,
      '[$1 $2]',
    );
    if (!isOnOneRegister(type, name, bare))
      throw new DrillError(
        `line ${at + 1} of the history is not an operation on a single register: expected \`:read nil\`, \`:write 1\` or \`:cas [1 2]\`, received \`${content.trim()}\`. ${text.endsWith(`\n${content}`) ? 'The file ends within this line: if it was cut off, remove the line. Otherwise split' : 'Split'} a history of several registers into one file for each.`,
      );
    const isLost = value.includes(':timed-out');
    return {
      client: Number(client),
      type: isLost ? 'info' : type,
      name,
      key: '',
      value: type === 'fail' ? value : bare,
    };
  };
  const callOf = ({ name, value }: Line, answer: Line | undefined): RegisterCall | undefined => {
    if (name === 'read')
      return answer?.type === 'ok' ? { kind: 'read', value: answer.value } : undefined;
    if (name === 'write') return answer?.type === 'fail' ? undefined : { kind: 'write', value };
    // With an error after its values, or in their place, it may never have compared them.
    if (answer?.type === 'fail' && !/^(?:\[[^\]]*\]|nil)?\s*$/.test(answer.value)) return undefined;
    const [from = '', to = ''] = value.replaceAll(/[[\]]/g, '').trim().split(/\s+/);
    return { kind: 'cas', from, to, ...(answer && { ok: answer.type === 'ok' }) };
  };
  const example =
    'a `jepsen-register` history has lines like `INFO  jepsen.util - 3 :invoke :read nil` with tabs between the fields';
  return operationsIn(text, lineOf, callOf, example);
}

/** A value such as `[1 5]` belongs to one of several registers. */
function isOnOneRegister(type: string, name: string, value: string): boolean {
  if (name !== 'read' && name !== 'write' && name !== 'cas') return false;
  if (type !== 'invoke' && type !== 'ok') return true;
  return name === 'cas' ? /^\[[^\s[\]]+ [^\s[\]]+\]$/.test(value) : /^[^[]/.test(value);
}

/** The invocation of an operation, or its end. */
interface Line {
  readonly client: number;
  /** `info`: the outcome is unknown. */
  readonly type: string;
  readonly name: string;
  readonly key: string;
  readonly value: string;
}

/**
 * Pairs the lines of each client. Times are line numbers. `lineOf` refuses operations that it cannot read: without one, the
 * verdict on the others would be wrong. `callOf` gets no answer if the outcome is unknown.
 */
function operationsIn<Call>(
  text: string,
  lineOf: (content: string, at: number) => Line | undefined,
  callOf: (asked: Line, answer: Line | undefined) => Call | undefined,
  example: string,
): SearchOperation<Call>[] {
  const operations: SearchOperation<Call>[] = [];
  const open = new Map<number, { readonly asked: Line; readonly invoked: number }>();
  const close = (client: number, returned: number, answer?: Line): void => {
    const pending = open.get(client);
    open.delete(client);
    if (pending === undefined) return;
    const { asked, invoked } = pending;
    const call = callOf(asked, answer);
    if (call !== undefined) operations.push({ client, key: asked.key, invoked, returned, call });
  };
  for (const [at, content] of text.split(/\r?\n/).entries()) {
    const line = lineOf(content, at);
    if (line === undefined) continue;
    if (line.type !== 'invoke' && open.get(line.client)?.asked.name !== line.name)
      throw new DrillError(
        `line ${at + 1} of the history ends a \`:${line.name}\` that process ${line.client} has not invoked. Pass the whole history of one test.`,
      );
    if (line.type === 'invoke' || line.type === 'info') close(line.client, Infinity);
    else close(line.client, at, line);
    if (line.type === 'invoke') open.set(line.client, { asked: line, invoked: at });
  }
  for (const client of open.keys()) close(client, Infinity);
  if (operations.length > 0) return operations;
  throw new DrillError(`no operation found; ${example}`);
}
