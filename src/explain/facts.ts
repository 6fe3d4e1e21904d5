import { type ClockOffset, clockOffsetsOf, withClocksAligned } from './facts/clock-offsets.ts';
import { type Election, electionsOf, type Leaderless, leaderlessOf } from './facts/elections.ts';
import { type End, endsOf } from './facts/ends.ts';
import { type Outage, outagesOf } from './facts/outages.ts';
import { type SlowSpell, slowSpellsOf } from './facts/slow-spells.ts';
import type { Logs } from './logs.ts';
import { spanIndex } from './span-index.ts';

/** The events of all members, and what happened according to them, without saying why. */
export interface Facts extends Logs {
  readonly clockOffsets: readonly ClockOffset[];
  readonly outages: readonly Outage[];
  readonly ends: readonly End[];
  readonly leaderless: readonly Leaderless[];
  readonly elections: readonly Election[];
  readonly slowSpells: readonly SlowSpell[];
  outagesAt(fromMs: number, toMs: number): Outage[];
  /** Only unplanned elections that replaced a leader. */
  failoversAt(fromMs: number, toMs: number): Election[];
}

export function factsOf(recorded: Logs): Facts {
  const clockOffsets = clockOffsetsOf(recorded);
  const logs = withClocksAligned(recorded, clockOffsets);
  const outages = logs.members.flatMap(outagesOf);
  const leaderless = logs.members.flatMap(leaderlessOf);
  const elections = electionsOf(logs, leaderless);
  return {
    ...logs,
    clockOffsets,
    outages,
    ends: endsOf(logs, outages),
    leaderless,
    elections,
    slowSpells: logs.members.flatMap(slowSpellsOf),
    outagesAt: spanIndex(outages),
    failoversAt: spanIndex(elections.filter(({ former, isPlanned }) => former && !isPlanned)),
  };
}
