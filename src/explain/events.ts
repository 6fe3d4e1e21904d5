import type { Span } from '../facts/span.ts';

/** What a line of a member's log says. It never contains a key, a value or free text. `peer` and `leader` are member ids. */
export type Statement =
  | { readonly kind: 'start'; readonly version: string }
  | { readonly kind: 'ready' }
  /** It was told to stop. */
  | { readonly kind: 'signal' }
  /** It shuts down in order, for whatever reason. */
  | { readonly kind: 'closing' }
  /** `reason` is a code of `exit-causes.ts`. */
  | { readonly kind: 'fatal'; readonly reason: string | undefined }
  /** systemd or the kernel says that the process has ended. */
  | { readonly kind: 'exit'; readonly isOutOfMemory: boolean }
  | { readonly kind: 'campaign'; readonly term: number }
  | {
      readonly kind: 'leader';
      readonly leader: string;
      readonly term: number;
      /** Set if it went from one leader straight to the next. */
      readonly former: string | undefined;
    }
  | { readonly kind: 'lost-leader'; readonly leader: string }
  /** As the leader, it heard no majority. */
  | { readonly kind: 'stepped-down' }
  /** The leadership is handed over on purpose. */
  | { readonly kind: 'transfer' }
  /** A message about another member's election has arrived. */
  | { readonly kind: 'heard-election' }
  | {
      readonly kind: 'link-down';
      readonly peer: string;
      readonly how: LinkError;
      /** From a periodic check, whose result may be seconds old. */
      readonly isProbe: boolean;
    }
  | { readonly kind: 'link-up'; readonly peer: string }
  /** It refused the certificate of a client or peer at the address `host`. */
  | { readonly kind: 'refused-certificate'; readonly host: string; readonly isExpired: boolean }
  | { readonly kind: 'slow-sync'; readonly tookMs: number }
  | { readonly kind: 'late-heartbeat'; readonly tookMs: number }
  /** A request took longer than etcd expects, or, if it is stuck, at least a second. */
  | { readonly kind: 'slow-request'; readonly tookMs: number }
  | { readonly kind: 'stuck-request'; readonly tookMs: number }
  | { readonly kind: 'large-request'; readonly tookMs: number; readonly sizeBytes: number }
  /** A read waits for the leader's confirmation. */
  | { readonly kind: 'waiting-read' }
  /** Its clock is ahead of the peer's. */
  | { readonly kind: 'clock-ahead'; readonly peer: string; readonly byMs: number }
  | { readonly kind: 'alarm'; readonly alarm: Alarm; readonly peer: string | undefined }
  | { readonly kind: 'compacted' }
  | { readonly kind: 'defragmenting' }
  | { readonly kind: 'defragmented' }
  | { readonly kind: 'membership'; readonly change: Change; readonly peer: string }
  | { readonly kind: 'cluster-version'; readonly version: string };

export type Alarm = 'NOSPACE' | 'CORRUPT';
export type Change = 'added' | 'promoted' | 'removed';

/**
 * - `silent`: packets got no answer;
 * - `refused`: the host answered, but no process listened;
 * - `aborted`: the connection ended in the middle of a stream;
 * - `peer-certificate`, `own-certificate`: whose certificate was refused.
 */
export type LinkError =
  | 'silent'
  | 'refused'
  | 'aborted'
  | 'peer-certificate'
  | 'own-certificate'
  | 'other';

export type Kind = Statement['kind'];

/** A line of a log. */
export interface Place {
  readonly source: string;
  readonly line: number;
}

/**
 * A statement with its time, in milliseconds since 1970. Lines that repeat it within seconds are one event: it spans from
 * the first to the last of them, and has the figures and the place of the one that took longest.
 */
export type LogEvent<K extends Kind = Kind> = Extract<Statement, { kind: K }> &
  Span &
  Place & {
    readonly count: number;
    /** How long before its first line the earliest wait that it reports began. */
    readonly leadMs: number;
  };

/** What a line says about the member that logs it, or about a peer. */
export interface Identity {
  readonly name?: string | undefined;
  readonly version?: string | undefined;
  readonly electionMs?: number | undefined;
  /** `m1=https://10.0.0.1:2380,…` */
  readonly initialCluster?: string | undefined;
  readonly peer?: { readonly id: string; readonly url: string };
}
