import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import type Docker from 'dockerode';
import type { Member } from '../cluster/member.ts';
import { type ApiServerContext, startApiServer } from '../cluster/started/start-api-server.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import {
  type Api,
  type ApiRequest,
  type ApiServer,
  objectsPath,
  openApi,
  refusal,
  resource,
} from '../load/kubernetes/api.ts';
import { type Informer, startInformer } from '../load/kubernetes/informer.ts';
import { startWriter, type Writer } from '../load/kubernetes/writer.ts';

/** The API server of a member. */
export interface ServedMember {
  readonly server: ApiServer;
  readonly container: Docker.Container;
  readonly api: Api;
}

/** With the clients of drill. */
export interface UsedMember extends ServedMember {
  readonly writer: Writer;
  readonly informer: Informer;
}

/** On a busy machine, several API servers start at once. */
const startsWithinMs = 180_000;
const answersWithinMs = 5000;

/** Starts an API server and waits until it serves the objects of drill. */
export async function serveMember(
  member: Member,
  context: ApiServerContext,
  signal: AbortSignal,
): Promise<ServedMember> {
  signal.throwIfAborted();
  const { server, container } = await startApiServer(context, member);
  const served = { server, container, api: openApi(server) };
  await awaitObjects(served, signal);
  return served;
}

export async function useMember(
  member: Member,
  { logFolder, ...context }: ApiServerContext & { readonly logFolder: string },
  nowMs: () => number,
  signal: AbortSignal,
): Promise<UsedMember> {
  const served = await serveMember(member, context, signal);
  const { api, container } = served;
  const log = await container.logs({ follow: true, stdout: true, stderr: true });
  const file = createWriteStream(join(logFolder, `${member.name}-api.log`), { flags: 'a' });
  pipeline(log, file).catch(() => undefined); // it ends with the container
  return {
    ...served,
    writer: startWriter(api, member.name, nowMs),
    informer: startInformer(api, nowMs),
  };
}

export async function stopClients({ api, writer, informer }: UsedMember): Promise<void> {
  await Promise.all([writer.stop(), informer.stop()]);
  api[Symbol.dispose]();
}

const [ok, created, exists] = [200, 201, 409];

/** An API server that starts gives up after 20 s without its etcd, and a kubelet would start it again. */
const mostExits = 5;

/** Creates the resource if necessary, and waits until the API server has started and lists its objects. */
export async function awaitObjects(
  { api, server, container }: ServedMember,
  signal: AbortSignal,
): Promise<void> {
  const subject = `the API server of ${server.member} to serve objects`;
  const wait = { subject, withinMs: startsWithinMs, everyMs: 200, code: exitCode.couldNotRun };
  const { path, body } = resource;
  let exits = 0;
  await eventually({ ...wait, signal }, async () => {
    const { State } = await container.inspect();
    if (!State.Running) {
      exits += 1;
      if (exits === mostExits) throw await exitError(server, container, State.ExitCode);
      await container.start();
    }
    await requireReady(api);
    await ask(api, { method: 'POST', path, body }, [created, exists]);
    await ask(api, { path: objectsPath }, [ok]);
    return true;
  });
}

async function ask(
  api: Api,
  request: Omit<ApiRequest, 'signal'>,
  expected: readonly number[],
): Promise<void> {
  const signal = AbortSignal.timeout(answersWithinMs);
  const { status, body } = await api.send({ ...request, signal });
  if (!expected.includes(status)) throw new Error(`HTTP ${status}, ${refusal(body)}`);
}

/** It serves objects earlier, but would still exit if a fault took its etcd away. */
async function requireReady(api: Api): Promise<void> {
  const response = await api.open({
    path: '/readyz',
    signal: AbortSignal.timeout(answersWithinMs),
  });
  const failed = (await text(response)).split('\n').filter((line) => line.startsWith('[-]'));
  if (response.statusCode !== ok) throw new Error(`not ready: ${failed.join(', ')}`);
}

async function exitError({ member }: ApiServer, container: Docker.Container, code: number) {
  const log = await container.logs({ stdout: true, stderr: true, tail: 1 });
  return new DrillError(
    `The API server of ${member} exited with code ${code}: ${log.toString().trim()}`,
  );
}
