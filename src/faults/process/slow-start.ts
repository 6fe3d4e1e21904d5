import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '../../cluster/member.ts';
import { formatDuration } from '../../lib/duration.ts';
import { duration } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { byHandWith, membersDown } from './member-down.ts';

/** The teardown of a run waits for the restart, for at most a minute. */
const rangeMs = { min: 0, max: 30_000 };

/** Stops a member and delays its restart, like a machine that boots or a volume that is attached. */
export const slowStart = defineFault({
  name: 'slow-start',
  summary: 'Stop a member and delay its restart.',
  undo: 'repaired',
  on: 'member',
  parameters: { delay: duration('5s', 'delay of the restart', rangeMs) },
  create(member, { delay: delayMs }) {
    const bringUp = {
      async run() {
        if (member.state === 'running') return;
        await pause(delayMs);
        await member.start();
      },
      byHand: (late: Member) => `sleep ${delayMs / 1000} && ${byHandWith('start')(late)}`,
    };
    return {
      title: `Stop ${member.name} and delay its restart by ${formatDuration(delayMs)}`,
      effect: `${member.name} was stopped, and its restart was delayed by ${formatDuration(delayMs)} after it had been down`,
      ...membersDown(
        [member],
        { run: () => member.stop(), byHand: byHandWith('stop') },
        { bringUp },
      ),
    };
  },
});
