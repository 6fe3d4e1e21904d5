import type { GapReason } from '../files/header.ts';

/** Why a member cannot be followed any further. Another member may do. */
export class Interruption extends Error {
  /** Set if the member answers, but does not have what continues the chain. */
  readonly gap: GapReason | undefined;
  constructor(message: string, gap?: GapReason) {
    super(message);
    this.gap = gap;
  }
}
