import { lengthOf } from '../../facts/span.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { End } from '../facts/ends.ts';
import type { Finding } from '../finding.ts';

/** What the findings about the end of a process share. `what` gets how long the member was down. */
export function ended(
  end: End,
  finding: Pick<Finding, 'cause' | 'what' | 'why' | 'remedy'>,
): Finding {
  const { member, startMs, endMs, evidence, isBack } = end;
  const back = isBack ? `, and started again after ${formatDuration(lengthOf(end))}` : '';
  return { ...finding, what: finding.what + back, members: [member], startMs, endMs, evidence };
}
