import type { Guardian } from '../guardian.ts';
import type { ToolsOpener } from '../member.ts';
import type { ClusterStart } from '../started/cluster-start.ts';
import type { Starts } from './await-start.ts';
import type { QuorumGuard } from './quorum-guard.ts';
import type { SidecarEngine } from './sidecar-engine.ts';
import type { SurveyedMember } from './survey.ts';

export interface Attachment extends Omit<ClusterStart, 'images' | keyof SidecarEngine> {
  /** Undefined if no member runs in a container. */
  readonly docker: SidecarEngine | undefined;
  readonly members: readonly SurveyedMember[];
  /** What the owner of the cluster allows. */
  readonly rules: { readonly allowQuorumLoss: boolean };
}

/** What the members of an attached cluster have in common. */
export interface MemberAttachment extends Attachment {
  readonly quorum: QuorumGuard;
  readonly starts: Starts;
}

/** What its members in containers need besides. */
export interface ContainerAttachment extends SidecarEngine {
  readonly tools: ToolsOpener;
  readonly guardian: Guardian;
}
