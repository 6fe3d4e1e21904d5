import type { Cluster } from '../cluster/cluster.ts';
import type { Session } from '../cluster/session.ts';
import type { ClusterSpecInput } from '../cluster/spec.ts';
import type { EtcdImage } from '../docker/engine.ts';
import type { Random } from '../lib/random.ts';
import type { ServedMember } from '../run/api-server-clients.ts';
import type { Traffic, Written } from './traffic.ts';

/** Values for `{name}` in the texts and commands of an exercise. */
export type Names = Readonly<Record<string, string>>;

/** What an exercise works with while it breaks the cluster. */
export interface Scene {
  /** Three members that serve `traffic`. */
  readonly cluster: Cluster;
  /** The trainee's container: the files of members are below `/members`, backups in `/backups`. */
  readonly shell: Session;
  /** One for each member, if the exercise has `kubernetes`. */
  readonly apiServers: readonly ServedMember[];
  readonly traffic: Traffic;
  readonly random: Random;
  /** The image of a version listed in the exercise's `versions`. */
  image(version: string): EtcdImage;
  /** For what goes on while the trainee works. An error in it ends the exercise. */
  meanwhile(work: (signal: AbortSignal) => Promise<void>): void;
  nowMs(): number;
}

/** What follows from how the cluster was broken. */
export interface Broken {
  readonly names?: Names;
  /** Whether it will break again; only for causes that the state of the cluster does not show. */
  readonly causeRemains?: () => Promise<boolean>;
  /** What the exercise itself wrote, by key. It must stay, like the orders. */
  readonly written?: ReadonlyMap<string, Written>;
  /** Acknowledged writes of this moment or later may be lost. Default: none may. */
  readonly lossAllowedSinceMs?: number;
}

/** What a hint can depend on. */
export interface Situation {
  /** Members whose etcd runs. */
  readonly running: readonly string[];
  readonly leader: string | undefined;
  /** Names in etcd's member list; empty if no member answers. */
  readonly listed: readonly string[];
  /** Undefined if no member tells. */
  readonly alarms: readonly string[] | undefined;
}

/** Hints for one situation, from a question to the procedure. */
export interface Hints {
  /** Default: in any other situation. */
  readonly when?: (now: Situation, names: Names) => boolean;
  readonly say: readonly string[];
}

/** Commands as a trainee types them, in bash. */
export interface Procedure {
  readonly title: string;
  readonly commands: string;
}

export interface WrongFix extends Procedure {
  /** Afterwards `etcdctl endpoint health` succeeds, but acknowledged writes are gone. */
  readonly losesData?: true;
}

export interface Exercise {
  /** What people notice, not what is broken. */
  readonly title: string;
  /** Its fault stops writes again and again, for up to this long. No command is blamed for that. */
  readonly ownPauseMs?: number;
  readonly topic:
    | 'Members'
    | 'Quorum'
    | 'Disks'
    | 'Data'
    | 'Certificates'
    | 'Upgrades'
    | 'Kubernetes';
  /** 1: one member; 2: the cluster is down or data is at risk; 3: the first idea is wrong. */
  readonly level: 1 | 2 | 3;
  readonly cluster?: Omit<ClusterSpecInput, 'members'>;
  /** Start an API server for each member, and have `kubectl` in the shell. */
  readonly kubernetes?: true;
  /** Versions of etcd that members change to; the first one starts the cluster. */
  readonly versions?: readonly string[];
  /** The page that an on-call engineer gets. */
  readonly alert: string;
  /** What users notice. */
  readonly users: string;
  readonly break: (scene: Scene) => Promise<Broken>;
  /** The first group that fits is used. */
  readonly hints: readonly Hints[];
  /** What happened, and why the recommended solution is the best one. */
  readonly explanation: string;
  /** The recommended one first. */
  readonly solutions: readonly [Procedure, Procedure, ...Procedure[]];
  readonly wrongFixes: readonly [WrongFix, WrongFix, ...WrongFix[]];
}

