import { amount, count } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Place } from './events.ts';
import type { Explanation } from './explain.ts';
import type { Incident } from './incidents.ts';
import { utc, wallText } from './read/times.ts';

const dayMs = 86_400_000;

/** The texts that the terminal and the page share. */
export function wordsOf(explanation: Explanation) {
  const { members, zone, startMs, endMs, incidents, etcdLines, unreadLines, gaps, notes } =
    explanation;
  const whole = (atMs: number): string => wallText(atMs, zone ?? utc);
  /** Within one day, the time says which day it is. */
  const time = (atMs: number): string => whole(atMs).slice(endMs - startMs < dayMs ? 11 : 0);
  const versions = [...new Set(members.flatMap((member) => member.versions))];
  const names = new Set(members.map(({ name }) => name));
  const unread =
    unreadLines > 0
      ? `, and left out ${count(unreadLines)} that are not etcd's or cannot be read`
      : '';
  const none = gaps.length > 0 ? 'no incident in what the logs cover' : 'no incident';
  return {
    time,
    whole,
    scope: [
      amount(names.size, 'member'),
      ...(versions.length > 0 ? [`etcd ${listed(versions)}`] : []),
      `${whole(startMs).slice(0, -3)} to ${whole(endMs).slice(0, -3)} ${zone?.name ?? '(as logged)'}`,
    ],
    result: incidents.length > 0 ? amount(incidents.length, 'incident') : none,
    remarks: [
      ...gaps.map(({ text }) => text),
      ...notes,
      `Read ${amount(etcdLines, 'line')} of etcd${unread}`,
    ],
    /** When incidents with one cause happened. Undefined if there is only one. */
    repeats(all: readonly Incident[], most: number): string | undefined {
      if (all.length === 1) return undefined;
      const times = all.slice(0, most).map((each) => time(each.startMs));
      const more = all.length > most ? [`${count(all.length - most)} more`] : [];
      return `This is the worst of ${count(all.length)} times: ${listed([...times, ...more])}`;
    },
  };
}

export const placesText = (places: readonly Place[]): string =>
  places.map(({ source, line }) => `${source}:${line}`).join(', ');
