import type { Member } from '../cluster/member.ts';
import { type PreparedCluster, startedEvent } from '../cluster/started/start-cluster.ts';
import { asJson } from '../record/journal/events.ts';
import type { Recorder } from './recorder.ts';
import type { Stage } from './stage.ts';
import { stepsOf } from './step.ts';

/** What the timeline of a drill without load works with. */
export interface BareStage
  extends Pick<Stage, 'step' | 'recovery' | 'nowMs'>, Pick<PreparedCluster, 'addMember'> {
  /** They have never started, and their disks are empty. */
  readonly members: readonly Member[];
  /** Records the members for the report, once they answer. */
  started(): Promise<void>;
  /** Records facts, as JSON, for the assertions and the report. */
  observe(name: string, data: object): void;
  readonly signal: AbortSignal;
}

export function bareStage(
  { members, addMember }: PreparedCluster,
  recorder: Recorder,
  signal: AbortSignal,
  onStep: (title: string) => void,
): BareStage {
  const { nowMs, write } = recorder;
  return {
    ...stepsOf(recorder, onStep),
    members,
    addMember,
    async started() {
      const ids = members.map(
        async ({ name, admin }) =>
          [
            name,
            await admin.status().then(
              (status) => status.memberId,
              () => '',
            ),
          ] as const,
      );
      write(startedEvent(nowMs(), members, new Map(await Promise.all(ids))));
    },
    observe(name, data) {
      write({ type: 'observation', t: nowMs(), name, data: asJson(data) });
    },
    nowMs,
    signal,
  };
}
