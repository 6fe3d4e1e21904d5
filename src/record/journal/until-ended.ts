import { eventsOf, type RecordedRun } from './recorded-run.ts';

/** The run as if members stopped only with their process: after SIGTERM, etcd may vote for several more seconds. */
export function untilEnded(run: RecordedRun): RecordedRun {
  const ends = eventsOf(run, 'observation').filter(({ name }) => name === 'ended');
  const events = run.events.map((event) => {
    if (event.type !== 'member.state' || event.state !== 'stopped') return event;
    const follows = ({ member, t }: { member?: string | undefined; t: number }) =>
      member === event.member && t > event.t;
    const [ended, next] = [ends.find(follows), eventsOf(run, 'member.state').find(follows)];
    return ended && ended.t <= (next?.t ?? Infinity) ? { ...event, t: ended.t } : event;
  });
  return { ...run, events: events.toSorted((one, other) => one.t - other.t) };
}
