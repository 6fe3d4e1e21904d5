/** In milliseconds since a game day, an exercise or a watch began. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}
