import { z } from 'zod';
import type { Store } from '../stores.ts';

// The state of a restore is on the hosts, so any machine can go on with it or undo it. Each work folder has the plan and
// the marks in `restore-ID`. Where the data is, only the folders tell.

const names = z.array(z.string());
export const planSchema = z.object({
  format: z.literal([1, 2]),
  id: z.string().regex(/^[0-9a-f]{8}$/),
  startedAt: z.iso.datetime(),
  backup: z.object({ path: z.string(), sha256: z.string(), clusterId: z.string().optional() }),
  /** Added to the revision of the backup. */
  bump: z.int(),
  /** At which the restored cluster starts. */
  revision: z.int(),
  members: z.array(z.object({ name: z.string(), peerUrls: names })),
  /** The cluster that it replaces. */
  old: z.object({
    clusterId: z.string().optional(),
    withData: names,
    running: names.default([]),
    withLeader: names,
  }),
});

/** What every host must agree on. */
export type Plan = z.infer<typeof planSchema>;

/** All that the names of its folders depend on. */
export type RestoreId = Pick<Plan, 'id'>;

/**
 * An empty file for what no folder shows.
 *
 * - `placed`: the restored data has been live, so the member may have voted and must never be restored a second time;
 * - `finished`: the cluster was started and compared with the backup;
 * - `undoing`, `undone`: an undo has begun, and has ended.
 */
export type Mark = 'placed' | 'finished' | 'undoing' | 'undone';

/** In place of an id, for `--stage-only`. Its folder has no plan, so nothing takes it for a restore. */
export const stageOnlyId = 'stage-only';

export const stateFolder = ({ id }: RestoreId): string => `restore-${id}`;

/** The ids of the cluster and its members follow from it, so no old member can join. */
export const tokenOf = ({ id }: Plan): string => `drill-${id}`;

/** The data that etcd does not use has one of these suffixes. */
export const suffixes = ({ id }: RestoreId) => ({
  staged: `restored-${id}`,
  old: `before-${id}`,
  undone: `undone-${id}`,
});

/** A file with this name and the id of a restore is in each folder that the restore has made, and moves with it. */
export const tagPrefix = 'restored-by-';

export const tagOf = ({ id }: RestoreId): string => `${tagPrefix}${id}`;

/** Succeeds in a work folder that has the mark. */
export const isMarked = (plan: Plan, mark: Mark): string => `[ -e ${stateFolder(plan)}/${mark} ]`;

export const marking = (plan: Plan, mark: Mark): string[] => [
  `touch ${stateFolder(plan)}/${mark}`,
  `sync ${stateFolder(plan)}`,
];

/** What is on the host of a member. */
export interface HostState {
  readonly folders: readonly DataFolder[];
  /** When its log was last written, by the clock of the host. */
  readonly writtenAtMs?: number;
  readonly restores: readonly KnownRestore[];
  /** Lines that bring the state of an earlier release to the present format. The other fields already are. */
  readonly migration?: readonly string[];
}

export interface DataFolder {
  readonly store: Store['kind'];
  /** Empty for the live folder. */
  readonly suffix: string;
  /** etcd could start on it. */
  readonly isWhole: boolean;
  /** The id of the restore that made it. */
  readonly restoredBy?: string;
}

export interface KnownRestore {
  readonly plan: Plan;
  readonly marks: readonly string[];
  /** When it began there, by the clock of the host. A script may run long after it was planned. */
  readonly beganAtMs: number;
}
