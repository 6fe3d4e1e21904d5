/** Every answer that a test can give about a rule, and what it means for the rule. */
const states = {
  fired: 'right',
  silent: 'right',

  'false-alarm': 'wrong',
  'never-clears': 'wrong',

  'cleared-early': 'part',
  'condition-unmet': 'part',
  'template-fails': 'part',
  'silent-in-outage': 'part',
  'false-alarm-in-pods': 'part',
  'false-alarm-without-quota': 'part',

  missed: 'open',
  'missed-in-pods': 'open',
  'pending-early': 'open',
  'fired-late': 'open',
  'not-cleared': 'open',
  'still-pending': 'open',
  'unexplained-alarm': 'open',
  'fired-for-neighbour': 'open',
  'restart-unseen': 'open',
  'wrong-size': 'open',
  'wrong-expiry': 'open',
  'query-failed': 'open',
  'no-fault': 'open',
  'no-result': 'open',
  'cannot-tell': 'open',
} as const satisfies Record<string, State>;

/** `part`: not all of the rule works, or not in every setup. `open`: not decided, which is never a pass. */
export type State = 'right' | 'wrong' | 'part' | 'open';

/** What a rule did in one test. */
export interface RuleFinding {
  readonly code: keyof typeof states;
  readonly text: string;
  /** Since the start of the fault. */
  readonly firedAfterMs?: number;
  /** Since the end of the fault; negative if the alert cleared before. */
  readonly clearedAfterMs?: number;
  /** Folder of the run. */
  readonly run?: string;
}

export const stateOf = ({ code }: Pick<RuleFinding, 'code'>): State => states[code];

/** The most serious first. */
export const stateOrder: readonly State[] = ['wrong', 'part', 'open', 'right'];
