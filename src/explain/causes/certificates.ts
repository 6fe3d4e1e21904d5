import type { Span } from '../../facts/span.ts';
import type { Place } from '../events.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import type { MemberLog } from '../logs.ts';
import { bursts, spanIndex } from '../span-index.ts';

interface Refusal extends Span, Place {
  /** Whose certificate it was. Undefined for a client. */
  readonly holder: string | undefined;
  readonly count: number;
  readonly isExpired?: boolean;
}

/** One refusal may be a typing mistake. */
const leastOfClients = 3;

export function certificates(facts: Facts): Finding[] {
  const refusals = facts.members.flatMap((log) => refusalsIn(log, facts));
  const ofMembers = refusals.filter(({ holder }) => holder !== undefined);
  const membersAt = spanIndex(ofMembers);
  // A member also connects to itself, and has other addresses than that in its peer URL.
  const ofClients = refusals.filter(
    ({ holder, count, startMs, endMs }) =>
      !holder &&
      count >= leastOfClients &&
      membersAt(startMs - 10_000, endMs + 10_000).length === 0,
  );
  return [...bursts(ofMembers, 60_000), ...bursts(ofClients, 600_000)].map((burst) => {
    const { startMs, endMs, parts } = burst;
    const members = [...new Set(parts.flatMap(({ holder }) => holder ?? []))];
    const isExpired = parts.some((part) => part.isExpired);
    return {
      cause: 'certificates',
      members,
      startMs: startMs - (members.length > 0 ? firstReportMs : 0),
      endMs,
      what:
        members.length === 0
          ? 'Certificates of clients or peers were refused'
          : `could not connect to peers, because ${members.length > 1 ? 'their certificates were' : 'its certificate was'} refused`,
      why: isExpired
        ? 'The error says that a certificate has expired or is not yet valid'
        : 'The error in these lines says what is wrong with the certificate',
      evidence: parts,
      remedy: isExpired
        ? 'Renew it, and check the clocks. `drill diagnose` lists when each certificate expires'
        : 'Compare its names and its CA with what the members trust',
    };
  });
}

/** The first sign may be a probe, which comes later than the first refusal. */
const firstReportMs = 1000;

function refusalsIn(log: MemberLog, facts: Facts): Refusal[] {
  const dialed = log.find('link-down').flatMap((event) => {
    if (event.how === 'peer-certificate') return { ...event, holder: event.peer };
    return event.how === 'own-certificate' ? { ...event, holder: log.id } : [];
  });
  const accepted = log.find('refused-certificate').map((event) => {
    // Clients, such as an API server, run on the hosts of members, too.
    const lost = facts
      .outagesAt(event.startMs - 1000, event.startMs + 1000)
      .find(
        ({ member, peer }) =>
          member === log.id && facts.urls.get(peer)?.includes(`//${event.host}:`),
      );
    const isOnlyThere =
      [...facts.urls.values()].filter((url) => url.includes(`//${event.host}:`)).length === 1;
    return { ...event, holder: isOnlyThere ? lost?.peer : undefined };
  });
  return [...dialed, ...accepted];
}
