import type { EtcdImage } from '../docker/engine.ts';
import type { OneShotEnd } from '../docker/run-once.ts';
import type { EtcdAdmin } from '../etcd/admin.ts';
import type { EtcdClient, EtcdTarget } from '../etcd/client.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import type { FaultTarget } from './fault.ts';
import type { DiskOwner } from './member-disk.ts';
import type { Session } from './session.ts';

export type MemberState = JournalEventOf<'member.state'>['state'];

export interface Member extends FaultTarget, DiskOwner, AsyncDisposable {
  /** The image and version of its etcd. */
  readonly image: EtcdImage;
  /** Its last recorded state, such as `running` or `paused`. */
  readonly state: MemberState | 'created';
  /** Its zone, if the cluster's spec names zones. */
  readonly zone?: string;
  /** Shell scripts that start, stop and kill it on its host, or its pod from this machine. */
  readonly scripts?: Readonly<Record<'start' | 'stop' | 'kill', string>> | undefined;
  /** Name of the container that runs etcd. */
  readonly etcdContainer: string;
  /** `host:port` of the client port as seen from this machine; never changes. */
  readonly clientAddress: string;
  /** `https://address:2380`, as other members reach it. */
  readonly peerUrl: string;
  /** A client, as root if there is authentication. Reads are not recorded: scenarios use `stage.client`. */
  readonly client: EtcdClient;
  /** The same endpoint for clients that need only the keys of the load. */
  readonly application: EtcdTarget;
  /** The maintenance and cluster API of etcd, such as `status` and `defragment`. */
  readonly admin: EtcdAdmin;
  /** Whether etcd calls itself healthy, or why not. */
  health(): Promise<{ healthy: boolean; reason?: string }>;
  /** drill cannot read its log. */
  readonly hasNoLog?: true;
  /** The first and last lines of its log. */
  logExcerpt(): string[];
  /** Passes on each new line of its log, across restarts, until the result is disposed. See `whenLogged`. */
  onLog?(listener: (line: string) => void): Disposable;

  /** The running etcd process; throws if there is none. */
  process(): Promise<EtcdProcess>;
  /** How its process ended; throws while it runs. */
  ending(): Promise<EtcdEnding>;
  /** Starts etcd with the same address, port, firewall rules and disks. */
  start(): Promise<void>;
  /** Sends SIGKILL. A pod is deleted with the shortest grace. */
  kill(): Promise<void>;
  /** Sends SIGTERM, and SIGKILL after 10 s. */
  stop(): Promise<void>;
  /** Only in a pod: evicts it as soon as its disruption budget allows. Kubernetes starts it again, as after `kill`. */
  evict?(): Promise<void>;
  /** Only in a pod: adds the container that `session` is a shell in. */
  openShell?(): Promise<void>;
  /** Freezes every thread of etcd; the kernel keeps acknowledging its packets. */
  pause(): Promise<void>;
  /** Lets a paused etcd continue. */
  resume(): Promise<void>;
  /** Records a pause or resume that a fault did by itself. */
  record(state: 'paused' | 'running'): void;
  /** Stops etcd and starts it with other flags, another version, or as a new member. */
  restart(change?: MemberChange): Promise<void>;
  /** Removes its containers; etcd's member list stays as it is. */
  discard(): Promise<void>;

  /**
   * Replaces its certificates and the authorities that it trusts, and returns the new serial number. etcd shows a new
   * certificate from the next connection on, but reads the authorities only when it starts.
   */
  renewCertificates(): Promise<string>;
  /** Writes files that only root can read to this folder below `accessFolder`. */
  addAccess(folder: string, files: Readonly<Record<string, Buffer>>): Promise<void>;
  /** Opens a shell with the member's files for as long as `use` runs. */
  files<T>(use: (files: Session) => Promise<T>): Promise<T>;
  /** Runs a program of the member's own etcd image, such as `etcdutl`, with access to its files. */
  tool(run: ToolRun): Promise<OneShotEnd>;
  /** Opens a container that can do more than the member's shell; started on first use. */
  readonly tools: ToolsOpener;
}

/** What a restart changes; `joining` stays in force for later restarts. */
export interface MemberChange {
  readonly flags?: readonly string[];
  /** The whole command line, in place of the one that drill makes. */
  readonly command?: readonly string[];
  readonly image?: EtcdImage;
  readonly joining?: Joining;
  /** Limit of open files until the next restart; default: the engine's own limit. */
  readonly openFiles?: number;
}

/** How a member joins its cluster. */
export interface Joining {
  /** `name=https://address:2380` of every member of the initial cluster. */
  readonly initialCluster: readonly string[];
  readonly state: 'new' | 'existing';
}

export interface EtcdProcess {
  /** In the PID namespace of the host. */
  readonly hostPid: number;
  /** Full id of the container, which is part of its cgroup's name. */
  readonly containerId: string;
}

export interface EtcdEnding {
  readonly exitCode: number;
  /** The kernel killed it because its cgroup ran out of memory. */
  readonly outOfMemory: boolean;
}

/** One run of a program that an etcd image ships beside `etcd`. */
export interface ToolRun {
  readonly command: readonly [string, ...string[]];
  /** `NAME=value` each. */
  readonly environment?: readonly string[];
  /** A file of this machine to copy into the program's root directory as `name`. */
  readonly file?: { readonly path: string; readonly name: string };
  readonly deadlineMs: number;
}

/**
 * What a tools container can do:
 *
 * - `cgroups`: write the control files of the members' cgroups, below `/cg`; no capability;
 * - `processes`: see every process of the host, a member's files at `/proc/<pid>/root` and its
 *   memory; SYS_PTRACE, and the host's PID namespace;
 * - `signals`: stop and continue processes of other containers, also their first; KILL, and the host's PID namespace.
 */
export type ToolsAbility = 'cgroups' | 'processes' | 'signals';

export interface Tools {
  /** Name of the container, for commands by hand. */
  readonly container: string;
  readonly session: Session;
}

export type ToolsOpener = (ability: ToolsAbility) => Promise<Tools>;
