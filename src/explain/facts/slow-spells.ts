import { lengthOf, type Span } from '../../facts/span.ts';
import type { LogEvent } from '../events.ts';
import { type MemberLog, withWait } from '../logs.ts';

/** A time in which requests on a member were slow enough for its clients to notice. */
export interface SlowSpell extends Span {
  readonly member: string;
  readonly slowest: LogEvent<'stuck-request' | 'slow-request' | 'slow-sync'>;
}

/** Requests that hang for seconds, two slow ones a second for a minute, or a very slow sync. */
export function slowSpellsOf(log: MemberLog): SlowSpell[] {
  const stuck = log
    .find('stuck-request')
    .filter((each) => each.tookMs >= 5000 || (each.count >= 3 && lengthOf(withWait(each)) >= 3000));
  const lasting = log
    .find('slow-request')
    .filter((each) => lengthOf(each) >= 60_000 && each.count >= lengthOf(each) / 500);
  const syncs = log.find('slow-sync').filter(({ tookMs }) => tookMs >= 2000);
  return [...stuck, ...lasting, ...syncs].map((slowest) => {
    const { startMs, endMs } = withWait(slowest);
    return { member: log.id, slowest, startMs, endMs };
  });
}
