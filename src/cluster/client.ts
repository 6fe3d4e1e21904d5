import type Docker from 'dockerode';
import type { FaultTarget } from './fault.ts';
import type { ToolsOpener } from './member.ts';
import type { Session } from './session.ts';

/** A container of the application that drill has started. */
export interface Client {
  /** The name of its service, with a number if that has several containers: `pg1`, `web-2`. */
  readonly name: string;
  readonly service: string;
  /** The full id of its container. */
  readonly containerId: string;
  /** What Docker says about its container. */
  state(): Promise<Docker.ContainerInspectInfo['State']>;
  /** Its IP addresses, the one in the network of the cluster first; none while it is down, or in the network of another. */
  addresses(): Promise<readonly string[]>;
  /** A toolbox in its network, which ends with it. Throws if it has no network of its own. */
  sidecar(): Promise<FaultTarget>;
  /** Opens another shell, in its own container or in that toolbox. */
  openShell(where: 'own' | 'sidecar'): Promise<Session>;
  /** As of a member. */
  readonly tools: ToolsOpener;
}
