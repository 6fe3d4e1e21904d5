import { posix } from 'node:path';
import { serviceAccountFolder } from './api-server.ts';
import { pathOf } from './api.ts';
import { type Ephemeral, runInPod, startEphemeral, toolboxOf, unprivileged } from './ephemeral.ts';
import type { Mount } from './objects.ts';
import { mountOf, pathInVolume } from './pod-files.ts';
import type { EtcdPod } from './read-pod.ts';

/** It ends once no command of drill has run in it for a while. Such a command has no parent there. */
const untilIdle = `idle=0
trap 'exit 0' TERM
while [ $idle -lt 10 ]; do
  sleep 3 & wait $!
  if [ "$(pgrep -c -P 0)" -gt 1 ]; then idle=0; else idle=$((idle + 1)); fi
done`;

const started = new Map<string, Promise<string>>();

/** The name of a container with a shell and the volumes of etcd. It runs whether or not etcd does, until drill ends. */
export function filesContainer(etcd: EtcdPod): Promise<string> {
  const key = `${etcd.where.context} ${pathOf(etcd.where)}`;
  const forget = (): void => void started.delete(key);
  const container =
    started.get(key) ??
    startAndKeep(etcd, forget).catch((error: unknown) => {
      forget(); // the pod may be on its way back
      throw error;
    });
  started.set(key, container);
  return container;
}

async function startAndKeep(etcd: EtcdPod, onEnd: () => void): Promise<string> {
  const { where } = etcd;
  const spec = { image: toolboxOf(where), command: ['sh', '-c', untilIdle] };
  const name = await startEphemeral(where, { ...like(etcd), ...spec, purpose: 'files' });
  runInPod(where, name, 'cat').once('error', onEnd).once('exit', onEnd);
  return name;
}

/** A container with the volumes and the user of etcd. If only its image knows that user, it is root. */
export function like(etcd: EtcdPod): Pick<Ephemeral, 'volumeMounts' | 'securityContext'> {
  const user = userOf(etcd);
  // Each instance of a pod has another name for the volume of its service account.
  const mounts = (etcd.container.volumeMounts ?? [])
    .filter(({ mountPath }) => mountPath !== serviceAccountFolder)
    .map((mount) => ({
      name: mount.name,
      mountPath: rootOf(mount),
      ...(mount.readOnly && { readOnly: true }),
    }));
  const asRoot = {
    runAsUser: 0,
    runAsNonRoot: false,
    capabilities: { drop: ['ALL'], add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'] },
  };
  return {
    volumeMounts: [...new Map(mounts.map((mount) => [mount.mountPath, mount])).values()],
    securityContext: {
      ...unprivileged,
      ...(user?.runAsUser ? { ...user, runAsNonRoot: true } : asRoot),
    },
  };
}

/** Undefined if the pod leaves that to the image. */
export function userOf({ pod, container }: EtcdPod) {
  const { runAsUser, runAsGroup, fsGroup } = {
    ...pod.spec.securityContext,
    ...container.securityContext,
  };
  return runAsUser === undefined
    ? undefined
    : { runAsUser, runAsGroup: runAsGroup ?? fsGroup ?? 0 };
}

/** Where such a container finds a path of etcd. It cannot mount a part of a volume, so it has the whole one elsewhere. */
export function locate({ pod, container, variables }: EtcdPod, path: string): string {
  const mounted = mountOf(pod, container, path);
  if (mounted === undefined) return posix.resolve('/', container.workingDir ?? '', path);
  return posix.resolve(rootOf(mounted.mount), pathInVolume(mounted, variables));
}

const rootOf = ({ name, mountPath, subPath, subPathExpr }: Mount): string =>
  (subPath ?? subPathExpr) ? `/drill/${name}` : mountPath;
