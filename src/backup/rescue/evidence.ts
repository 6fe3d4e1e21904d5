import type { UnpackedCopy } from '../packed/snapshot-source.ts';

/** What was read from the files of a cluster, as plain data. `judge` decides on nothing else. */
export interface Evidence {
  readonly folders: readonly Folder[];
  /** Intact backups of this cluster, newest first. */
  readonly backups: readonly Database[];
  /** The folders after whose last write the other members founded an empty cluster. */
  readonly stranded?: readonly string[];
}

/** The files of one member. Without a log and a database, its disk is lost. */
export interface Folder {
  readonly name: string;
  readonly log?: Log;
  readonly database?: Database | DamagedDatabase;
  /** The indexes of its intact `*.snap` files. */
  readonly snapFiles?: readonly number[];
}

/** An entry of Raft's log. Two logs of one cluster that have it are the same up to there. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

export interface Log {
  readonly files: readonly string[];
  /** Empty if damage hides them. */
  readonly clusterId: string;
  readonly memberId: string;
  /** In the order of writing. Damage and a snapshot from the leader each begin a new one. */
  readonly stretches: readonly Stretch[];
  /** The highest index that the member knew to be committed. */
  readonly commit: number;
  /** The first place where no checksum holds. */
  readonly damage?: { readonly file: string; readonly offset: number };
  /** Raft's snapshots, which have no keys. Up to 3.4 only their own files list the voters. */
  readonly snapshots: readonly (Position & { readonly voters?: readonly string[] })[];
  /** The term in which a leader first sent it anything, if the log still has its beginning. */
  readonly joinedInTerm?: number;
  /** The last term before that in which it voted for another member. */
  readonly blindVote?: number;
}

/** Entries without a gap. */
export interface Stretch {
  readonly files: readonly string[];
  readonly first: number;
  /** The first entry of each term. It may begin with the one before `first`, which a snapshot names. */
  readonly terms: Position[];
  /** `hashOf` each entry. */
  readonly hashes: number[];
  /** Up to here, the member knew that these entries were committed. */
  committed: number;
  /** The last term whose leader replaced some of its entries. */
  replacedIn?: number;
  /** `--force-new-cluster` replaced some. */
  droppedByForce?: true;
  readonly changes: MemberChange[];
  /** Members that announced their start, and new versions of the cluster. */
  readonly notices: (Position & { readonly started?: string; readonly version?: string })[];
  /** `hashOfPut` of every put that an entry asks for. */
  readonly puts: number[];
  /** The index of the first such entry. */
  firstPut?: number;
  /** A put keeps the value of its key, so `puts` is incomplete. */
  keepsValues?: true;
  writesV2?: true;
}

/** A request to change the members. etcd may have refused it. */
export interface MemberChange {
  readonly index: number;
  readonly kind: 'add' | 'add-learner' | 'promote' | 'remove' | 'update';
  readonly id: string;
  readonly peerUrls: readonly string[];
  /** By `--force-new-cluster`, without a majority. */
  readonly isForced: boolean;
}

/** A database whose pages and records are all readable. `index` is its last entry; `term` is 0 up to etcd 3.4. */
export interface Database extends Position {
  /** Of its member, or the path of a backup. */
  readonly name: string;
  /** Absent for the empty database with which a cluster begins. */
  readonly path?: string;
  /** Where the bytes of a packed backup are. */
  readonly copy?: UnpackedCopy | undefined;
  /** Only a backup has a checksum. */
  readonly isBackup: boolean;
  /** Grows with every change of the file. */
  readonly transaction: number;
  readonly revision: number;
  readonly compactRevision: number;
  /** The versions of its cluster and its format, as far as it has them. */
  readonly clusterVersion: string;
  readonly version: string;
  readonly members: readonly {
    readonly id: string;
    readonly name: string;
    readonly peerUrls: readonly string[];
    readonly clientUrls: readonly string[];
    readonly isLearner: boolean;
  }[];
  /** Its newest puts, newest first. `places` tell those of one transaction apart. */
  readonly puts: Readonly<Record<'revisions' | 'places' | 'hashes', readonly number[]>>;
}

export interface DamagedDatabase {
  readonly damage: string;
  /** Its last entry, if that much is readable. */
  readonly index?: number;
}

export const isIntact = (database: Folder['database']): database is Database =>
  database !== undefined && !('damage' in database);

/** A restore begins the log at 1 again, with a snapshot of term 1. With the old token, it also keeps all ids. */
export const isRestored = ({ snapshots }: Log): boolean => snapshots.some(({ term }) => term === 1);

export const lastOf = ({ first, hashes, terms }: Stretch): Position => ({
  index: first + hashes.length - 1,
  term: terms.at(-1)?.term ?? 0,
});

export const termAt = (stretch: Stretch, index: number): number | undefined =>
  index > lastOf(stretch).index
    ? undefined
    : stretch.terms.findLast((start) => start.index <= index)?.term;
