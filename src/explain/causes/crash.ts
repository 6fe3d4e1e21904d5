import { loggedCauses } from '../../diagnosis/down/exit-causes.ts';
import type { Facts } from '../facts.ts';
import type { End } from '../facts/ends.ts';
import type { Finding } from '../finding.ts';
import { logOf } from '../logs.ts';
import { damages } from './damaged-data.ts';
import { ended } from './ended.ts';

/** A process that ended without being asked to, unless another cause says why. */
export const crash = (facts: Facts): Finding[] =>
  facts.ends.flatMap((end) => {
    const words = wordsFor(end, facts);
    return words ? ended(end, { cause: 'crash', ...words }) : [];
  });

type Words = Pick<Finding, 'what' | 'why' | 'remedy'>;

function wordsFor(end: End, facts: Facts): Words | undefined {
  const { how, reason, member } = end;
  if (how === 'out-of-memory')
    return {
      what: 'ran out of memory',
      why: 'The kernel killed it',
      remedy: 'Give it more memory, and look for clients that read many keys at once',
    };
  if (how === 'abrupt')
    return {
      what: 'crashed or was killed',
      why: logOf(facts, member)
        ? 'Its process ended, and etcd logged neither a signal nor a fatal error'
        : 'Its connections broke off, and then nothing listened on its port. Its own log would tell more',
      remedy: 'Look in the log of its host for a lack of memory, a reboot or a `kill -9`',
    };
  if (how !== 'fatal' || reason === 'full-disk' || damages.has(reason)) return undefined;
  if (reason === 'removed' && wasJustRemoved(end, facts)) return undefined;
  const known = loggedCauses.find(({ code }) => code === reason);
  return {
    what: 'exited with a fatal error',
    why: known?.meaning ?? 'drill does not know this error',
    remedy: known?.repair ?? 'Read the error in that line',
  };
}

/** That is how a member ends when it is removed on purpose. */
const wasJustRemoved = ({ member, startMs }: End, { members }: Facts): boolean =>
  members.some((log) =>
    log
      .find('membership', startMs - 5000, startMs + 5000)
      .some(({ peer, change }) => peer === member && change === 'removed'),
  );
