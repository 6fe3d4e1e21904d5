import { once } from 'node:events';
import { type IncomingMessage, request as plainRequest } from 'node:http';
import { request as secureRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import { quoted } from '../../../lib/advice.ts';
import { codeOf, DrillError, messageOf } from '../../../lib/errors.ts';
import { parseJson } from '../../../lib/parse-json.ts';
import { apiServerOf, contextFlag } from './api-server.ts';
import type { Pod, StatefulSet } from './objects.ts';

/** A namespace of Kubernetes, as a cluster file names it. */
export interface Namespace {
  readonly context?: string | undefined;
  readonly namespace: string;
  /** The image of ephemeral containers. */
  readonly toolbox?: string | undefined;
  /** The Secret with a certificate or a password for clients. */
  readonly secret?: string | undefined;
  /** The user lets repairs stop pods whatever their `preStop` hook does. */
  readonly allowPreStop?: boolean | undefined;
}

/** A pod by its name, which outlives each of its instances. */
export interface PodName extends Namespace {
  readonly name: string;
}

/** Kubernetes did not do what drill asked for. */
export class ApiError extends DrillError {
  /** Of HTTP; undefined without an answer. */
  readonly status: number | undefined;
  constructor(message: string, status?: number) {
    super(message);
    this.status = status;
  }
}

interface Request {
  readonly method?: 'POST' | 'PATCH' | 'DELETE';
  readonly body?: object;
  /** For the whole answer. */
  readonly withinMs?: number;
  /** For an answer without an end, such as a log that is followed. The deadline is then for its beginning. */
  readonly until?: AbortSignal;
}

export const pathIn = ({ namespace }: Namespace, resource: string): string =>
  `/api/v1/namespaces/${namespace}/${resource}`;

export const pathOf = (pod: PodName): string => pathIn(pod, `pods/${pod.name}`);

/** Undefined if there is none at the moment. */
export const findPod = (pod: PodName): Promise<Pod | undefined> =>
  ask<Pod>(pod, pathOf(pod)).catch(ifStatus(404));

export const readStatefulSet = (where: Namespace, name: string): Promise<StatefulSet> =>
  ask(where, `/apis/apps/v1/namespaces/${where.namespace}/statefulsets/${name}`);

export async function ask<T>(where: Namespace, path: string, request?: Request): Promise<T> {
  return JSON.parse(await readAnswer(await send(where, path, request))) as T;
}

/** Throws an `ApiError` unless the request succeeds. */
export async function send(
  { context }: Namespace,
  path: string,
  { method, body, withinMs = 20_000, until }: Request = {},
): Promise<IncomingMessage> {
  const server = (await apiServerOf(context))();
  const type = method === 'PATCH' ? 'strategic-merge-patch+json' : 'json';
  const payload = body === undefined ? '' : JSON.stringify(body);
  const headers = {
    ...server.headers,
    'content-type': `application/${type}`,
    // Node sends the body of a DELETE only with its length.
    'content-length': Buffer.byteLength(payload),
  };
  const open = server.socketPath === undefined ? secureRequest : plainRequest;
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), withinMs).unref();
  const signal = until ? AbortSignal.any([until, late.signal]) : late.signal;
  const sent = open({ ...server, path, method, headers, signal }).end(payload);
  sent.once('close', () => clearTimeout(timer));
  const [response] = (await once(sent, 'response').catch(noAnswer)) as [IncomingMessage];
  const { statusCode = 0 } = response;
  if (statusCode >= 300)
    throw new ApiError(`Kubernetes says: ${await reasonIn(response)}.`, statusCode);
  if (until) clearTimeout(timer);
  return response;
}

export const readAnswer = (response: IncomingMessage): Promise<string> =>
  text(response).catch(noAnswer);

function noAnswer(error: unknown): never {
  const reason = codeOf(error) === 'ABORT_ERR' ? ' in time' : `: ${messageOf(error)}`;
  throw new ApiError(`Kubernetes does not answer${reason}.`);
}

/** The message in a refusal. */
export async function reasonIn(response: IncomingMessage): Promise<string> {
  const said = await readAnswer(response);
  const { message = said } = (parseJson(said) ?? {}) as { message?: string };
  return message.trim().replace(/\.$/, '') || `status ${response.statusCode}`;
}

/** Kubernetes judges such a request with all its policies, and changes nothing. */
export const asTrial = '?dryRun=All';

/** Whether Kubernetes accepts a trial. */
export const isAccepted = (trial: Promise<unknown>): Promise<boolean> =>
  trial.then(() => true, ifStatus(400, 403, 422)).then(Boolean);

/** For `catch`: undefined after an answer with one of these statuses. */
export const ifStatus =
  (...statuses: readonly number[]) =>
  (error: unknown): undefined => {
    if (error instanceof ApiError && statuses.includes(error.status ?? 0)) return undefined;
    throw error;
  };

/** The words of a command of `kubectl` in this namespace. */
export const kubectl = (
  { context, namespace }: Namespace,
  ...words: readonly string[]
): [string, ...string[]] => ['kubectl', ...contextFlag(context), '-n', namespace, ...words];

/** The same for people. */
export const kubectlText = (where: Namespace, ...words: readonly string[]): string =>
  kubectl(where, ...words)
    .map(quoted)
    .join(' ');
