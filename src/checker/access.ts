import { covers, type Permission, permits, type KeyRange } from '../etcd/permissions.ts';
import {
  type KeyValue,
  type Operation,
  executedRequests,
  singleRequests,
  type Compare,
  type Request,
  type TxnOp,
} from '../record/history/operation.ts';

/** The keys of a lease; `possible` ones may or may not be attached, because the outcome of a write is unknown. */
export interface AttachedKeys {
  readonly certain: readonly string[];
  readonly possible: readonly string[];
}

export interface Attachments {
  of(lease: string): AttachedKeys;
  /** Takes the next operation; they must not be concurrent. */
  follow(operation: Operation): void;
  /** Takes an operation of another client, which may detach keys at any time. */
  doubt(operation: Operation): void;
}

const none = '';

/** Follows which keys are attached to which leases, from the state `initial` on. */
export function followAttachments(initial: Iterable<KeyValue> = []): Attachments {
  const attached = new Map<string, string>();
  /** By key: what operations of unknown outcome may have done, and may still do. */
  const perhaps = new Map<string, Set<string>>();
  /** By key: until when another client may have detached it. */
  const doubted = new Map<string, number>();
  for (const { key, lease = none } of initial) if (lease !== none) attached.set(key, lease);
  const keysOf = (lease: string): string[] =>
    [...attached.keys()].filter((key) => attached.get(key) === lease);
  const addPossible = (key: string, lease: string): void =>
    void perhaps.set(key, (perhaps.get(key) ?? new Set()).add(lease));
  const followUnknown = (request: Request): void => {
    for (const single of singleRequests(request)) {
      if (single.kind === 'put') addPossible(single.key, single.lease ?? none);
      if (single.kind === 'delete')
        for (const key of attached.keys()) if (covers(single, key)) addPossible(key, none);
    }
    if (request.kind === 'lease-revoke')
      for (const key of keysOf(request.lease)) addPossible(key, none);
  };

  return {
    of(lease) {
      const unsure = new Set([...perhaps.keys(), ...doubted.keys()]);
      const certain = keysOf(lease).filter((key) => !unsure.has(key));
      const open = [...unsure].filter(
        (key) => attached.get(key) === lease || perhaps.get(key)?.has(lease) === true,
      );
      return { certain, possible: open };
    },
    doubt({ request, outcome, returnedMs }) {
      if (outcome.status !== 'ok' && outcome.status !== 'unknown') return;
      const untilMs = outcome.status === 'ok' ? returnedMs : Infinity;
      for (const single of singleRequests(request))
        if (single.kind === 'put' || single.kind === 'delete')
          for (const key of attached.keys())
            if (covers(single, key)) doubted.set(key, Math.max(untilMs, doubted.get(key) ?? 0));
    },
    follow({ request, outcome, invokedMs }) {
      if (outcome.status === 'ok') {
        for (const { request: done } of executedRequests(request, outcome.result)) {
          if (done.kind === 'put' && done.ignoreLease !== true) {
            attached.set(done.key, done.lease ?? none);
            if ((doubted.get(done.key) ?? 0) < invokedMs) doubted.delete(done.key);
          }
          if (done.kind === 'delete')
            for (const key of attached.keys()) if (covers(done, key)) attached.delete(key);
        }
        if (request.kind === 'lease-revoke')
          for (const key of keysOf(request.lease)) attached.delete(key);
      } else if (outcome.status === 'unknown') {
        followUnknown(request);
      }
    },
  };
}

/** `anonymous`: a client without a user. */
export type Identity = readonly Permission[] | 'anonymous';

/** Whether a user may do something. `unknown`: it depends on something that the run does not tell. */
export type Access =
  | { readonly state: 'allowed' | 'unknown' }
  | { readonly state: 'denied'; readonly missing: Need };

/** Judges what a request needs by what its user was granted. The roles must not change meanwhile. */
export function accessOf(
  identity: Identity,
  needs: readonly Need[],
  attachments: Attachments,
): Access {
  const states = needs.map((need) => stateOf(identity, need, attachments));
  const missing = needs[states.indexOf('denied')];
  if (missing !== undefined) return { state: 'denied', missing };
  return { state: states.includes('unknown') ? 'unknown' : 'allowed' };
}

function stateOf(identity: Identity, need: Need, attachments: Attachments): Access['state'] {
  if (identity === 'anonymous') return 'denied';
  switch (need.kind) {
    case 'user':
      return 'allowed';
    case 'user-at-least':
      return 'unknown';
    case 'root':
      return 'denied';
    case 'read':
    case 'write':
      return permits(identity, need.kind, need.range) ? 'allowed' : 'denied';
    case 'lease': {
      const { certain, possible } = attachments.of(need.lease);
      const isDenied = (key: string): boolean => !permits(identity, 'write', { key });
      if (certain.some(isDenied)) return 'denied';
      return possible.some(isDenied) ? 'unknown' : 'allowed';
    }
  }
}

/** What a request requires of its user. Every one must be granted. */
export type Need = (
  | { readonly kind: 'read' | 'write'; readonly range: KeyRange }
  /** Write permission for every key that is attached to the lease. */
  | { readonly kind: 'lease'; readonly lease: string }
  /** Any user, but not a client without one. */
  | { readonly kind: 'user' }
  /** At least a user. The rest depends on the release, or on what the member has applied so far. */
  | { readonly kind: 'user-at-least' }
  | { readonly kind: 'root' }
) & {
  /** Where in the request, if that matters: published flaws of etcd concern some places only. */
  readonly where?: AccessContext;
};

export type AccessContext =
  | 'in a transaction'
  | 'in a nested transaction'
  | 'from a key to the end';

/** etcd checks both branches of a transaction, whichever is executed. */
export function needsOf(request: Request): readonly Need[] {
  switch (request.kind) {
    case 'put':
    case 'range':
    case 'delete':
    case 'txn':
      return needsOfOp(request);
    case 'lease-grant':
      return [{ kind: 'user' }];
    case 'lease-revoke':
      return [{ kind: 'user' }, { kind: 'lease', lease: request.lease }];
    // Checked by the member alone, which may not know the keys of the lease yet.
    case 'lease-keepalive':
    case 'lease-timetolive':
      return [{ kind: 'user-at-least' }];
    case 'compact':
      return [{ kind: 'root' }];
  }
}

function needsOfOp(op: TxnOp): Need[] {
  switch (op.kind) {
    case 'range':
      return [read(op)];
    case 'put': {
      const { key, prevKv, lease } = op;
      return [
        { kind: 'write', range: { key } },
        ...(prevKv === true ? [read({ key })] : []),
        ...(lease === undefined ? [] : [{ kind: 'lease', lease } as const]),
      ];
    }
    case 'delete':
      return [{ kind: 'write', range: rangeOf(op) }, ...(op.prevKv === true ? [read(op)] : [])];
    case 'txn':
      return [
        ...op.compare.map((compare: Compare) => read(compare)),
        ...[...op.success, ...op.failure].flatMap((inner) =>
          needsOfOp(inner).map((need) => ({
            ...need,
            where:
              inner.kind === 'txn'
                ? ('in a nested transaction' as const)
                : ('in a transaction' as const),
          })),
        ),
      ];
  }
}

const read = (range: KeyRange): Need => ({ kind: 'read', range: rangeOf(range) });

const rangeOf = ({ key, end }: KeyRange): KeyRange => ({ key, ...(end !== undefined && { end }) });
