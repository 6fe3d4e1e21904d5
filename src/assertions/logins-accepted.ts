import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { observed, type Observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { readingAll } from './evidence/unreadable.ts';
import { tooLate } from './time/late.ts';

/**
 * Reads `login` observations (`tryLogin`). Old tokens may be gone, so that clients have to log in again; a member
 * that refuses new ones is useless to them (etcd issue 9629).
 */
export const loginsAccepted = defineCheck(
  'logins-accepted',
  'Every member accepts users who have just logged in',
  readingAll('login', judge),
);

function judge(run: RecordedRun): Findings {
  const tried = observed(run, 'login');
  const refused = tried.filter((login) => login.refused !== undefined);
  const lost = tried.filter(({ kept }) => kept === false);
  const events = new Set(lost.map(({ after, member }) => `${member} after ${after}`));
  return {
    violations: refused.map(violationOf),
    gaps: [tried.length === 0 && 'Nobody tried to log in'],
    counts: { tried: tried.length, refused: refused.length, forgotten: lost.length },
    held: `${amount(tried.length, 'login')} accepted${lost.length === 0 ? '' : `; old tokens were forgotten by ${listed([...events])}`}`,
  };
}

/** Silence counts as a refusal, unless the machine was stalled for half of it. */
function violationOf({ t, member, after, refused = '', silentMs }: Observed<'login'>): Violation {
  const message = `${member} refused a user who had just logged in, after ${after}: ${refused}`;
  return silentMs === 0
    ? { message }
    : tooLate(message, { startMs: t - silentMs, endMs: t }, silentMs / 2);
}
