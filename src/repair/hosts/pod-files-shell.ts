import { Readable } from 'node:stream';
import { ApiError } from '../../cluster/external/pods/api.ts';
import { execWords } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import type { EtcdPod } from '../../cluster/external/pods/read-pod.ts';
import { retried } from '../../cluster/external/pods/retry.ts';
import { reasonIn } from '../reason-in.ts';
import { outputOf, runProgram, type Shell } from '../shell.ts';

/** `kubectl exec` may exit with 0 after its connection broke, so each script ends its output with its own exit code. */
const withEnding = (script: string): string => `trap 'echo "drill-ended $?"' EXIT\n(\n${script}\n)`;
const ending = /drill-ended (\d+)\n$/;
const ofKubectl = /^command terminated with exit code \d+\n?/m;

/** Runs scripts beside the volumes of a pod, and again if Kubernetes refuses or breaks the connection. */
export function runBesidePod(etcd: EtcdPod): Shell['run'] {
  const { name } = etcd.where;
  let hasWorked = false;
  return (request) => {
    const attempt = async (): Promise<string> => {
      const words = execWords(etcd.where, await filesContainer(etcd), 'sh');
      const script = withEnding(request.script);
      const { stdout, stderr } = await runProgram(name, words, { ...request, script });
      const [, code] = ending.exec(stdout) ?? [];
      if (code === undefined)
        throw new ApiError(
          `${name}: \`kubectl exec\` ended before its command did. ${reasonIn(stderr, 3)}`.trim(),
        );
      hasWorked = true;
      return outputOf(name, {
        code: Number(code),
        stdout: stdout.replace(ending, ''),
        stderr: stderr.replace(ofKubectl, ''),
      });
    };
    // What has never worked is probably forbidden, and a stream cannot be read a second time.
    const mayRepeat = hasWorked && !(request.input instanceof Readable);
    return mayRepeat ? retried(attempt, request.signal) : attempt();
  };
}
