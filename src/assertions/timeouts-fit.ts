import { fits, timeoutsFor } from '../etcd/timeouts.ts';
import { formatDuration } from '../lib/duration.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { assumesTimeouts } from './time/timeouts.ts';

/**
 * Compares the shortest timeouts with etcd's advice for the longest round trip that the drill measured between members
 * (`round-trips` observations), and names the recommended ones.
 * https://etcd.io/docs/latest/tuning/#time-parameters
 */
export const timeoutsFit = defineCheck(
  'timeouts-fit',
  'Heartbeat and election timeout suit the network latency',
  judge,
);

/** To an injected delay, on a busy machine. Timeouts that were set for that delay must not fail. */
const hostsAddMs = 3;

function judge(run: RecordedRun): Findings {
  const measured = observed(run, 'round-trips').map(({ longestMs }) => longestMs);
  const spec = eventsOf(run, 'run.started')[0]?.spec ?? {};
  const heartbeatMs = spec['shortestHeartbeatMs'] ?? spec['heartbeatMs'];
  const electionMs = spec['shortestElectionMs'] ?? spec['electionMs'];
  if (typeof heartbeatMs !== 'number' || typeof electionMs !== 'number')
    return unknown('The timeouts of this run are unknown');
  if (measured.length === 0) return unknown('No round trip between members was measured');
  const longestMs = Math.max(...measured);
  const rttMs = longestMs < 10 ? longestMs : Math.round(longestMs);
  const asked = timeoutsFor(rttMs);
  const had = `heartbeat ${formatDuration(heartbeatMs)}, election timeout ${formatDuration(electionMs)}`;
  const flags = `\`--heartbeat-interval=${asked.heartbeatMs} --election-timeout=${asked.electionMs}\``;
  const round = `round trip of ${formatDuration(rttMs)}`;
  const isGuess = assumesTimeouts(run);
  const fit = fits({ heartbeatMs, electionMs }, rttMs - hostsAddMs);
  return {
    gaps: [isGuess && `drill only assumed the timeouts (${had}). A ${round} needs ${flags}`],
    violations: [!fit && !isGuess && `Timeouts do not suit a ${round}: ${had}. Use ${flags}`],
    counts: { measured: measured.length },
    measurements: [
      measurement('rtt.longest', 'Longest round trip', rttMs),
      measurement('timeouts.heartbeat', 'Recommended heartbeat', asked.heartbeatMs),
      measurement('timeouts.election', 'Recommended election timeout', asked.electionMs),
    ],
    held: `Timeouts suit a ${round}: ${had}`,
  };
}

const unknown = (gap: string): Findings => ({ gaps: [gap], counts: { measured: 0 } });
