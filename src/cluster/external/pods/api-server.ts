import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { quoted } from '../../../lib/advice.ts';
import { codeOf, DrillError } from '../../../lib/errors.ts';
import { remembered } from '../../../lib/remembered.ts';

/** How to send a request that Kubernetes accepts as the user's. */
export type ApiServer = () => Omit<RequestOptions, 'headers'> & {
  headers?: Record<string, string>;
};

/** One for each context, until drill ends. Without a context, it is the current one, or the cluster that drill runs in. */
export const apiServerOf = remembered((context: string | undefined): Promise<ApiServer> =>
  context === undefined && hasOnlyServiceAccount()
    ? Promise.resolve(asServiceAccount)
    : startProxy(context),
);

/** The context to record in a cluster file. */
export async function currentContext(): Promise<string | undefined> {
  if (hasOnlyServiceAccount()) return undefined;
  return (await runKubectl(['config', 'current-context'])).trim();
}

export const contextFlag = (context: string | undefined): string[] =>
  context === undefined ? [] : ['--context', context];

/** Only this user can enter it. It is removed when drill ends, in whatever way. */
export const socketFolder = remembered((): string => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-drill-pods-'));
  untilDrillEnds('read -r _; rm -rf "$1"', [folder]);
  return folder;
});

/** drill runs in a pod, and has no kubeconfig. */
export const hasOnlyServiceAccount = (): boolean =>
  process.env['KUBERNETES_SERVICE_HOST'] !== undefined &&
  !process.env['KUBECONFIG'] &&
  !existsSync(join(homedir(), '.kube/config'));

export const serviceAccountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The kubelet replaces the token from time to time. */
const asServiceAccount: ApiServer = () => ({
  host: process.env['KUBERNETES_SERVICE_HOST'],
  port: process.env['KUBERNETES_SERVICE_PORT'],
  ca: readFileSync(`${serviceAccountFolder}/ca.crt`),
  headers: { authorization: `Bearer ${readFileSync(`${serviceAccountFolder}/token`, 'utf8')}` },
});

let proxies = 0;

/** `kubectl proxy` knows the kubeconfig and its login plugins, and makes a request cost milliseconds. */
async function startProxy(context: string | undefined): Promise<ApiServer> {
  // In the foreground, so that a plugin can ask the user to log in.
  await runKubectl([...contextFlag(context), 'get', '--raw', '/api', '--request-timeout', '20s']);
  const socketPath = join(socketFolder(), `api-${++proxies}`);
  const flags = [...contextFlag(context), '--unix-socket', socketPath, '--append-server-path'];
  const script = 'kubectl proxy "$@" </dev/null & exec >&-; read -r _; kill $!';
  const { stdout } = untilDrillEnds(script, flags);
  const late = pause(kubectlWithinMs(), [], { ref: false });
  const [greeting] = await Promise.race([once(stdout, 'data'), once(stdout, 'end'), late]);
  if (greeting === undefined)
    throw new DrillError(`\`kubectl proxy\` did not start. Try ${asCommand(['proxy', ...flags])}.`);
  return () => ({ socketPath });
}

/** The script reads the end of its input when drill has ended. Ctrl-C does not reach it: faults must be reverted first. */
const untilDrillEnds = (script: string, words: readonly string[]) =>
  spawn('sh', ['-c', script, 'sh', ...words], {
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });

/** On a terminal, a plugin may wait for the user to log in. */
const kubectlWithinMs = (): number => (process.stdin.isTTY ? 300_000 : 60_000);

async function runKubectl(words: readonly string[]): Promise<string> {
  const result = await execa('kubectl', words, {
    stdin: 'inherit',
    stderr: 'inherit',
    reject: false,
    timeout: kubectlWithinMs(),
  });
  if (!result.failed) return result.stdout;
  throw new DrillError(
    codeOf(result) === 'ENOENT'
      ? 'drill reaches pods with `kubectl`, which is not installed. Install it, or add it to PATH.'
      : `${asCommand(words)} ${result.timedOut ? 'did not finish in time' : 'failed'}. Check your kubeconfig and its context, and log in.`,
  );
}

const asCommand = (words: readonly string[]): string =>
  `\`kubectl ${words.map(quoted).join(' ')}\``;
