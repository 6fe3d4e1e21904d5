import { Readable } from 'node:stream';
import { ApiError } from '../../cluster/external/pods/api.ts';
import { execWords } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import type { EtcdPod } from '../../cluster/external/pods/read-pod.ts';
import { retried } from '../../cluster/external/pods/retry.ts';
import { reasonIn } from '../reason-in.ts';
import { outputOf, runProgram, type Shell } from '../shell.ts';

/** How `kubectl exec` says that the command has run and failed. Any other failure is that of the way there. */
const commandFailed = /^command terminated with exit code \d+\n?/m;

/** Runs scripts beside the volumes of a pod, and again if Kubernetes refuses or breaks the connection. */
export function runBesidePod(etcd: EtcdPod): Shell['run'] {
  const { name } = etcd.where;
  let hasWorked = false;
  return (request) => {
    const attempt = async (): Promise<string> => {
      const words = execWords(etcd.where, await filesContainer(etcd), 'sh');
      const result = await runProgram(name, words, request);
      const hasRun = result.code === 0 || commandFailed.test(result.stderr);
      hasWorked ||= hasRun;
      if (hasRun)
        return outputOf(name, { ...result, stderr: result.stderr.replace(commandFailed, '') });
      throw new ApiError(`${name}: \`kubectl exec\` failed: ${reasonIn(result.stderr, 3)}`);
    };
    // What has never worked is probably forbidden, and a stream cannot be read a second time.
    const mayRepeat = hasWorked && !(request.input instanceof Readable);
    return mayRepeat ? retried(attempt, request.signal) : attempt();
  };
}
