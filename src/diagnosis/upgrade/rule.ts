import type { ClusterState, MachineFacts, MemberState } from '../state.ts';
import type { Trial } from '../../etcd/trial.ts';

/** Why a version change is not safe, and what to do first. */
export interface Refusal {
  /** Name of the rule and its file. */
  readonly rule: string;
  readonly why: string;
  readonly first: string;
}

/** A member with its release and with how it was started. What is absent was not read. */
export interface MemberFacts extends MemberState, Partial<MachineFacts> {
  /** Empty if the member does not answer. */
  readonly version: string;
  readonly storageVersion: string | undefined;
  readonly trial: Trial | undefined;
}

export interface TriedState extends ClusterState {
  /** What the new release did with the settings of each member, by its id. */
  readonly trials?: Readonly<Record<string, Trial>>;
}

export interface Facts extends ClusterState {
  readonly members: readonly MemberFacts[];
}

/** Checks for one known problem of a version change. */
export type Rule = (facts: Facts, to: string) => readonly Refusal[];

export const factsOf = (state: TriedState): Facts => ({
  ...state,
  members: state.members.map((member) => ({
    ...member,
    ...member.machine.value,
    version: member.status.value?.version ?? '',
    storageVersion: member.status.value?.storageVersion,
    trial: state.trials?.[member.id],
  })),
});
