import { amount } from '../../lib/format.ts';
import { setTimeout as pause } from 'node:timers/promises';
import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { formatDuration } from '../../lib/duration.ts';
import { messageOf } from '../../lib/errors.ts';
import { duration } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { refuseStalled } from '../disk/disk-conflicts.ts';
import { retryWithin } from '../../lib/wait.ts';
import { requireRunning } from './require-running.ts';
import { verifyUnlessCrashed } from './restart-recovery.ts';

/**
 * Kills etcd repeatedly and restarts it at once, like a supervisor that restarts a crashing
 * process. If drill dies, the loop ends, and the member may be down.
 */
export const crashLoop = defineFault({
  name: 'crash-loop',
  summary: 'Kill a member repeatedly; it restarts each time.',
  undo: 'repaired',
  traits: ['restarts'],
  on: 'member',
  parameters: { every: duration('2s', 'time from a restart to the next crash') },
  create: (member, { every: everyMs }) => ({
    title: `Kill ${member.name} every ${formatDuration(everyMs)}`,
    effect: `${member.name} was killed repeatedly, ${formatDuration(everyMs)} after each restart`,
    prepare: () => prepare(member, everyMs),
  }),
});

/** A crash on a busy machine may take this much longer than planned. */
const slackMs = 10_000;

async function prepare(member: Member, everyMs: number): Promise<PreparedFault> {
  const { name, etcdContainer } = member;
  requireRunning(member);
  await refuseStalled(member);
  const stopping = new AbortController();
  const { signal } = stopping;
  let crashes = 0;
  let loop: Promise<void> = Promise.resolve();
  let failure: string | undefined;

  const crashRepeatedly = async (): Promise<void> => {
    while (!signal.aborted) {
      await member.kill();
      await member.start();
      crashes += 1;
      await pause(everyMs, undefined, { signal }).catch(() => undefined); // aborted by the heal
    }
  };
  const verifyLoop = async (): Promise<void> => {
    if (failure !== undefined) throw new FaultNotVerified(failure);
  };
  const verifyCrash = (): Promise<void> => {
    const before = crashes;
    return retryWithin(everyMs + slackMs, async () => {
      if (failure === undefined && crashes === before)
        throw new FaultNotVerified(`${name} did not crash in ${formatDuration(everyMs + slackMs)}`);
    }).then(verifyLoop);
  };
  return {
    undoScripts: new Map(),
    async inject() {
      loop = crashRepeatedly().catch((error: unknown) => {
        failure = `the crash loop of ${name} ended: ${messageOf(error)}`;
      });
    },
    async verify() {
      await verifyCrash();
      return [`${name} crashed and restarted ${amount(crashes, 'time')}`];
    },
    verifyActive: (check) => (check === 'last' ? verifyCrash() : verifyLoop()),
    async heal() {
      stopping.abort();
      await loop;
      if (member.state !== 'running') await member.start();
    },
    verifyHealed: () => verifyUnlessCrashed([member]),
    commands: {
      inject: [
        `while sleep ${everyMs / 1000}; do docker kill ${etcdContainer}; docker start ${etcdContainer}; done`,
      ],
      heal: [`docker start ${etcdContainer}`],
    },
  };
}
