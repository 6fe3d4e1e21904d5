import type { Explanation } from '../../explain/explain.ts';
import type { Span } from '../../facts/span.ts';

/** What `drill explain --json` prints. */
export function explanationJson(explanation: Explanation, page: string | undefined) {
  const { members, incidents, timeline, zone, etcdLines, unreadLines, gaps, notes } = explanation;
  // A time that the logs gave without a zone stays without one.
  const instant = (atMs: number): string =>
    new Date(atMs).toISOString().slice(0, zone ? undefined : -1);
  const timed = <T extends Span>({ startMs, endMs, ...rest }: T) => ({
    from: instant(startMs),
    to: instant(endMs),
    ...rest,
  });
  return {
    from: instant(explanation.startMs),
    to: instant(explanation.endMs),
    members: members.map(timed),
    etcdLines,
    unreadLines,
    gaps,
    notes,
    incidents: incidents.map((incident) => ({ ...timed(incident), pattern: undefined })),
    timeline: timeline.map(timed),
    page: page ?? null,
  };
}
