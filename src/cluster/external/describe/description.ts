import { posix } from 'node:path';
import {
  dataFolderOf,
  type EtcdInvocation,
  logFolderOf,
  settingOf,
  urlsIn,
} from '../../../etcd/settings.ts';
import { DrillError } from '../../../lib/errors.ts';
import type { EtcdPod } from '../pods/read-pod.ts';

/** How a member is installed, whether or not it runs. */
export interface MemberDescription {
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Those that it announces. They may not lead to it from this machine. */
  readonly clientUrls: readonly string[];
  /** Its `--data-dir`: on the host for a unit or a static pod, and inside the container otherwise. It may be missing. */
  readonly dataFolder: string;
  /** Its write-ahead log, seen from the same place: `--wal-dir`, or `member/wal` in the data folder. */
  readonly logFolder: string;
  /** Where a repair keeps its lock, its state and the data that etcd does not use, if not in the data folder. Only a `Host` sets it. */
  readonly workFolder?: string;
  /** The files that its TLS settings name, seen from the same place. */
  readonly tls: Partial<Record<(typeof tlsSettings)[number], string>>;
  /** `uid:gid` that its files need; empty if only the owner of its folder tells. */
  readonly owner: string;
  /** The path or name of etcd, on the host for a unit and in the image otherwise. */
  readonly program: string;
  /** All settings, with paths as etcd sees them. `isGuess` means that a script starts it, which may add others. */
  readonly invocation: EtcdInvocation;
  /** Its process exists. It may still not answer. */
  readonly isRunning: boolean;
  readonly runner: Unit | StaticPod | Container | StatefulPod;
}

export interface Unit {
  readonly kind: 'unit';
  readonly host: string;
  /** `etcd.service` */
  readonly unit: string;
  readonly workingFolder: string;
}

export interface StaticPod {
  readonly kind: 'static-pod';
  readonly host: string;
  /** Where the kubelet reads its manifest, even while drill has moved that aside. */
  readonly manifest: string;
  /** The content of the manifest. */
  readonly text: string;
  readonly image: string;
}

export interface Container {
  readonly kind: 'container';
  readonly container: string;
  /** The id of its image, which outlives a tag. */
  readonly image: string;
  /** Its data folder is in a volume or a folder of the host, so that other containers can mount it. */
  readonly hasVolume: boolean;
  /** Its first program is not etcd. */
  readonly hasScript?: boolean;
}

/** A pod that drill reaches through Kubernetes. Its paths are those in drill's containers there. */
export interface StatefulPod {
  readonly kind: 'stateful-pod';
  readonly etcd: EtcdPod;
  readonly image: string;
}

const tlsSettings = [
  'cert-file',
  'key-file',
  'trusted-ca-file',
  'peer-cert-file',
  'peer-key-file',
  'peer-trusted-ca-file',
] as const;

/** The part of a description that follows from the settings. `locate` turns a path of etcd into one of the description. */
export function describeSettings(invocation: EtcdInvocation, locate: (path: string) => string) {
  const urls = (setting: string, usual: string): string[] => {
    const given = urlsIn(invocation, setting);
    return given.length > 0 ? given : [usual];
  };
  const files = tlsSettings.flatMap((name) => {
    const path = settingOf(invocation, name);
    return path ? [[name, locate(path)] as const] : [];
  });
  return {
    name: settingOf(invocation, 'name') ?? 'default',
    peerUrls: urls('initial-advertise-peer-urls', 'http://localhost:2380'),
    clientUrls: urls('advertise-client-urls', 'http://localhost:2379'),
    dataFolder: locate(dataFolderOf(invocation)),
    logFolder: locate(logFolderOf(invocation)),
    tls: Object.fromEntries(files),
    program: invocation.command.flatMap((word) => word.split(/\s+/)).find(isProgram) ?? 'etcd',
    invocation,
  };
}

/** The first word with this name: later ones may be the data folder. */
const isProgram = (word: string): boolean =>
  !word.startsWith('-') && /^etcd(?:-v?\d[\d.]*)?$/.test(posix.basename(word));

/** A missing folder proves nothing if drill has only guessed it. */
export const guessedFolder = ({ name, dataFolder }: MemberDescription): DrillError =>
  new DrillError(
    `A script chooses the data folder of ${name}, and drill finds no data in ${dataFolder}, which it has guessed. Name the folder in ETCD_DATA_DIR, or copy it and pass the copy to \`drill rescue\`.`,
  );

/** For people: `etcd.service on etcd-1`. */
export function runsAs({ runner }: MemberDescription): string {
  if (runner.kind === 'container') return `container ${runner.container}`;
  if (runner.kind === 'stateful-pod')
    return `pod ${runner.etcd.where.namespace}/${runner.etcd.where.name}`;
  const name =
    runner.kind === 'unit' ? runner.unit : `static pod ${posix.basename(runner.manifest)}`;
  return `${name} on ${runner.host}`;
}
