import type { Manifest } from '../../take/manifest.ts';
import type { GapReason, Position } from '../files/header.ts';

/** What a follower tells while it runs. */
export type FollowEvent =
  | { readonly event: 'following'; readonly member: string; readonly revision: number }
  | { readonly event: 'interrupted'; readonly member: string; readonly why: string }
  /** A new chain has begun. The one before it ends at `after`. */
  | { readonly event: 'gap'; readonly reason: GapReason; readonly after?: number | undefined }
  | { readonly event: 'backup-failed'; readonly why: string }
  | { readonly event: 'warning'; readonly message: string }
  /** Several times a second, also if nothing has changed. */
  | { readonly event: 'saved'; readonly position: Position; readonly base: Manifest };
