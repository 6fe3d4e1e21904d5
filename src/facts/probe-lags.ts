import { type KeyWrite, type ProbeLog, succeeded } from '../record/probes.ts';
import { attemptsByPlace } from './probe-outages.ts';
import { contains, type Span } from './span.ts';

/** A time in which etcd acknowledged new values of a key, and a place went on showing an older one. */
export interface Lag extends Span {
  readonly place: string;
}

/** If writes pause for longer, etcd may have served no watch either. */
const pauseMs = 1000;

/**
 * How far each place fell behind. Only time in which etcd acknowledged values counts, and not `excusedAt` a place,
 * where nothing could have arrived.
 */
export function probeLags(
  { answers, keyWrites, everyMs }: Pick<ProbeLog, 'answers' | 'keyWrites' | 'everyMs'>,
  excusedAt: (place: string) => readonly Span[] = () => [],
): Lag[] {
  return [...attemptsByPlace(answers.filter(succeeded))].flatMap(([place, attempts]) => {
    const excused = excusedAt(place);
    const writes = keyWrites.filter(({ t }) => !excused.some((span) => contains(span, t)));
    const lags = new Map<KeyWrite, Lag>();
    /** Acknowledged before the attempt, without a pause, and not shown yet. */
    let awaited: KeyWrite[] = [];
    let count = 0;
    let newest = 0;
    for (const { startMs, showed = 0 } of attempts) {
      for (let write = writes[count]; write && write.t <= startMs; write = writes[++count]) {
        if (write.t - (awaited.at(-1)?.t ?? 0) > pauseMs + everyMs) awaited = [];
        awaited.push(write);
      }
      // A restore takes the key back, but what has arrived once was not missed.
      newest = Math.max(newest, showed);
      while (awaited[0] && awaited[0].value <= newest) awaited.shift();
      const [oldest] = awaited;
      if (oldest) lags.set(oldest, { place, startMs: oldest.t, endMs: awaited.at(-1)?.t ?? 0 });
    }
    return [...lags.values()];
  });
}

/** The places that have answered since `sinceMs`, but with no value that was written since. */
export function placesBehind(
  { answers, keyWrites }: Pick<ProbeLog, 'answers' | 'keyWrites'>,
  sinceMs: number,
): string[] {
  const due = keyWrites.find(({ t }) => t >= sinceMs)?.value ?? Infinity;
  const answering = attemptsByPlace(answers.filter(succeeded));
  return [...answering]
    .filter(([, attempts]) => attempts.some(({ startMs }) => startMs >= sinceMs))
    .filter(([, attempts]) => attempts.every(({ showed = 0 }) => showed < due))
    .map(([place]) => place);
}
