import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { ended } from './ended.ts';

export const stopped = ({ ends }: Facts): Finding[] =>
  ends
    .filter(({ how }) => how === 'signal')
    .map((end) =>
      ended(end, {
        cause: 'stopped',
        what: 'was stopped by a signal',
        why: 'Its log shows the request to stop',
        remedy:
          'If the stop was not planned, look for an update, a reboot, an eviction or a failed liveness probe',
      }),
    );
