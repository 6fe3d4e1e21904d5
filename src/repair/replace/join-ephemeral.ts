import type { StatefulPod } from '../../cluster/external/describe/description.ts';
import { exitIn } from '../../cluster/external/describe/read-end.ts';
import { findPod } from '../../cluster/external/pods/api.ts';
import {
  runningIn,
  startEphemeral,
  stateOfEphemeral,
} from '../../cluster/external/pods/ephemeral.ts';
import { like, locate } from '../../cluster/external/pods/files-container.ts';
import { awaitSuccessor, deletePod } from '../../cluster/external/pods/lifecycle.ts';
import type { EtcdPod } from '../../cluster/external/pods/read-pod.ts';
import { retried } from '../../cluster/external/pods/retry.ts';
import { DrillError } from '../../lib/errors.ts';
import { byApi, printedBy } from '../hosts/stateful-pod.ts';
import type { JoinSettings } from './join-settings.ts';
import type { Joiner } from './joiner.ts';

/** Starts etcd in an ephemeral container of the member's pod. Only the end of the pod ends that. */
export function ephemeralJoiner({ etcd, image }: StatefulPod, settings: JoinSettings): Joiner {
  const { where, container } = etcd;
  const command = settings.command.map((word) => relocated(etcd, word));
  const env = settings.environment.map((each) => {
    const [name = '', value = ''] = relocated(etcd, each).split(/=(.*)/s);
    return { name, value };
  });
  const { securityContext = {}, workingDir = '' } = container;
  // As etcd itself, even if only its image knows that user.
  const spec = { ...like(etcd), securityContext, workingDir };
  let started = '';
  return {
    start: byApi(async () => {
      started = await startEphemeral(where, { ...spec, purpose: 'join', image, command, env });
    }),
    check: byApi(async () => {
      const { terminated } = await retried(() => stateOfEphemeral(where, started));
      if (terminated === undefined) return;
      const lines = (await printedBy(where, started)).split('\n');
      const { line = terminated.message } = exitIn({ lines, code: terminated.exitCode });
      throw new DrillError(`etcd exited while it joined: ${line}`);
    }),
    stop: byApi(async () => {
      const pod = await retried(() => findPod(where));
      if (pod === undefined || runningIn(pod, 'join').length === 0) return;
      await retried(() => deletePod(where, pod));
      await awaitSuccessor(where, pod);
    }),
    restartsHost: true,
    ...(settings.file !== undefined && { file: relocated(etcd, settings.file) }),
  };
}

/** Changes the absolute paths in settings to those that an ephemeral container has. */
const relocated = (etcd: EtcdPod, settings: string): string =>
  settings.replaceAll(/(?<==|: )\/[^,\n]*/g, (path) => locate(etcd, path));