/** Replaces every `{name}` that has a value. */
export const filled = (text: string, names: Names): string =>
  text.replaceAll(/\{(\w+)\}/g, (given, name: string) => names[name] ?? given);

const peerOf = (name: string): string =>
  `$(sed -n 's/^--initial-advertise-peer-urls=//p' /members/${name}/flags)`;

/** Like a service manager, it tries again. */
const join = (name: string): string =>
  `until member start ${name}; do sleep 1; done # it exits if a peer does not know it yet`;

/** Replaces the data of one member by that of the others; it joins as a voter, or as a learner first. */
export const replaceMember = (name: string, as: 'voter' | 'learner' = 'voter'): string => {
  const id = `$(etcdctl member list | awk -F', ' -v url=$peer '$4 == url {print $1}')`;
  return `
member stop ${name}
peer=${peerOf(name)}
etcdctl member remove ${id}
rm -rf /members/${name}/data/etcd
until etcdctl member add ${name} --peer-urls=$peer${as === 'learner' ? ' --learner' : ''}; do sleep 1; done # refused until all members have been connected for 5 s
sed -i 's/^--initial-cluster-state=.*/--initial-cluster-state=existing/' /members/${name}/flags
${join(name)}
${as === 'learner' ? `until etcdctl member promote ${id}; do sleep 1; done` : ''}`;
};

/** For a member that was added, and has not started. */
export const awaitedMember: Hints = {
  when: ({ listed }) => listed.includes(''),
  say: [
    'A member was added, but has not started. Until it runs, there may be no quorum.',
    'Put the `ETCD_INITIAL_CLUSTER` that `etcdctl member add` printed into `--initial-cluster` in its flags, and set `--initial-cluster-state=existing`. Delete its data/etcd if it has one, because etcd would ignore these flags. Then start it.',
  ],
};

/** Adds members with empty disks to the cluster of `first`, one after another. */
export const addMembers = (first: string, others: string): string => `
export ETCDCTL_ENDPOINTS=${first}:2379
until etcdctl endpoint health; do sleep 1; done
for m in ${others}; do
  until added=$(etcdctl member add $m --peer-urls=${peerOf('$m')}); do sleep 1; done
  cluster=$(sed -n 's/^ETCD_INITIAL_CLUSTER="\\(.*\\)"/\\1/p' <<<"$added")
  sed -i -e "s|^--initial-cluster=.*|--initial-cluster=$cluster|" -e 's/^--initial-cluster-state=.*/--initial-cluster-state=existing/' /members/$m/flags
  ${join('$m')}
done
`;

/** Replaces the data of all members by a snapshot or database file. */
export const restoreAll = (file: string, ...flags: string[]): string => `
for m in m1 m2 m3; do member stop $m; done
cluster=$(sed -n 's/^--initial-cluster=//p' /members/m1/flags)
for m in m1 m2 m3; do
  rm -rf /members/$m/data/etcd
  etcdutl snapshot restore ${[file, ...flags].join(' ')} --data-dir /members/$m/data/etcd --name $m --initial-cluster $cluster --initial-advertise-peer-urls ${peerOf('$m')} --initial-cluster-token restored
done
for m in m1 m2 m3; do member start $m; done
`;

/** Rebuilds a backup from the files of these members, and restores it. */
export const rescueAll = (members: string, ...flags: string[]): string => `
drill rescue ${members.replaceAll(/\S+/g, '/members/$&/data')} --to /backups
${restoreAll('/backups/etcd-*.db', ...flags)}`;

/** Deletes everything. */
export const startOver = `
for m in m1 m2 m3; do member stop $m; rm -rf /members/$m/data/etcd /members/$m/wal/etcd; done
for m in m1 m2 m3; do member start $m; done
`;

/** Without `--physical`, old revisions may be there still when the database is rewritten. */
export const compactNow = `
etcdctl compact --physical $(etcdctl endpoint status -w json | jq '.[0].Status.header.revision')
`;

/** Gives back the space of old revisions. */
export const reclaimSpace = `${compactNow.trimEnd()}
etcdctl defrag --command-timeout=30s
etcdctl alarm disarm
`;
