import { intern, interner } from '../columns/interner.ts';
import type { ObjectKind } from './judge-search.ts';
import { anything, nothing, type Model } from './partition.ts';

/** A single register with read, write and compare-and-set. Its initial value is `nil`. */
export type RegisterCall =
  | { readonly kind: 'read' | 'write'; readonly value: string }
  /** `ok` false is an answer too: the value was not `from`. Absent: not known. */
  | { readonly kind: 'cas'; readonly from: string; readonly to: string; readonly ok?: boolean };

export const register: ObjectKind<RegisterCall> = {
  build: registerModel,
  isRead: (call) => call.kind === 'read' || (call.kind === 'cas' && call.ok === false),
  showsValue: (call) => call.kind !== 'write',
  tell: tellCall,
};

function registerModel(calls: readonly RegisterCall[]): Model {
  const values = interner('nil');
  const idOf = (value: string): number => intern(values, value);
  const from = new Int32Array(calls.length);
  const to = new Int32Array(calls.length);
  const fails = new Uint8Array(calls.length);
  for (let op = 0; op < calls.length; op += 1) {
    const call = calls[op]!;
    if (call.kind === 'cas' && call.ok === false) fails[op] = 1;
    if (call.kind === 'write') from[op] = anything;
    else from[op] = idOf(call.kind === 'cas' ? call.from : call.value);
    if (call.kind === 'read' || fails[op] === 1) to[op] = nothing;
    else to[op] = idOf(call.kind === 'cas' ? call.to : call.value);
  }
  return {
    initial: 0,
    step: (state, op) => {
      if (fails[op] === 1) return state === from[op] ? -1 : state;
      if (from[op] !== anything && from[op] !== state) return -1;
      return to[op] === nothing ? state : to[op]!;
    },
    needs: from.map((value, op) => (fails[op] === 1 ? anything : value)),
    produces: to,
  };
}

function tellCall(_: string, call: RegisterCall): string {
  if (call.kind !== 'cas') return `${call.kind === 'read' ? 'read' : 'wrote'} ${call.value}`;
  const how = call.ok === false ? 'was refused to change' : 'changed';
  return `${how} ${call.from} to ${call.to}`;
}
