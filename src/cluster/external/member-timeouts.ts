import type { Timeouts } from '../../etcd/timeouts.ts';
import { parseClusterSpec } from '../spec.ts';
import { settingOf } from '../../etcd/settings.ts';
import type { SurveyedMember } from './survey.ts';

/** The timeouts of the voters, or etcd's defaults. If they differ, `choose` decides. */
export function timeoutsOf(members: readonly SurveyedMember[], choose: typeof Math.max): Timeouts {
  const usual = parseClusterSpec({});
  const timeout = (name: string, usualMs: number): number => {
    const known = members.flatMap(({ info, invocation }) =>
      invocation && !info.isLearner ? Number(settingOf(invocation, name)) || usualMs : [],
    );
    return known.length === 0 ? usualMs : choose(...known);
  };
  return {
    heartbeatMs: timeout('heartbeat-interval', usual.heartbeatMs),
    electionMs: timeout('election-timeout', usual.electionMs),
  };
}
